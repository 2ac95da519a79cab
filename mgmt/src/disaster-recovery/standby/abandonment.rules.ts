import type { Problem } from '../../monitoring/alerts/problems.rules.ts'
import { formerVolumeIds, retentionOf } from './points.rules.ts'
import type { StandbyState, StoredStandby } from './standby.kind.ts'
import type { StandbyVmConfig } from './standby.schema.ts'

/** A source can stop sending. The target alone decides when a replica is too old, and when it is deleted (adr/0201). */

export const KEEP_ABANDONED_DAYS = 30
const DAY_MS = 86_400_000
/** The limit of a replica that has never had one, while its source has paused it. */
const PAUSED_LAG_SECONDS = 300

interface Replica {
  standby: StoredStandby
  state: StandbyState | undefined
  /** Its source is a site that is no longer paired with this one. */
  isUnpaired?: boolean | undefined
}

export const isAbandoned = ({ state, isUnpaired }: Replica): boolean => Boolean(state?.abandonedAt || isUnpaired)

/** Only the deletion of its replication starts this time: a site may have been removed because it is lost. */
export function expiryOf({ standby, state }: Replica): string | undefined {
  const { keepAbandonedDays: days = KEEP_ABANDONED_DAYS } = standby.config
  if (!state?.abandonedAt || days === null) return undefined
  const since = Math.max(Date.parse(state.abandonedAt), Date.parse(state.held?.backupTime ?? state.abandonedAt))
  return new Date(since + days * DAY_MS).toISOString()
}

/** When the recovery points that a failover has left behind have had their hours. */
export function endOfPoints({ standby: { config }, state }: Replica): string | undefined {
  if (!state?.failedOverAt || config.enabled) return undefined
  return new Date(Date.parse(state.failedOverAt) + retentionOf(config, []).hours * 3_600_000).toISOString()
}

/** The age of a replica that raises an alert. Another site can lower it, but not raise it. */
export function replicaLagLimit({ replication, maxLagSeconds: own, maxLagHours }: StandbyVmConfig): number {
  const ofSource = replication?.maxLagSeconds ?? null
  if (own !== undefined) return Math.min(own, ofSource ?? own)
  if (!replication?.siteId) return ofSource ?? maxLagHours * 3600
  return Math.min(maxLagHours * 3600, ofSource ?? PAUSED_LAG_SECONDS)
}

/** The settings after the source has reported its limit. If that is higher, or a pause, the current one becomes the target's. */
export function withSourceLimit(config: StandbyVmConfig, maxLagSeconds: number | null) {
  const { replication } = config
  if (replication === undefined) return config
  const next = { ...config, replication: { ...replication, maxLagSeconds } }
  const before = replication.maxLagSeconds
  const isRelaxed = replication.siteId !== null && before !== null && (maxLagSeconds ?? Infinity) > before
  return isRelaxed ? { ...next, maxLagSeconds: config.maxLagSeconds ?? replicaLagLimit(config) } : next
}

export function abandonmentText(replica: Replica, now: number): string {
  if (!replica.state?.abandonedAt)
    return 'Its site has been removed. To go on, pair again, and continue as the former site. Otherwise delete it.'
  const expiry = expiryOf(replica)
  const cause = 'Its replication was deleted at the source.'
  if (expiry === undefined) return `${cause} It stays until you delete it.`
  const exceptions = 'it is paused, in a recovery plan, or being tested'
  if (Date.parse(expiry) <= now) return `${cause} It is due for deletion, but stays while ${exceptions}.`
  return `${cause} It will be deleted on ${expiry.slice(0, 10)}, unless ${exceptions}.`
}

/** Recovery points keep the volume of such a disk. One that none of them needs is gone before the alert is raised. */
export function removedDiskProblem({
  standby,
  state,
}: Replica): Omit<Problem, 'kind' | 'resource' | 'page'> | undefined {
  if (!standby.config.replication?.siteId || !state?.held || formerVolumeIds(state).length === 0) return undefined
  return {
    subject: `${standby.id} disk`,
    severity: 'warning',
    title: `The source of standby VM ${standby.name} has removed a disk`,
    message: 'The copy of the disk is deleted with the last recovery point that has it. To keep it, pause the standby.',
    raiseAfter: 60,
  }
}
