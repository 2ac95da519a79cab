import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { setPriority } from 'node:os'

/** Nine times the weight of an ordinary process. */
const NICE = -10

/** Lets a daemon keep a processor while others compete for it. That needs root; for other users it does nothing. */
export function raisePriority(pid: number): void {
  if (process.getuid?.() !== 0) return
  // Where the kernel groups processes by session, only the group's value counts between sessions (sched(7)).
  const group = `/proc/${pid}/autogroup`
  if (existsSync(group)) writeFileSync(group, String(NICE))
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    try {
      setPriority(Number(thread), NICE)
    } catch (error) {
      // The thread has ended.
      if ((error as { info?: { code: string } }).info?.code !== 'ESRCH') throw error
    }
  }
}
