import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { withResult } from '../../core/tasks/with-result.ts'
import type { BackupContext } from '../backup/backup.context.ts'
import type { Contents } from '../backup/contents.rules.ts'
import { planBootTest } from '../backup/restore/boot-test.ts'
import { createInTask, defineNewVm, type NewVm, planNewVm, withNewNics } from '../backup/restore/new-vm.ts'
import { passes } from '../backup/restore/settings.ts'
import { onOverlays } from '../backup/restore/volumes.ts'
import { withoutAddresses } from '../devices/device-config.ts'
import { runSteps } from '../lifecycle/vm.steps.ts'
import { checkStart } from '../power/start-check.ts'
import type { TestNetworks } from '../test-vms/networks.ts'
import { startTestVm } from '../test-vms/test-vm.ts'
import { AGENT_SECONDS, watchBoot } from '../test-vms/watch.ts'
import type { TestNetworkChoice, VmCopies } from './recoverable.port.ts'
import { planReplacement } from './replacement.ts'

const withVolumes = (plan: NewVm, volumeIdOf: (diskId: string) => string): NewVm => ({
  ...plan,
  disks: plan.disks.map(each => ({ ...each, disk: { ...each.disk, volumeId: volumeIdOf(each.disk.id) } })),
})

/** The guest finds its adapters with their MAC and PCI addresses. */
function withAdapters(plan: NewVm, contents: Contents, { key, networkFor }: TestNetworkChoice, bridges: TestNetworks) {
  const { config, layout } = withNewNics(contents.config, contents.layout)
  const adapters = config.nics.flatMap(nic => {
    const found = networkFor(contents.networks[nic.networkId] ?? nic.networkId)
    return found ? { ...found, nic: { ...withoutAddresses(nic), networkId: found.networkId } } : []
  })
  const nics = adapters.flatMap(({ nic, isForTests }) => (isForTests ? nic : []))
  const record = { ...plan.record, config: { ...plan.record.config, nics } }
  return { plan: { ...plan, record, layout }, network: { nics: adapters.map(({ nic }) => nic), key, bridges } }
}

export function createCopies(context: BackupContext, bridges: TestNetworks): VmCopies {
  const { core, checks, driver, tools } = context
  return {
    async checkPool(poolId) {
      await checks.pool(poolId)
      // Only pools that store files have thick volumes.
      return { storesFiles: await passes(() => checks.pool(poolId, 'thick')) }
    },

    async plan({ contents, volumeOf }, wanted, caller) {
      const plan = withVolumes(await planNewVm(context, contents, wanted, caller), volumeOf)
      const { id, name, config } = plan.record
      return {
        id,
        name,
        notes: plan.notes,
        async checkStart() {
          if (!config.template) await checkStart(context, plan.record, { reason: 'automatic' })
        },
        async create({ title, by, onReady }) {
          const complete = async (task: TaskContext) => {
            await defineNewVm(context, plan)
            await runSteps(tools, id, [{ kind: 'setReady' }], task)
            await onReady()
            if (wanted.start) await runSteps(tools, id, [{ kind: 'start' }], task)
          }
          const spec = { kind: 'vm.restore', title, by }
          const { result } = await withResult(
            core.tasks,
            async keep => (await createInTask(context, plan, spec, (_, task) => keep(complete(task)))).task,
          )
          await result
        },
      }
    },

    planReplacement: (...what) => planReplacement(context, ...what),

    async test(contents, { seconds, end, networks, prepare, ...test }) {
      const { hasAgent, excludedDisks } = contents
      const plan = await planBootTest(context, contents)
      return await startTestVm(context, {
        ...test,
        ...(networks ? withAdapters(plan, contents, networks, bridges) : { plan }),
        hasAgent,
        excludedDisks,
        bootSeconds: hasAgent ? AGENT_SECONDS : seconds,
        keep: { seconds, end },
        takesScreenshots: false,
        async withDisks(vm, task, boot) {
          const disks = withVolumes(plan, await prepare(task)).disks.map(({ disk }) => disk)
          return await boot(await onOverlays(context, vm, disks, task))
        },
      })
    },

    watchBoot: (vmId, { hasAgent, bootSeconds }, signal) =>
      watchBoot(context, vmId, { hasAgent, limit: hasAgent ? AGENT_SECONDS : bootSeconds }, signal),
    screenshot: vmId => driver.screenshot(vmId),
    removeUnusedBridges: bridges.removeUnused,
  }
}
