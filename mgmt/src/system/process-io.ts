import { readFile } from 'node:fs/promises'
import { setTimeout as delay, setImmediate } from 'node:timers/promises'

/** Follows the work of another program by the kernel's count of what it reads and writes. */

const countersOf = (pid: number | undefined) => readFile(`/proc/${pid}/io`, 'latin1').catch(() => undefined)

const CHECKS_PER_STALL = 4

/** Calls `onStall` when a process has read and written nothing for `stallMs`, unless `ended` comes first. */
export async function watchForStall(
  pidOf: () => Promise<number | undefined>,
  stallMs: number,
  onStall: () => void,
  ended: AbortSignal,
): Promise<void> {
  let before: string | undefined
  for (let unchanged = 0; unchanged < CHECKS_PER_STALL;) {
    await delay(stallMs / CHECKS_PER_STALL, undefined, { signal: ended }).catch(() => {})
    if (ended.aborted) return
    const counters = await countersOf(await pidOf())
    unchanged = counters !== undefined && counters === before ? unchanged + 1 : 0
    before = counters
  }
  onStall()
}

/** A limit that may change at any time. */
export interface ReadLimit {
  /** 0 for none. */
  bytesPerSecond(): number
  /** Resolves when this many more bytes are within the limit. */
  pace(bytes: number): Promise<void>
}

interface Child {
  pid?: number | undefined
  exitCode: number | null
  signalCode: NodeJS.Signals | null
  kill(signal: NodeJS.Signals): boolean
}

const CHECK_MS = { limited: 20, unlimited: 500 }

/** Suspends a program whenever it has read more than `limit` allows. Its data need not pass this process for that. */
export async function throttle(child: Child, limit: ReadLimit): Promise<void> {
  let counted = 0
  // The first checks come sooner, or a short copy would be over before them.
  for (let ms = 1; child.exitCode === null && child.signalCode === null; ms *= 2) {
    const isLimited = limit.bytesPerSecond() > 0
    await delay(isLimited ? Math.min(ms, CHECK_MS.limited) : CHECK_MS.unlimited, undefined, { ref: false })
    const read = Number(/^rchar: (\d+)/.exec((await countersOf(child.pid)) ?? '')?.[1] ?? counted)
    const allowed = limit.pace(isLimited ? read - counted : 0).then(() => true)
    counted = read
    if (await Promise.race([allowed, setImmediate(false)])) continue
    child.kill('SIGSTOP')
    await allowed
    child.kill('SIGCONT')
  }
}
