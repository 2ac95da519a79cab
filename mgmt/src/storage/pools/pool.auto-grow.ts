import type { Core } from '../../core/api/ports.ts'
import type { PoolRef } from '../types/pool.types.ts'

/** An attempt may suspend the device, or take the lock of a shared disk, so a failed one is not repeated at once. */
export const RETRY_MS = 60_000

/** Lets a pool grow with its disks in the background, one attempt at a time. It stays online when that fails. */
export function autoGrow(log: Pick<Core['log'], 'warn'>, pool: PoolRef, grow: () => Promise<void>) {
  let running: Promise<void> | undefined
  let failedAt: number | undefined

  const attempt = async () => {
    try {
      await grow()
      failedAt = undefined
    } catch (error) {
      if (failedAt === undefined) log.warn({ err: error, pool: pool.name }, 'a pool cannot grow with its disks')
      failedAt = performance.now()
    }
  }

  return {
    start(): void {
      if (failedAt !== undefined && performance.now() - failedAt < RETRY_MS) return
      running ??= attempt().finally(() => {
        running = undefined
      })
    },
    hasFailed: () => failedAt !== undefined,
    idle: async () => await running,
  }
}
