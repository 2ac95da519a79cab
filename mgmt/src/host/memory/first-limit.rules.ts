import { freeMiB, type MemoryAccount, promisedMiB, spareMiB } from './budget.rules.ts'
import { MAX_LIMIT_PERCENT } from './memory.schema.ts'

const STEP_PERCENT = 10

/**
 * The lowest limit that takes nothing from hosts that have had none: each can start its VMs again, and the others can
 * still take those of any one host, if they could before. Null when no limit is that high.
 */
export function firstLimit(hosts: readonly MemoryAccount[]): number | null {
  const freeWithout = (absent: MemoryAccount, limitPercent: number | null) =>
    hosts.reduce((sum, host) => sum + (host === absent ? 0 : Math.max(0, freeMiB({ ...host, limitPercent }))), 0)
  const replaceable = hosts.filter(host => freeWithout(host, null) >= host.givenMemoryMiB)
  for (let limitPercent = 100; limitPercent <= MAX_LIMIT_PERCENT; limitPercent += STEP_PERCENT) {
    const allStart = hosts.every(host => spareMiB({ ...host, limitPercent }) >= 0)
    if (allStart && replaceable.every(host => freeWithout(host, limitPercent) >= promisedMiB(host))) return limitPercent
  }
  return null
}
