import { z } from 'zod'
import { Id, Name, Timestamp } from '../../core/api/common.schema.ts'
import { addressField, FailoverPreview, tenancyFields } from '../standby/mappings.schema.ts'
import { pointFields } from '../standby/points.schema.ts'

export const MAX_PLAN_VMS = 200

const SourceNetwork = z.string().min(1).max(100).meta({ description: 'name of a network at the source' })

export const RecoveryGroup = z.strictObject({
  standbyVmIds: z.array(Id).min(1).max(MAX_PLAN_VMS).meta({ description: 'they start together' }),
  waitForAgents: z.boolean().default(true).meta({
    description: 'the next group waits until the guest agents respond, in those VMs that have one',
  }),
  delaySeconds: z.number().int().min(0).max(3600).default(0).meta({ description: 'and then for this time' }),
})
export type RecoveryGroup = z.infer<typeof RecoveryGroup>

export const RecoveryNetworkMapping = z.strictObject({
  from: SourceNetwork,
  networkId: Id.nullable().meta({ description: 'after a failover; null omits its adapters' }),
  testNetworkId: Id.nullable().default(null).meta({
    description: 'during a test; null for a temporary network that only connects the test VMs of one host',
  }),
  ...addressField,
})
export type RecoveryNetworkMapping = z.infer<typeof RecoveryNetworkMapping>

export const RecoveryPlanConfig = z.strictObject({
  groups: z.array(RecoveryGroup).min(1).max(50).meta({ description: 'started in this order, shut down in reverse' }),
  networkMappings: z.array(RecoveryNetworkMapping).max(100).meta({
    description: 'a network that is not listed maps as each standby VM specifies',
  }),
  ...tenancyFields,
})
export type RecoveryPlanConfig = z.infer<typeof RecoveryPlanConfig>

export const RecoveryPlanCreate = RecoveryPlanConfig.extend({
  name: Name,
  networkMappings: RecoveryPlanConfig.shape.networkMappings.default([]),
})
export const RecoveryPlanUpdate = RecoveryPlanConfig.extend({ name: Name }).partial()

export const RecoveryRunVm = z.strictObject({
  id: Id.meta({ description: 'of its standby VM' }),
  name: z.string(),
  group: z.number().int().meta({ description: 'counted from 1' }),
  hostId: Id.nullable(),
  status: z.enum(['waiting', 'running', 'succeeded', 'unconfirmed', 'failed', 'skipped']).meta({
    description: 'unconfirmed: it has started, but no guest agent has confirmed that it boots',
  }),
  message: z.string(),
  vmId: Id.nullable().meta({ description: 'the VM that was started; that of a test is deleted when the test ends' }),
  recoveryPointSeconds: z.number().nullable().meta({
    description: 'the age of its data when the run began; 0 for a planned failover',
  }),
  recoverySeconds: z.number().nullable().meta({
    description: 'from the beginning of the run until its guest agent responded, or else until it was started',
  }),
  hasScreenshot: z.boolean(),
  notes: z.string().optional().meta({ description: 'how it differs from its source, and what is left to do' }),
})
export type RecoveryRunVm = z.infer<typeof RecoveryRunVm>

export const RecoveryRun = z.strictObject({
  id: Id,
  number: z.number().int(),
  type: z.enum(['test', 'planned', 'unplanned', 'reverse', 'undo']),
  status: z.enum(['running', 'testing', 'succeeded', 'failed', 'cancelled', 'interrupted']).meta({
    description: 'testing: the report of a test is complete, and its VMs are still running',
  }),
  error: z.string().nullable(),
  requestor: z.string(),
  hostId: Id.meta({ description: 'the host that coordinates it' }),
  taskId: z.string().nullable(),
  startedAt: Timestamp,
  endedAt: Timestamp.nullable(),
  vms: z.array(RecoveryRunVm),
})
export type RecoveryRun = z.infer<typeof RecoveryRun>
export const RecoveryRunList = z.strictObject({ items: z.array(RecoveryRun) })
export const RecoveryRunSummary = RecoveryRun.omit({ vms: true })

export const RecoveryPlanVm = z.strictObject({
  id: Id.meta({ description: 'of its standby VM' }),
  name: z.string(),
  group: z.number().int().meta({ description: 'counted from 1' }),
  status: z.enum(['empty', 'ready', 'failed-over', 'reversed', 'failed-back', 'deleted']).meta({
    description: 'reversed: it has failed over, and is replicated to its former site',
  }),
  problem: z.string().optional().meta({ description: 'why it is not ready; absent while its first copy is under way' }),
  preview: FailoverPreview.optional(),
  hostId: Id.nullable(),
  siteId: Id.nullable().meta({ description: 'the site that replicates it; null for other standby VMs' }),
  vmId: Id.nullable().meta({ description: 'after its failover' }),
  stateTime: Timestamp.nullable().meta({ description: 'of the data that it starts from' }),
})
export type RecoveryPlanVm = z.infer<typeof RecoveryPlanVm>

export const RecoveryPlan = z.strictObject({
  id: Id,
  name: Name,
  config: RecoveryPlanConfig,
  state: z.strictObject({
    vms: z.array(RecoveryPlanVm),
    isReady: z.boolean().nullable().optional().meta({
      description: 'all its VMs are current, and the dry run of their failover has passed; null until that has ended',
    }),
    lastRun: RecoveryRunSummary.nullable(),
    lastTest: RecoveryRunSummary.nullable(),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type RecoveryPlan = z.infer<typeof RecoveryPlan>

// Not `standbyVmIds`: a standby that has failed over can no longer be found by its name.
const selection = z
  .array(z.string().min(1).max(100))
  .min(1)
  .max(MAX_PLAN_VMS)
  .optional()
  .meta({ description: 'only these VMs of the plan, by name or id' })

export const shutdownFields = {
  shutdownSeconds: z.number().int().min(1).max(3600).default(300).meta({
    description: 'how long a guest may take to shut down',
  }),
  stopAfterTimeout: z.boolean().default(false).meta({
    description: 'stops a guest that takes longer, which loses what it has not written to its disks',
  }),
}

export const RecoveryPlanTest = z.strictObject({
  vms: selection,
  at: pointFields.at,
  bootSeconds: z.number().int().min(1).max(600).default(60).meta({
    description: 'how long a VM without a guest agent runs before its screenshot',
  }),
  minutes: z.number().int().min(0).max(1440).default(0).meta({
    description: 'how long the test VMs keep running when the report is complete',
  }),
})
export type RecoveryPlanTest = z.infer<typeof RecoveryPlanTest>

export const RecoveryPlanFailover = z.strictObject({
  type: z.enum(['planned', 'unplanned']).meta({
    description: 'planned shuts the source VMs down and loses nothing; unplanned starts from what this site has',
  }),
  vms: selection,
  ...pointFields,
  ...shutdownFields,
})
export type RecoveryPlanFailover = z.infer<typeof RecoveryPlanFailover>

export const RecoveryPlanReverse = z.strictObject({
  vms: selection,
  confirmed: z.boolean().default(false).meta({
    description: 'you have checked that the VMs work here; required for those whose guest agent does not respond',
  }),
  discardChanges: z.boolean().default(false).meta({
    description: 'required if a superseded VM has snapshots or unreplicated writes, or is protected',
  }),
})
export type RecoveryPlanReverse = z.infer<typeof RecoveryPlanReverse>

export const VmReverseReplication = RecoveryPlanReverse.omit({ vms: true })
export type VmReverseReplication = z.infer<typeof VmReverseReplication>

export const VmUndoFailover = z.strictObject({
  discardChanges: z.boolean().default(false).meta({
    description:
      'turns the VM at this site into a replica again, which loses all that it has written; otherwise it is kept, locked',
  }),
})
export type VmUndoFailover = z.infer<typeof VmUndoFailover>

export const RecoveryPlanUndo = VmUndoFailover.extend({ vms: selection })
export type RecoveryPlanUndo = z.infer<typeof RecoveryPlanUndo>

export const VmSiteFailover = z.strictObject({
  status: z.enum(['none', 'failing-over', 'superseded', 'failed-over']).meta({
    description: 'failed-over: this site has taken it from the other, and does not replicate it there yet',
  }),
  siteId: Id.nullable().meta({ description: 'the other site' }),
  isUndone: z.boolean().meta({ description: 'it is superseded by the VM that it was replicated from' }),
  isContested: z.boolean().meta({ description: 'both sites have taken it over; allow starts of the one to keep' }),
})
export type VmSiteFailover = z.infer<typeof VmSiteFailover>

export const RecoveryScreenshotQuery = z.strictObject({
  run: z.coerce.number().int().min(1).meta({ description: 'number of the run' }),
  vm: z.string().min(1).max(100).meta({ description: 'name or id of one of its VMs' }),
})

const atTarget = (what: string) =>
  z
    .string()
    .min(1)
    .max(100)
    .meta({ description: `name or id of ${what} of that site` })

export const VmMigrateToSite = z.strictObject({
  siteId: Id,
  targetHost: atTarget('a host').optional(),
  targetPool: atTarget('a pool').optional(),
  networkMappings: z
    .array(z.strictObject({ from: SourceNetwork, to: atTarget('a network').nullable() }))
    .max(100)
    .default([])
    .meta({ description: 'a network that is not listed maps to the one with its name; null omits its adapters' }),
  keepSource: z.boolean().default(false).meta({
    description:
      'keeps the VM here too, locked against starts; required if it has snapshots or is protected. It is also kept unless its guest agent responds at that site',
  }),
  ...shutdownFields,
})
export type VmMigrateToSite = z.infer<typeof VmMigrateToSite>

export const VmSiteOptionsQuery = z.strictObject({ siteId: Id })

export const VmSiteOptions = z.strictObject({
  problem: z.string().nullable().meta({ description: 'why the VM cannot be migrated to that site now' }),
  deletionProblem: z.string().nullable().meta({ description: 'why it requires `keepSource`' }),
  sourceNetworks: z.array(z.string()).meta({ description: 'names of the networks that its adapters use' }),
  targetNetworks: z.array(z.string()).meta({ description: 'names of the networks of that site' }),
})
export type VmSiteOptions = z.infer<typeof VmSiteOptions>
