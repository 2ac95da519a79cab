import type { PowerRecord } from '../../cluster/failover/vm-failover.kind.ts'
import { whyBoundToHost } from '../migration/migration.rules.ts'

/** Why a VM cannot leave a host that has failed. The next host completes or undoes the operations in progress. */
export const whyNoFailover = whyBoundToHost

/**
 * Whether a VM may be running on a host that does not respond. `generation` is the current one of the cluster, and
 * undefined while high availability is disabled.
 */
export function mayRun(isTemplate: boolean, power: PowerRecord | undefined, generation: number | undefined): boolean {
  // Converting it to a VM requires quorum.
  if (isTemplate) return false
  return power === undefined || power.generation !== generation || power.isOn
}

/** A reason that follows "because", as a sentence and without its advice, which needs the failed host. */
export const withoutAdvice = (reason: string): string =>
  `${reason.charAt(0).toUpperCase()}${reason.slice(1)}`.replace(/\. [A-Z][^."]*\.$/, '.')
