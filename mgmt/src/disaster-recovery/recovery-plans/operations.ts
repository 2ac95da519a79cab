import { z } from 'zod'
import { Id, Name, Timestamp } from '../../core/api/common.schema.ts'
import { BiosUuid } from '../../model/vms/devices.schema.ts'
import { pointFields } from '../standby/points.schema.ts'
import { Claim, keptSettings } from './plan.kind.ts'
import { MAX_PLAN_VMS, RecoveryGroup, RecoveryPlanConfig, shutdownFields, VmMigrateToSite } from './plan.schema.ts'

/** What hosts and sites ask of each other for a failover. */

/** For steps that last as long as a guest or a copy takes. A broken link or a cancelled task ends them earlier. */
export const UNTIL_DONE = { timeoutMs: 14 * 86_400_000 }

const operation = <Request extends z.ZodRawShape, Response extends z.ZodRawShape>(
  name: string,
  request: Request,
  response: Response,
) => ({
  name: `recovery.${name}`,
  request: z.object(request),
  response: z.object(response),
})

const { networkMappings, projectMappings, securityGroupMappings } = RecoveryPlanConfig.shape
const flag = z.boolean().optional()
/** See `WantedMappings`. The recovery point of a run travels with them. */
export const mappingFields = {
  networkMappings,
  projectMappings,
  securityGroupMappings,
  byName: flag,
  isOfPlan: flag,
  ...pointFields,
}
const requestor = z.string().max(300)
const replica = { vmId: Id, standbyId: Id }
const started = {
  vmId: Id,
  hasAgent: z.boolean(),
  stateTime: Timestamp,
  isLossless: z.boolean(),
  notes: z.string().optional(),
}
const boot = { status: z.enum(['succeeded', 'unconfirmed', 'failed']), message: z.string().max(2000) }

/** `stalled`: the host that was promoting the replica is lost, and only it knows the outcome. */
const Verdict = z.enum(['none', 'pending', 'stalled', 'superseded'])
export type Verdict = z.infer<typeof Verdict>

export const MAX_CLAIMS = 2_000
const claim = z.object({ ...Claim.shape, holder: z.enum(['sender', 'receiver', 'other']) })
const proofs = z.array(z.string().max(50)).max(10_000)
/** False at a site of 0.2.0 that has not confirmed its update. The claims are then null, and so they are for a VM about which the caller has no say. */
const countsEpochs = z.boolean()

/** Between any two sites that have copies of a VM. */
export const HOLDER = {
  exchange: operation(
    'exchange-claims',
    { claims: z.array(z.object({ identity: BiosUuid, claim })).max(MAX_CLAIMS) },
    { countsEpochs, claims: z.array(claim.nullable()).max(MAX_CLAIMS) },
  ),
  /** To the host of the VM, which acts on the claim before it responds. `yields`: it would accept a later one. */
  settle: operation(
    'settle-claim',
    { identity: BiosUuid, claim: claim.nullable(), standbyId: Id.nullable() },
    { countsEpochs, claim: claim.nullable(), vmId: Id.nullable(), isLive: z.boolean(), yields: z.boolean() },
  ),
  /** Lets two sites that were paired again recognise each other by their copies. */
  introduce: operation('introduce', { proofs }, { proofs }),
}

/** From the target, to the host of the source VM. */
export const SOURCE = {
  sync: operation('sync', { ...replica, lastOfAttemptId: Id.nullable() }, {}),
  shutDown: {
    ...operation('shut-down', { ...replica, attemptId: Id, ...shutdownFields }, { wasStopped: z.boolean() }),
    auditTarget: ({ vmId }: { vmId: string }) => `vms/${vmId}`,
  },
  /** Has it ask for the verdict now, and act on it. */
  review: operation('review', replica, { isRunning: z.boolean() }),
  /** After an undo: creates the replication again that the failover has ended, and waits for its first cycle. */
  resume: {
    ...operation('resume-replication', { ...replica, seedVmId: Id }, {}),
    auditTarget: ({ vmId }: { vmId: string }) => `vms/${vmId}`,
  },
  describeSuperseded: operation(
    'describe-superseded',
    { vmId: Id, attemptId: Id.nullable(), discardChanges: z.boolean() },
    { settings: keptSettings },
  ),
  mirrorPlan: {
    ...operation(
      'mirror-plan',
      {
        planId: Id,
        name: Name,
        groups: z.array(RecoveryGroup).max(50),
        seeds: z.array(z.object(replica)).max(MAX_PLAN_VMS),
      },
      {},
    ),
    auditTarget: ({ planId }: { planId: string }) => `recovery-plans/${planId}`,
  },
}

/** From the source, to the target. */
export const TARGET = {
  verdicts: operation(
    'verdicts',
    { standbyIds: z.array(Id).max(2_000), abandon: z.boolean() },
    { verdicts: z.array(Verdict) },
  ),
  checkArrival: operation(
    'check-arrival',
    { vmId: Id, name: Name, standbyId: Id.nullable(), networkMappings: VmMigrateToSite.shape.networkMappings },
    { networkMappings, networkNames: z.array(z.string()) },
  ),
  takeOver: {
    ...operation(
      'take-over',
      { standbyId: Id, networkMappings, start: z.boolean(), requestor, ...shutdownFields },
      // An older target does not say whether the guest agent has responded.
      { message: boot.message, isConfirmed: z.boolean().optional() },
    ),
    auditTarget: ({ standbyId }: { standbyId: string }) => `standby-vms/${standbyId}`,
  },
}

/** From the host that coordinates a run, to others of its cluster. */
export const HOST = {
  readClock: operation('read-clock', {}, { now: Timestamp }),
  promote: operation(
    'promote',
    { standbyId: Id, attempt: z.object({ id: Id, offSince: Timestamp }).optional(), ...mappingFields, requestor },
    started,
  ),
  start: operation('start', { vmId: Id, requestor }, {}),
  readPower: operation('read-power', { vmId: Id }, { isRunning: z.boolean() }),
  startTest: operation(
    'start-test',
    { standbyId: Id, runId: Id, ...mappingFields, minutes: z.number(), requestor },
    started,
  ),
  watchBoot: operation('watch-boot', { vmId: Id, hasAgent: z.boolean(), bootSeconds: z.number() }, boot),
  saveScreenshot: operation('save-screenshot', { ...replica, runId: Id }, {}),
  endStandbyTest: operation('end-standby-test', { standbyId: Id }, {}),
  endTests: operation('end-tests', { runId: Id }, {}),
  forgetScreenshots: operation('forget-screenshots', { runId: Id }, {}),
  replicate: operation('replicate', { vmId: Id, replicationId: Id }, { sentBytes: z.number() }),
  giveBack: operation('give-back', { vmId: Id, discardChanges: z.boolean() }, { message: boot.message }),
  retire: operation('retire', { vmId: Id, discardChanges: z.boolean(), requestor }, { message: boot.message }),
  /** To the host that coordinates it. */
  probeRun: operation('probe-run', { runId: Id, endsTest: z.boolean() }, { isActive: z.boolean() }),
}
