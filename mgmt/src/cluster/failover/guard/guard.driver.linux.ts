import { readFile } from 'node:fs/promises'
import { uptime } from 'node:os'
import type { TlsFiles } from '../../../system/etcd/client.ts'
import { startUnit, stopUnit, unitRuns } from '../../../system/systemd/systemctl.ts'
import type { GuardDriver } from './guard.driver.ts'
import { type EtcdAccess, guardFiles } from './guard.files.ts'

const UNIT = 'limiquantix-guard.service'
const START_MS = 60_000
/** A start that has failed is not repeated for this long. */
const RETRY_MS = 30_000

const now = () => Math.round(uptime() * 1000)

/** `limiquantix-guard.service`. `cluster` returns undefined on a standalone host. */
export function createGuardUnit(
  runDir: string,
  cluster: () => Promise<{ access: EtcdAccess; tls: TlsFiles } | undefined>,
): GuardDriver {
  const files = guardFiles(runDir)
  let lastStart: { at: number; error?: unknown } | undefined

  const passAccess = async () => {
    const current = await cluster()
    if (current === undefined) return
    files.create()
    for (const name of ['ca', 'cert', 'key'] as const) files.writeTls(name, await readFile(current.tls[name], 'utf8'))
    files.access.write(current.access)
  }

  return {
    now,
    async start() {
      // With a failed system disk, the guard continues with what it has.
      await passAccess().catch(error => {
        if (files.access.read() === undefined) throw error
      })
      if (lastStart?.error !== undefined && now() - lastStart.at < RETRY_MS) throw lastStart.error
      if (lastStart !== undefined && lastStart.error === undefined && unitRuns(UNIT)) return
      try {
        await startUnit(UNIT, START_MS)
        lastStart = { at: now() }
      } catch (error) {
        lastStart = { at: now(), error }
        throw error
      }
    },
    order: files.order.read,
    setOrder(order) {
      files.create()
      files.order.write(order)
    },
    state: () => files.state.read() ?? {},
    heartbeat: () => files.heartbeat.write(now()),
    async stop() {
      await stopUnit(UNIT, START_MS)
      lastStart = undefined
      files.remove()
    },
    close: async () => {},
  }
}
