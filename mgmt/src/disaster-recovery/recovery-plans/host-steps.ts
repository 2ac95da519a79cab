import { ApiError } from '../../core/api/errors.ts'
import { parseContents } from '../../vms/backup/contents.rules.ts'
import { planArrival, type WantedMappings } from '../standby/arrival.ts'
import type { PointChoice } from '../standby/points.schema.ts'
import type { StandbyService } from '../standby/standby.service.ts'
import { POINTS_LOST } from '../standby/take-state.ts'
import { findStandby } from './members.ts'
import { HOST } from './operations.ts'
import {
  copyPatiently,
  onHostOfVm,
  type PlanContext,
  startUnlessRunning,
  succeeded,
  withinCluster,
} from './plan.context.ts'
import { takeoverStore } from './takeover.store.ts'

const MAX_NOTES = 1_000

export const failoverWith = (mappings: WantedMappings & PointChoice) => ({ ...mappings, update: false, start: false })

/** What the report of a run says about the arrival of a VM. */
export async function notesFor(context: PlanContext, standbyId: string, mappings: WantedMappings & PointChoice) {
  const standby = await findStandby(context, standbyId)
  const held = standby && (await context.standbys.get(standby)).held
  if (!standby || !held) return undefined
  const { contents } = (await context.ports.replicas.points.choose(standby, mappings)).held
  const { notes } = await planArrival(context, standby, parseContents(contents), mappings)
  return notes.join(' ').slice(0, MAX_NOTES) || undefined
}

/** The steps of a failover that run on the host of a standby, or of the VM that it has become. Each can be repeated. */
export function serveHostSteps(context: PlanContext, standbys: StandbyService): void {
  const { core, sites, vms, replication } = context
  const takeovers = takeoverStore(core)
  const onItsHost = onHostOfVm(context)

  sites.handle(
    HOST.endStandbyTest,
    withinCluster(async ({ standbyId }) => {
      await core.tasks.wait((await standbys.endTest(standbyId)).id)
      return {}
    }),
  )

  sites.handle(
    HOST.readClock,
    withinCluster(async () => ({ now: new Date().toISOString() })),
  )

  sites.handle(
    HOST.promote,
    withinCluster(async ({ standbyId, attempt, requestor, ...mappings }) => {
      const ofArrival = await notesFor(context, standbyId, mappings)
      const standby = await findStandby(context, standbyId)
      const point = standby && (await context.ports.replicas.points.choose(standby, mappings).catch(() => undefined))
      if ((await takeovers.getConfirmed(standbyId))?.status !== 'done')
        await succeeded(
          context,
          await standbys.failOver(
            standbyId,
            { ...failoverWith({ ...mappings, isOfPlan: true }), attempt },
            { name: requestor },
          ),
        )
      const takeover = await takeovers.get(standbyId)
      if (!takeover?.vm) throw new Error(`the failover of ${standbyId} was not recorded`)
      const isLost = (point?.isOptional || point?.losesPoints) && !(await findStandby(context, standbyId))
      const notes = [isLost && POINTS_LOST, ofArrival].filter(Boolean).join(' ').slice(0, MAX_NOTES) || undefined
      return { ...takeover.vm, isLossless: takeover.attemptId !== null, notes }
    }),
  )

  sites.handle(
    HOST.start,
    withinCluster(async ({ vmId, requestor }, signal) => {
      // Without admission control: a failover is what the reserved capacity is for.
      const task = await startUnlessRunning(context, vmId, { name: requestor }, signal)
      if (task !== undefined) await succeeded(context, task)
      return {}
    }),
    onItsHost,
  )

  sites.handle(
    HOST.readPower,
    withinCluster(async ({ vmId }) => ({ isRunning: (await vms.readPower(vmId)) === 'running' })),
    onItsHost,
  )

  sites.handle(
    HOST.watchBoot,
    withinCluster(async ({ vmId, hasAgent, bootSeconds }, signal) => {
      const { status, message } = await vms.copies.watchBoot(vmId, { hasAgent, bootSeconds }, signal)
      if (status === 'passed') return { status: 'succeeded' as const, message }
      if (status === 'failed') return { status, message }
      if ((await vms.readPower(vmId)) !== 'running')
        throw new ApiError('illegal_state', 'The VM stopped while it was booting.')
      return { status, message: 'It has started. Without a guest agent, only its screen shows whether it has booted.' }
    }),
    onItsHost,
  )

  sites.handle(
    HOST.replicate,
    withinCluster(async ({ vmId, replicationId }, signal) => {
      // Another host may have created the replication just now.
      await takeovers.catchUp()
      await copyPatiently(context, replicationId, { signal })
      const { lastComparison, lastCycle } = (await replication.ofVm(vmId))?.state ?? {}
      return { sentBytes: (lastComparison ?? lastCycle)?.sentBytes ?? 0 }
    }),
    onItsHost,
  )
}
