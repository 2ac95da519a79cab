import { whyBoundToHost } from '../migration/migration.rules.ts'
import type { PowerRecord } from './failover.kind.ts'

/** Why a VM cannot leave a host that has failed. The next host completes or undoes the operations in progress. */
export const whyNoFailover = whyBoundToHost

/** From this feature level on, a host asks the cluster before it starts any VM on shared storage automatically. */
const ASKING_LEVEL = 4

/**
 * Whether a VM may be running on a host that does not respond, or why it cannot be taken from that host at all.
 * `generation` is the current one of the cluster, and undefined while high availability is disabled. `level` is the
 * highest that the version of the host supports.
 */
export function judgePower(
  vm: { isTemplate: boolean; power: PowerRecord | undefined },
  host: { name: string; level: number },
  generation: number | undefined,
): { mayBeRunning: boolean; reason: string | null } {
  // Converting it to a VM requires quorum.
  if (vm.isTemplate) return { mayBeRunning: false, reason: null }
  if (vm.power !== undefined && vm.power.generation === generation) return { mayBeRunning: vm.power.isOn, reason: null }
  const reason = `${host.name} has an earlier version, which may start it when it returns. If the host is lost, remove it, and attach the volumes to a new VM.`
  return { mayBeRunning: true, reason: host.level >= ASKING_LEVEL ? null : reason }
}

/** A reason that follows "because", as a sentence and without its advice, which needs the failed host. */
export const withoutAdvice = (reason: string): string =>
  `${reason.charAt(0).toUpperCase()}${reason.slice(1)}`.replace(/\. [A-Z][^."]*\.$/, '.')
