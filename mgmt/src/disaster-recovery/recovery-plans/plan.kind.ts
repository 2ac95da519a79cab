import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { defineKind, defineRecord, type Resource } from '../../core/kinds/declarations.ts'
import { ReplicationConfig } from '../replication/replication.schema.ts'
import { tenancyReferences } from '../standby/mappings.rules.ts'
import { StandbyVmConfig } from '../standby/standby.schema.ts'
import { RecoveryPlanConfig, RecoveryRun } from './plan.schema.ts'

export type StoredPlan = Resource<RecoveryPlanConfig>

/** No host owns a plan, so that it can run while any of them is down. */
export const planKind = defineKind({
  name: 'recovery-plans',
  noun: 'recovery plan',
  scope: 'shared',
  restore: { never: 'Its standby VMs are lost with its site.' },
  config: RecoveryPlanConfig,
  permissions: { read: 'backups:read', write: 'backups:write' },
  protects: 'replica',
  references: {
    // A failover deletes the standby.
    standbyVmIds: { to: 'standby-vms', weak: true, ids: config => config.groups.flatMap(each => each.standbyVmIds) },
    networkId: { to: 'networks', ids: config => config.networkMappings.map(each => each.networkId) },
    testNetworkId: { to: 'networks', ids: config => config.networkMappings.map(each => each.testNetworkId) },
    ...tenancyReferences,
  },
})

/** By the id of the plan and the number of the run. */
export const runRecord = defineRecord({
  key: 'settings/recovery-run-',
  schema: RecoveryRun,
  scope: { follows: 'recovery-plans' },
})

/** The right to run a VM (adr/0196). */
export const Claim = z.strictObject({
  epoch: z.number().int().min(0),
  /** Sorts by time, and so decides between two claims of one epoch. */
  id: z.string().max(40),
  /** Another site has claimed the VM without knowing of this claim, and no administrator has chosen since. */
  isContested: z.boolean(),
  /** The VM was running at the site that has given it back. */
  startsVm: z.boolean(),
})
export type Claim = z.infer<typeof Claim>

/** What the administrator of the target has chosen for a replica. Parsing drops its other settings. */
export const TargetSettings = StandbyVmConfig.pick({
  networkMappings: true,
  projectMappings: true,
  securityGroupMappings: true,
  recoveryPoints: true,
  keepAbandonedDays: true,
  maxLagHours: true,
  maxLagSeconds: true,
}).strip()

const Takeover = z.strictObject({
  /** A planned failover is `prepared` before its source is locked, and can be abandoned until it is `promoting`. */
  status: z.enum(['prepared', 'promoting', 'done']),
  /** Null for an unplanned failover. */
  attemptId: Id.nullable(),
  /** The host that has written this status, and settles it after a crash. */
  hostId: Id,
  name: z.string(),
  siteId: Id.nullable(),
  sourceVmId: Id,
  /** What the standby becomes; null while the failover is only prepared. */
  vm: z.strictObject({ vmId: Id, hasAgent: z.boolean(), stateTime: Timestamp }).nullable(),
  /** Chosen before the promotion, so that a host that settles it late cannot overrule a later claim. */
  claim: Claim.optional(),
  /** For the standby that the VM becomes after an undo or a failback. */
  settings: TargetSettings.strict().optional(),
})
export type Takeover = z.infer<typeof Takeover>

/** At the target, by the id of the standby. The journal of a failover (adr/0196), by which plans find their VMs. */
export const takeoverRecord = defineRecord({ key: 'settings/takeover-', schema: Takeover, scope: 'shared' })

/** A reversed replication keeps these. */
export const keptSettings = ReplicationConfig.pick({
  intervalSeconds: true,
  maxLagSeconds: true,
  quiesce: true,
  bandwidthMiBps: true,
})

const StartLock = z.strictObject({
  /** `lifted` prevents nothing: the failover was abandoned, and the VM has yet to be started again. */
  status: z.enum(['failing-over', 'superseded', 'lifted']),
  siteId: Id,
  standbyId: Id,
  attemptId: Id.nullable(),
  settings: keptSettings,
  wasRunning: z.boolean(),
  /** The adapters that were disconnected because the superseded VM was running. */
  nicIds: z.array(Id),
  since: Timestamp,
})
export type StartLock = z.infer<typeof StartLock>

/** At the source, by the id of the VM. Older data has it in place of a holding (adr/0196). */
export const startLockRecord = defineRecord({
  key: 'settings/start-lock-',
  schema: StartLock,
  scope: { follows: 'vms' },
})
