import { ApiError } from '../../core/api/errors.ts'
import { isSameProject } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { withResult } from '../../core/tasks/with-result.ts'
import { keepingNetworks } from '../../model/guest/networks.rules.ts'
import { volumeKind } from '../../storage/storage.kind.ts'
import type { BackupContext } from '../backup/backup.context.ts'
import type { Contents } from '../backup/contents.rules.ts'
import { planBootTest } from '../backup/restore/boot-test.ts'
import { createInTask, defineNewVm, type NewVm, planNewVm, withNewNics } from '../backup/restore/new-vm.ts'
import { passes } from '../backup/restore/settings.ts'
import { onOverlays } from '../backup/restore/volumes.ts'
import { withoutAddresses } from '../devices/device-config.ts'
import { amountsOfVm } from '../lifecycle/vm.quota.ts'
import { runSteps } from '../lifecycle/vm.steps.ts'
import { startVm } from '../power/start.ts'
import { checkStart } from '../power/start-check.ts'
import type { TestNetworks } from '../test-vms/networks.ts'
import { startTestVm } from '../test-vms/test-vm.ts'
import { AGENT_SECONDS, watchBoot } from '../test-vms/watch.ts'
import { enlist, keepSchedule, provideProject, transferVolumes } from './belongings.ts'
import { createReaddressing } from './readdressing.ts'
import type { Arrival, TestNetworkChoice, VmCopies } from './recoverable.port.ts'
import { planReplacement } from './replacement.ts'

const withVolumes = (plan: NewVm, volumeIdOf: (diskId: string) => string): NewVm => ({
  ...plan,
  disks: plan.disks.map(each => ({ ...each, disk: { ...each.disk, volumeId: volumeIdOf(each.disk.id) } })),
})

/** A volume that is in the project already is part of its usage. */
async function withoutCounted({ core }: BackupContext, plan: NewVm): Promise<NewVm> {
  const disks = plan.disks.map(async each => {
    const volume = await readKind(core.store, volumeKind).get(each.disk.volumeId)
    return volume && isSameProject(volume, plan.record) ? { ...each, sizeBytes: 0 } : each
  })
  return { ...plan, disks: await Promise.all(disks) }
}

function disconnected({ record, ...plan }: NewVm): NewVm {
  const nics = record.config.nics.map(nic => ({ ...nic, connected: false }))
  return { ...plan, record: { ...record, config: { ...record.config, nics } } }
}

const asListings = ({ groupIds }: Arrival) => groupIds.map(id => ({ kind: 'security-groups', id, field: 'vmIds' }))

function notStarted(cause: unknown): never {
  if (!(cause instanceof ApiError)) throw cause
  throw new ApiError(cause.code, `VM created, but it could not be started: ${cause.message}`, { cause })
}

/** The guest finds its adapters with their MAC and PCI addresses. */
function withAdapters(plan: NewVm, contents: Contents, { key, networkFor }: TestNetworkChoice, bridges: TestNetworks) {
  const { config, layout } = withNewNics(contents.config, contents.layout)
  const networkOf = ({ networkId }: { networkId: string }) => networkFor(contents.networks[networkId] ?? networkId)
  const adapters = config.nics.flatMap(nic => {
    const found = networkOf(nic)
    return found ? { ...found, nic: { ...withoutAddresses(nic), networkId: found.networkId } } : []
  })
  const nics = adapters.flatMap(({ nic, isForTests }) => (isForTests ? nic : []))
  const seed = keepingNetworks(config, nic => networkOf(nic) !== undefined)
  const record = { ...plan.record, config: { ...plan.record.config, ...seed, nics } }
  return { plan: { ...plan, record, layout }, network: { nics: adapters.map(({ nic }) => nic), key, bridges } }
}

export function createCopies(context: BackupContext, bridges: TestNetworks): VmCopies {
  const { core, checks, driver, tools } = context
  const readdressing = createReaddressing(context)
  return {
    async checkPool(poolId) {
      await checks.pool(poolId)
      // Only pools that store files have thick volumes.
      return { storesFiles: await passes(() => checks.pool(poolId, 'thick')) }
    },

    async plan({ contents, volumeOf, arrival }, wanted, caller) {
      const { former, commands = [] } = arrival.addresses ?? {}
      const planned = withVolumes(await planNewVm(context, contents, wanted, caller, arrival.projectId), volumeOf)
      const { nics } = planned.record.config
      const nicIds = arrival.isDisconnected ? [] : nics.filter(nic => nic.connected !== false).map(nic => nic.id)
      const pending = commands.length > 0 && nicIds.length > 0 ? { commands, nicIds } : undefined
      const plan = await withoutCounted(context, arrival.isDisconnected || pending ? disconnected(planned) : planned)
      const { id, ...vm } = plan.record
      for (const nic of nics)
        if (former?.some(({ mac }) => mac === nic.mac)) checks.addresses(nic, { ...plan.record, nics })
      return {
        id,
        name: vm.name,
        notes: plan.notes,
        vm,
        amounts: amountsOfVm(
          vm.config,
          plan.disks.map(({ sizeBytes }) => sizeBytes / 2 ** 30),
        ),
        async create({ title, by, onReady }) {
          const complete = async (task: TaskContext) => {
            await enlist(context, plan.record, [...asListings(arrival), ...arrival.listings])
            await transferVolumes(context, plan)
            await defineNewVm(context, plan)
            await keepSchedule(context, id, contents.origin?.snapshotSchedule)
            const omitted = core.level.current() >= 5 && { omittedMacs: arrival.omittedMacs }
            await readdressing.set(id, { groupIds: [...arrival.groupIds], former, pending, ...omitted })
            await runSteps(tools, id, [{ kind: 'setReady' }], task)
            await onReady()
            // Without admission control: a failover is what the reserved capacity is for.
            if (wanted.start) await startVm(context, id, { reason: 'automatic', isDefined: true }).catch(notStarted)
          }
          await provideProject(context, arrival)
          const spec = { kind: 'vm.restore', title, by }
          const { result } = await withResult(
            core.tasks,
            async keep => (await createInTask(context, plan, spec, (_, task) => keep(complete(task)))).task,
          )
          await result
        },
      }
    },

    async checkStart(vm, earlier) {
      const started = earlier.filter(({ config }) => !config.template)
      if (!vm.config.template) await checkStart(context, vm, { reason: 'automatic', earlier: started })
    },

    planReplacement: (...what) => planReplacement(context, ...what),

    async test(contents, { seconds, end, networks, prepare, arrival, onOverlays: changeOverlays, ...test }) {
      const { hasAgent, excludedDisks } = contents
      const plan = await planBootTest(context, contents, arrival?.projectId)
      if (arrival) await provideProject(context, arrival)
      return await startTestVm(context, {
        ...test,
        ...(networks ? withAdapters(plan, contents, networks, bridges) : { plan }),
        hasAgent,
        excludedDisks,
        bootSeconds: hasAgent ? AGENT_SECONDS : seconds,
        keep: { seconds, end },
        takesScreenshots: false,
        async withDisks(vm, task, boot) {
          if (arrival && vm.config.nics.length > 0) await enlist(context, vm, asListings(arrival))
          using _commands = readdressing.duringTest(vm.id, networks && arrival?.addresses?.commands)
          const disks = withVolumes(plan, await prepare(task)).disks.map(({ disk }) => disk)
          const overlays = await onOverlays(context, vm, disks, task)
          await changeOverlays?.(diskId => overlays.find(({ id }) => id === diskId)?.volumeId ?? '', task)
          return await boot(overlays)
        },
      })
    },

    async watchBoot(vmId, { hasAgent, bootSeconds }, signal) {
      const boot = await watchBoot(context, vmId, { hasAgent, limit: hasAgent ? AGENT_SECONDS : bootSeconds }, signal)
      if (boot.status === 'passed') await readdressing.complete(vmId, signal)
      return boot
    },
    screenshot: vmId => driver.screenshot(vmId),
    removeUnusedBridges: bridges.removeUnused,
  }
}
