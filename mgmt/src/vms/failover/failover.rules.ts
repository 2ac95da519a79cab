import { whyBoundToHost } from '../migration/migration.rules.ts'
import type { PowerRecord } from './failover.kind.ts'

/** Why a VM cannot leave a host that has failed. The next host completes or undoes the operations in progress. */
export const whyNoFailover = whyBoundToHost

/**
 * Whether a VM may be running on a host that does not respond, or why it cannot be taken from that host at all.
 * `generation` is the current one of the cluster, and undefined while high availability is disabled.
 */
export function judgePower(
  vm: { isTemplate: boolean; power: PowerRecord | undefined },
  hostName: string,
  generation: number | undefined,
): { mayBeRunning: boolean; reason: string | null } {
  // Converting it to a VM requires quorum.
  if (vm.isTemplate) return { mayBeRunning: false, reason: null }
  const refused = (why: string) => ({
    mayBeRunning: true,
    reason: `${why}, so ${hostName} may start it on its own when it returns.`,
  })
  if (vm.power === undefined || generation === undefined) return refused('High availability was not active for it')
  if (vm.power.generation !== generation) return refused(`Quorum was forced without ${hostName}`)
  return { mayBeRunning: vm.power.isOn, reason: null }
}

/** A reason that follows "because", as a sentence and without its advice, which needs the failed host. */
export const withoutAdvice = (reason: string): string =>
  `${reason.charAt(0).toUpperCase()}${reason.slice(1)}`.replace(/\. [A-Z][^."]*\.$/, '.')
