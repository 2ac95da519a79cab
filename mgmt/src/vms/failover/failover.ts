import { ApiError } from '../../core/api/errors.ts'
import { afterAdoption } from '../migration/migration.plan.ts'
import { migrationStore, ownerOf } from '../migration/migration.store.ts'
import { inStartOrder } from '../power/vm.autostart.ts'
import { isOff } from '../power/vm.power.ts'
import type { FailoverContext } from './failover.context.ts'
import type { FailoverPort } from './failover.port.ts'
import type { Leftovers } from './leftovers.ts'
import type { Reassignment } from './reassignment.ts'
import type { Restarter } from './restarts.ts'

const unavailable = () => new ApiError('unavailable', 'The virtualisation service of the host is not responding.')

/** What fencing and failover do to VMs. */
export function createFailover(
  context: FailoverContext,
  parts: { reassignment: Reassignment; leftovers: Leftovers; restarter: Restarter; restarting: ReadonlySet<string> },
): FailoverPort {
  const { core, records, driver, observer } = context
  const { reassignment, leftovers, restarter, restarting } = parts
  const migrations = migrationStore(core)

  return {
    async arriving() {
      const ids: string[] = []
      for (const id of await migrations.vmIds()) {
        const migration = await migrations.get(id)
        if (migration !== undefined && core.owns(migration) && afterAdoption(migration) !== undefined) ids.push(id)
      }
      return ids
    },

    ownVms() {
      if (!observer.known) throw unavailable()
      const own = [...records.all()].filter(vm => core.owns(vm) && vm.phase === 'ready' && !vm.config.template)
      return inStartOrder(own).map(vm => ({
        id: vm.id,
        isOn: !isOff(observer.get(vm.id)),
        isRestarting: restarting.has(vm.id),
        whyUnprotected: async () => (await context.verdictOn(records.find(vm.id) ?? vm)).reason,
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
      // The guard kills VMs, and they must restart in their order.
      restarter.ignore(vmIds)
      if (!observer.known) throw unavailable()
      const owners = await Promise.all(vmIds.map(async id => ({ id, owner: await ownerOf(core.store, 'vms', id) })))
      const { own = [], lost = [] } = Object.groupBy(owners, ({ owner }) =>
        owner && core.owns(owner) ? 'own' : 'lost',
      )
      await Promise.all(lost.map(({ id }) => leftovers.discard(id)))
      const off = own.filter(({ id }) => isOff(observer.get(id)))
      await context.autostart.startAgain(
        off.map(({ id }) => id),
        core.workers.signal,
      )
    },

    async takeOver(vmId, failed, fence) {
      const vm = records.find(vmId)
      if (vm?.hostId !== failed.id) return undefined
      const steps = [() => ({ conditions: [fence] }), leftovers.noting(vmId, failed.id)]
      try {
        return (await reassignment.reassign(vm, { failed, start: true }, steps)).name
      } catch (error) {
        if ((await ownerOf(core.store, 'vms', vmId))?.hostId !== failed.id) return undefined
        throw error
      }
    },
  }
}
