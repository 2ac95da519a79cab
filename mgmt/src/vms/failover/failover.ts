import type { IncomingVm, PlacementPort } from '../../cluster/placement/placement.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { afterAdoption, hostStateOf, type Migration } from '../migration/migration.plan.ts'
import { toMove, whyNotMigratable } from '../migration/migration.rules.ts'
import { incomingStore, migrationStore, ownerOf } from '../migration/migration.store.ts'
import { inStartOrder, startAgain } from '../power/vm.autostart.ts'
import { isOff } from '../power/vm.power.ts'
import type { ScheduleService } from '../schedule/schedule.service.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { VmContext } from '../vm.context.ts'
import { vmKind } from '../vm.kind.ts'
import type { FailoverPort } from './failover.port.ts'
import { createFirmwareStates } from './firmware-states.ts'

const unavailable = () => new ApiError('unavailable', 'The virtualisation service of the host is not responding.')
/** The new host does not yet include the VM in its capacity. */
const TAKEN_OVER_MS = 120_000

/** The part of high availability that works on VMs. */
export function createFailover(
  context: VmContext,
  parts: {
    placement: Pick<PlacementPort, 'otherHost'>
    schedules: Pick<ScheduleService, 'get'>
    snapshotsOf(vmId: string): StoredSnapshot[]
  },
): FailoverPort & { forget(vmId: string): Promise<void> } {
  const { core, records, driver, observer } = context
  const migrations = migrationStore(core)
  const incoming = incomingStore(core)
  const states = createFirmwareStates(context, parts.schedules)
  const takenOver = new Set<IncomingVm>()

  const removeTraces = async (vmId: string) => {
    const existing = await driver.get(vmId)
    // It may be on its way back already.
    if (existing === undefined || (await incoming.sourceOf(vmId)) !== undefined) return
    if (!isOff(existing)) await driver.act(vmId, 'stop')
    await driver.undefine(vmId)
    context.tools.invalidateDefinition(vmId)
    await observer.refresh(vmId)
  }

  return {
    keepStates: states.keep,
    forget: states.forget,

    async arriving() {
      const ids: string[] = []
      for (const id of await migrations.vmIds()) {
        const migration = await migrations.get(id)
        if (migration !== undefined && core.owns(migration) && afterAdoption(migration) !== undefined) ids.push(id)
      }
      return ids
    },

    ownVms() {
      if (!observer.known)
        throw new ApiError('unavailable', 'The virtualisation service of the host is not responding.')
      const own = [...records.all()].filter(vm => core.owns(vm) && vm.phase === 'ready' && !vm.config.template)
      return inStartOrder(own).map(vm => ({
        id: vm.id,
        revision: vm.revision,
        isOn: !isOff(observer.get(vm.id)),
        staysOff: vm.config.restartElsewhere === false,
        describe() {
          const snapshots = parts.snapshotsOf(vm.id)
          const bound = whyNotMigratable(vm, snapshots, records.all())
          return { vm: toMove(vm, snapshots), bound }
        },
      }))
    },

    stillOn: (hostId, vmIds) =>
      vmIds.flatMap(vmId => {
        const vm = records.find(vmId)
        return vm?.hostId === hostId && vm.phase === 'ready' ? [{ id: vmId, name: vm.name }] : []
      }),

    async end(vmId) {
      // Keeps a pending restart, which waits for the guest to shut down, from starting it again.
      context.shuttingDown.delete(vmId)
      await driver.act(vmId, 'stop')
      await observer.refresh(vmId)
    },

    async resume(vmIds) {
      records.complete()
      if (!observer.known) throw unavailable()
      const owners = await Promise.all(vmIds.map(async id => ({ id, owner: await ownerOf(core.store, 'vms', id) })))
      const { own = [], lost = [] } = Object.groupBy(owners, ({ owner }) =>
        owner && core.owns(owner) ? 'own' : 'lost',
      )
      await Promise.all(lost.map(({ id }) => removeTraces(id)))
      const off = own.filter(({ id }) => isOff(observer.get(id)))
      await startAgain(
        context,
        off.map(({ id }) => id),
        new AbortController().signal,
      )
    },

    async takeOver(vmId, failed, fence) {
      const owner = await ownerOf(core.store, 'vms', vmId)
      const vm = records.find(vmId)
      if (owner === undefined || vm === undefined || owner.hostId !== failed.id) return undefined
      const migration = await migrations.get(vmId)
      if (migration?.phase === 'sending' || migration?.phase === 'resuming')
        throw new ApiError(
          'illegal_state',
          `"${vm.name}" was being migrated to another host when ${failed.name} failed. It may be running there, so it was not restarted.`,
        )
      const target = await parts.placement.otherHost(toMove(vm, parts.snapshotsOf(vmId)), {}, [...takenOver])
      const next: Migration = {
        phase: 'defining',
        hostId: target.id,
        sourceName: failed.name,
        hostState: hostStateOf(migration) ?? (await states.of(vmId)),
        start: true,
        afterFailure: true,
      }
      const conditions = [readKind(core.store, vmKind).unchanged(vmId, owner.revision), () => ({ conditions: [fence] })]
      const revision = migration?.revision ?? 0
      await migrations.handOver({ vm, snapshots: parts.snapshotsOf(vmId), next, revision, conditions })
      const { cpus, memoryMiB } = vm.config
      const arriving = { hostId: target.id, cpus, memoryMiB }
      takenOver.add(arriving)
      setTimeout(() => takenOver.delete(arriving), TAKEN_OVER_MS).unref()
      return target.name
    },
  }
}
