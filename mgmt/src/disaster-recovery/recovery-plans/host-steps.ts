import { ApiError } from '../../core/api/errors.ts'
import { StandbyVmFailover } from '../standby/standby.schema.ts'
import type { StandbyService } from '../standby/standby.service.ts'
import { planFailover } from '../standby/start.ts'
import { HOST } from './operations.ts'
import {
  copyPatiently,
  onHostOfVm,
  type PlanContext,
  startUnlessRunning,
  succeeded,
  withinCluster,
} from './plan.context.ts'
import type { RecoveryNetworkMapping } from './plan.schema.ts'
import { takeoverStore } from './takeover.store.ts'

export const failoverWith = (mappings: readonly RecoveryNetworkMapping[]) =>
  StandbyVmFailover.parse({
    update: false,
    start: false,
    networkMappings: mappings.map(({ from, networkId }) => ({ from, networkId })),
  })

/** The steps of a failover that run on the host of a standby, or of the VM that it has become. Each can be repeated. */
export function serveHostSteps(context: PlanContext, standbys: StandbyService): void {
  const { core, sites, vms, replication } = context
  const takeovers = takeoverStore(core)
  const onItsHost = onHostOfVm(context)

  sites.handle(
    HOST.check,
    withinCluster(async ({ standbyId, networkMappings }) => {
      const standby = await standbys.resources.store.require(standbyId)
      const planned = await planFailover(context, standby, failoverWith(networkMappings), { isMember: false })
      await planned.checkStart()
      return {}
    }),
  )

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
    withinCluster(async ({ standbyId, attempt, networkMappings, requestor }) => {
      if ((await takeovers.getConfirmed(standbyId))?.status !== 'done')
        await succeeded(
          context,
          await standbys.failOver(standbyId, { ...failoverWith(networkMappings), attempt }, { name: requestor }),
        )
      const takeover = await takeovers.get(standbyId)
      if (!takeover?.vm) throw new Error(`the failover of ${standbyId} was not recorded`)
      return { ...takeover.vm, isLossless: takeover.attemptId !== null }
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
