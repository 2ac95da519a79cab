import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { Problem } from '../../monitoring/alerts/problems.rules.ts'
import { ageLimitText } from '../standby/standby.rules.ts'
import type { ReplicationProgress, StoredReplication } from './replication.kind.ts'
import type { Replication, ReplicationConfig } from './replication.schema.ts'

const MIN_DEFAULT_LAG_SECONDS = 300
const SILENT = 'No cycle has finished in time. Check the host of the VM.'
const SAME_HOST = 'The VM is on the same host as its replica. Migrate it to another one.'

export const replicationRef = ({ id, name }: StoredReplication): ResourceRef => ({ kind: 'replications', id, name })

/** The age of a replica that raises an alert; null while it is paused. */
export const lagLimitOf = ({ enabled, maxLagSeconds, intervalSeconds }: ReplicationConfig): number | null =>
  enabled ? (maxLagSeconds ?? Math.max(MIN_DEFAULT_LAG_SECONDS, 3 * intervalSeconds)) : null

function statusOf(config: ReplicationConfig, { replicaTime, error }: ReplicationProgress, now: number) {
  const limit = lagLimitOf(config)
  if (limit === null) return 'paused'
  if (replicaTime !== null && now - Date.parse(replicaTime) > limit * 1000) return 'lagging'
  if (error !== null) return 'failed'
  return replicaTime === null ? 'copying' : 'ready'
}

export function viewOf(
  replication: StoredReplication,
  progress: ReplicationProgress,
  { vmHostId, now }: { vmHostId: string | undefined; now: number },
): Replication {
  const { id, name, config, createdAt, updatedAt } = replication
  const { error, seedVmId: _, sharesHost, ...shown } = progress
  const status = statusOf(config, progress, now)
  const isSilent = status === 'lagging' && progress.activity === null
  const hasJoinedReplica =
    !sharesHost && config.siteId === null && shown.standby !== null && shown.standby.hostId === vmHostId
  const problem = error ?? (isSilent ? SILENT : null) ?? (hasJoinedReplica ? SAME_HOST : null)
  return { id, name, config, state: { ...shown, status, problem }, createdAt, updatedAt }
}

/** A failed cycle raises no alert while the replica is recent enough: the next one may succeed. */
export function replicationProblems({ id, name, config, state }: Replication): Problem[] {
  const where = {
    kind: 'backup',
    resource: { kind: 'replications', id, name },
    page: '/backups?tab=replication',
  } as const
  const reason = state.problem ?? state.activity?.message ?? ''
  if (state.status === 'failed' && state.replicaTime === null)
    return [{ ...where, subject: `${id} copy`, severity: 'warning', title: `${name} has no replica`, message: reason }]
  if (state.status === 'ready' && state.problem !== null)
    return [
      {
        ...where,
        subject: `${id} host`,
        severity: 'warning',
        title: `${name} shares a host with its replica`,
        message: reason,
      },
    ]
  if (state.status !== 'lagging') return []
  const message = `It is more than ${ageLimitText(lagLimitOf(config) ?? 0)} behind. ${reason}`
  return [{ ...where, subject: `${id} age`, severity: 'critical', title: `The replica of ${name} is too old`, message }]
}
