import { newId } from '../../core/lib/id.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { withResult } from '../../core/tasks/with-result.ts'
import type { BackupContext } from '../backup/backup.context.ts'
import { hasHalted, requireMemoryForTest, watchBoot } from '../backup/restore/boot-test.ts'
import { createOverlay } from '../backup/restore/volumes.ts'
import { configFor } from '../import/vm.import.ts'
import { buildVm } from '../lifecycle/vm.create.ts'
import type { VmConfig } from '../vm.schema.ts'
import type { StoredVm } from '../vm.store.ts'
import { disksOn } from './config.ts'
import type { CopiedVm, IncomingVmPort, IsolatedTest } from './incoming.port.ts'
import type { TestNetworks } from './test-networks.ts'

/** Reports whether the guest boots, and then leaves it to the user. */
async function observe(context: BackupContext, vmId: string, test: IsolatedTest, task: TaskContext): Promise<void> {
  const began = performance.now()
  const seconds = () => Math.round((performance.now() - began) / 1000)
  const signal = AbortSignal.any([task.signal, test.end])
  const report = async (outcome: Awaited<ReturnType<typeof watchBoot>>) =>
    await test.onResult({ ...outcome, screenshot: await context.driver.screenshot(vmId).catch(() => null) })

  const boot = { hasAgent: false, limit: Math.min(test.bootSeconds, test.seconds) }
  const outcome = await watchBoot(context, vmId, boot, { ...task, signal }).catch(error => {
    if (!test.end.aborted) throw error
    return { status: 'unconfirmed' as const, message: `The VM ran for ${seconds()} s.`, seconds: seconds() }
  })
  task.log(outcome.message)
  await report(outcome)
  if (signal.aborted) return
  await context.observer
    .until(vmId, hasHalted, 1000 * Math.max(0, test.seconds - seconds()), signal)
    .catch(() => task.signal.throwIfAborted())
  // A slow guest has only now reached its login screen.
  if (!hasHalted(context.observer.get(vmId))) await report(outcome)
}

/**
 * A test VM never becomes `ready`, so it is deleted even after a crash. Only its definition has network adapters: from
 * its record, nothing can connect it to a real network.
 */
export function createTestStarts(context: BackupContext, networks: TestNetworks): IncomingVmPort['test'] {
  const { core, records, driver, tools } = context
  /** By the id of each test VM. Guests that start together have not used their memory yet. */
  const promisedMiB = new Map<string, number>()

  const define = async (created: StoredVm, copy: CopiedVm, nics: VmConfig['nics'], key: string, task: TaskContext) => {
    const volumeIds: string[] = []
    for (const [index, id] of copy.volumeIds.entries())
      volumeIds.push(await createOverlay(context, created, id, index + 1, task))
    const vm = await records.update(created.id, {
      config: { ...created.config, disks: disksOn({ ...copy, volumeIds }) },
    })
    const spec = await tools.specOf({ ...vm, config: { ...vm.config, nics } })
    const isolated = spec.nics.map(async ({ isFiltered: _, mtu: _mtu, ...nic }, index) => ({
      ...nic,
      ...(await networks.attach(key, vm.id, nics[index]?.networkId ?? '')),
    }))
    await driver.define({ ...spec, nics: await Promise.all(isolated) }, { isNew: true })
  }

  return async (copy, test) => {
    const id = newId()
    const { nics, ...settings } = await configFor(context, copy.plan)
    const name = `${copy.plan.name.slice(0, 51)}-test-${id.slice(-6)}`
    const record = { id, name, hostId: core.hostId, config: { ...settings, nics: [], tags: [] } }
    const run = async (vm: StoredVm, task: TaskContext) => {
      test.onCreated(id)
      await define(vm, copy, nics, test.networkKey, task)
      task.log('Starting a temporary VM in an isolated network')
      await driver.act(id, 'start')
      await observe(context, id, test, task)
    }
    await requireMemoryForTest(
      context,
      [...promisedMiB.values()].reduce((sum, each) => sum + each, settings.memoryMiB),
    )
    promisedMiB.set(id, settings.memoryMiB)
    try {
      const spec = { kind: 'vm.boot-test', title: `Test the copy of ${copy.plan.name}`, by: { name: test.requestor } }
      const { result } = await withResult(
        core.tasks,
        async keep => (await buildVm(context, record, spec, (vm, task) => keep(run(vm, task)))).task,
      )
      await result
    } finally {
      promisedMiB.delete(id)
      await networks.detach(id)
    }
  }
}
