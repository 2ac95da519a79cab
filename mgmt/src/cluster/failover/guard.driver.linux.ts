import { uptime } from 'node:os'
import { join } from 'node:path'
import { readText, replaceFile } from '../../system/files/files.ts'
import { startUnit, stopUnit } from '../../system/systemd/systemctl.ts'
import type { GuardDriver } from './guard.driver.ts'

const UNIT = 'limiquantix-guard.service'
const START_MS = 20_000
/** systemd starts it again when it ends in the meantime. */
const LOOK_MS = 60_000
const HEARTBEAT_MS = 3_000

const seconds = (ms: number) => Math.floor(ms / 1000)

/** `limiquantix-guard.service`. Its script describes the two files that it reads. */
export function createGuard(runDir: string, now = () => uptime() * 1000): GuardDriver {
  const file = join(runDir, 'guard')
  let startedAt = Number.NEGATIVE_INFINITY
  let beatAt = Number.NEGATIVE_INFINITY
  return {
    now,
    async start() {
      if (now() - startedAt < LOOK_MS) return
      await startUnit(UNIT, START_MS)
      startedAt = now()
    },
    async arm(order) {
      const words = order === undefined ? [0] : [seconds(order.deadline), ...order.vmIds]
      await replaceFile(file, `${words.join(' ')}\n`)
    },
    async order() {
      const [deadline, ...vmIds] = ((await readText(file)) ?? '').trim().split(' ')
      return Number(deadline) > 0 ? { deadline: Number(deadline) * 1000, vmIds } : undefined
    },
    async heartbeat() {
      if (now() - beatAt < HEARTBEAT_MS) return
      beatAt = now()
      await replaceFile(`${file}.heartbeat`, `${seconds(beatAt)} ${process.pid}\n`)
    },
    async stop() {
      startedAt = Number.NEGATIVE_INFINITY
      await stopUnit(UNIT, START_MS)
    },
  }
}
