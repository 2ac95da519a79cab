import { ApiError } from '../../core/api/errors.ts'
import { checkQuota } from '../../core/quotas/within-quota.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { withResult } from '../../core/tasks/with-result.ts'
import type { BackupContext } from '../backup/backup.context.ts'
import { disksOf } from '../context/vm.disks.ts'
import { STREAMING } from '../context/vm.locks.ts'
import type { DeviceService } from '../devices/device.service.ts'
import { presetBootEntries } from '../import/vm.import.ts'
import { buildVm } from '../lifecycle/vm.create.ts'
import { planDelete } from '../lifecycle/vm.plan.ts'
import { amountsOfVm } from '../lifecycle/vm.quota.ts'
import { runSteps } from '../lifecycle/vm.steps.ts'
import { startVm } from '../power/start.ts'
import { whyNotStart } from '../power/start-check.ts'
import { isOff, SHUTDOWN_MS, shutDown } from '../power/vm.power.ts'
import { createTestNetworks } from '../test-vms/networks.ts'
import type { StoredVm } from '../vm.store.ts'
import { withBootStage } from './boot-stage.ts'
import { disksOn, settingsOf } from './config.ts'
import type { IncomingDriver } from './incoming.driver.ts'
import type { ImportClaim, IncomingVm, IncomingVmPort } from './incoming.port.ts'
import { createStreams } from './stream.ts'
import { createTestStarts } from './test-start.ts'

interface Parts extends Pick<DeviceService, 'updateNic'> {
  /** Shared with the checks that keep other users away from claimed volumes. */
  importClaims: Map<string, ImportClaim>
}

export function createIncomingVms(context: BackupContext, host: IncomingDriver, parts: Parts): IncomingVmPort {
  const { core, checks, records, driver, observer, tools } = context
  const networks = createTestNetworks(host, context.networks)
  const startTest = createTestStarts(context, networks)

  const requireOwn = (vmId: string): StoredVm => {
    const vm = context.require(vmId)
    if (core.owns(vm)) return vm
    throw new ApiError('illegal_state', `"${vm.name}" is on another host now. Migrate it back to this one first.`)
  }
  const whenFree = (vmId: string, operation: string, { signal }: TaskContext, run: (vm: StoredVm) => Promise<void>) =>
    core.tasks
      .whenFree(vmId, signal, () =>
        context.edit(requireOwn(vmId).id, ['background'], operation, () => run(context.require(vmId))),
      )
      .finally(() => observer.refresh(vmId).catch(() => {}))
  const isRunning = async (vmId: string) => !isOff(await observer.refresh(requireOwn(vmId).id))
  const planned = async (vm: IncomingVm) => ({
    name: vm.plan.name,
    hostId: core.hostId,
    config: await settingsOf(context, vm),
  })

  return {
    whenRecovered: context.whenRecovered,
    isRunning,
    exists: vmId => records.find(vmId)?.phase === 'ready',
    test: (copy, test) => startTest(copy, withBootStage(context, host, test)),
    testNetworks: networks,
    stream: createStreams(context, host),

    claim(key, claim) {
      const [before, next] = [parts.importClaims.get(key)?.streamingVmId, claim?.streamingVmId]
      if (claim === undefined) parts.importClaims.delete(key)
      else parts.importClaims.set(key, claim)
      if (next !== undefined) core.tasks.setHold(next, STREAMING, true)
      if (before === undefined || before === next) return
      core.tasks.setHold(before, STREAMING, false)
      if (context.own(before)) core.events.resource('vms', before, 'updated')
    },

    async check(vm) {
      checks.name({ name: vm.plan.name })
      await checkQuota(core.store, {}, amountsOfVm(await settingsOf(context, vm), []))
    },

    async whyNotStart(vm, others) {
      // One that has been created has its MAC addresses, and is about to be counted as running.
      const settled = await Promise.allSettled(others.map(planned))
      const earlier = settled.flatMap(each => (each.status === 'fulfilled' ? each.value : []))
      return await whyNotStart(context, await planned(vm), { reason: 'user', earlier })
    },

    async create(id, copy, { isStreamed, requestor }) {
      const { name } = copy.plan
      // No other host can read the source's disks for it.
      const config = { ...(await settingsOf(context, copy)), ...(isStreamed && { restartElsewhere: false }) }
      for (const volumeId of copy.volumeIds) await tools.storage.refuseIncomplete(volumeId, undefined)
      // The volumes were not created for the VM, so undoing its creation leaves them.
      const complete = async (task: TaskContext) => {
        const vm = await records.update(id, { config: { ...config, disks: disksOn(copy) } })
        await runSteps(tools, id, [{ kind: 'define' }], task)
        await presetBootEntries(context, vm)
        if (isStreamed) await driver.backups.link(await disksOf(context, vm), host.socketOf(id))
        await runSteps(tools, id, [{ kind: 'setReady' }], task)
      }
      const record = { id, name, config, hostId: core.hostId }
      const spec = { kind: 'vm.import', title: `Import virtual machine ${name}`, by: { name: requestor } }
      const { result } = await withResult(
        core.tasks,
        async keep => (await buildVm(context, record, spec, (_, task) => keep(complete(task)))).task,
      )
      await result
    },

    start: (vmId, task) =>
      whenFree(vmId, 'it is being started', task, async () => {
        if (!isOff(await observer.refresh(vmId))) return
        await startVm(context, vmId, { reason: 'user' })
      }),

    async stop(vmId, { force }, task) {
      if (!(await isRunning(vmId))) return
      if (force) await whenFree(vmId, 'it is being stopped', task, () => driver.act(vmId, 'stop'))
      else await shutDown(context, vmId, task, SHUTDOWN_MS)
    },

    async disconnect(vmId, task) {
      for (const { id } of requireOwn(vmId).config.nics)
        await core.tasks.whenFree(vmId, task.signal, () => parts.updateNic(vmId, id, { connected: false }))
    },

    discard: (vmId, { keepVolumes }, task) =>
      whenFree(vmId, 'it is being deleted', task, async ({ config }) => {
        await runSteps(tools, vmId, planDelete(config, !keepVolumes), task)
        context.forget(vmId)
      }),
  }
}
