import { readKind } from '../../core/kinds/kind-reader.ts'
import type { Store } from '../../core/store/store.ts'
import { exceedsCpus, hasReservations, takesReservedMemory } from '../../model/resource-pools/admission.rules.ts'
import { sizeOnHost } from '../../model/resource-pools/held-size.rules.ts'
import { resourcePoolKind } from '../../model/resource-pools/resource-pool.kind.ts'
import { demandOf, type Member } from '../../model/resource-pools/tree.rules.ts'
import type { Vm, VmConfig } from '../../model/vms/vm.schema.ts'
import type { IncomingVm, MovingVm } from './placement.port.ts'
import { HOST_PROBLEMS, type HostCapacity, totalCapacity } from './placement.rules.ts'

interface Cluster {
  /** Of all hosts. */
  capacities: readonly HostCapacity[]
  vms: readonly Vm[]
  incoming: readonly Pick<IncomingVm, 'vmId' | 'hostId' | 'isOn'>[]
  /** VMs that count as running, although they do not exist yet. */
  planned?: readonly MovingVm[]
}

/**
 * Returns why the reservations of resource pools keep a VM from running on a host, as text that follows its name. A
 * migration takes no further memory of the cluster.
 */
export async function judgeReservations(
  store: Store,
  vm: Member & { id?: string; config: Pick<VmConfig, 'cpus' | 'memoryMiB'> },
  { capacities, vms, incoming, planned = [] }: Cluster,
  { isMigration = false } = {},
): Promise<(hostId: string) => string | undefined> {
  const pools = await readKind(store, resourcePoolKind).list()
  // A recovered VM that stays off is placed without memory.
  if (!hasReservations(pools) || vm.config.memoryMiB === 0) return () => undefined
  const targets = new Map(incoming.flatMap(({ vmId, hostId, isOn = true }) => (isOn ? [[vmId, hostId] as const] : [])))
  // The VMs of a failed host use nothing, which keeps their reservations free for their failover.
  const failed = new Set(capacities.filter(({ problem }) => problem === HOST_PROBLEMS.offline).map(({ id }) => id))
  const before = vms
    .filter(
      ({ id, state }) => targets.has(id) || !(failed.has(state.hostId) || ['off', 'crashed'].includes(state.power)),
    )
    .map(each => ({
      ...demandOf(pools, each),
      ...sizeOnHost(each),
      id: each.id,
      hostId: targets.get(each.id) ?? each.state.hostId,
    }))
    .concat(planned.map(each => ({ ...demandOf(pools, each), id: '', hostId: each.hostId })))
  const others = before.filter(({ id }) => id !== vm.id)
  const on = (hostId: string) => ({ before, after: [...others, { ...demandOf(pools, vm), hostId }] })
  if (!isMigration && takesReservedMemory(pools, on(''), totalCapacity(capacities).memoryMiB))
    return () => 'has to keep its free memory for the reservations of resource pools'
  return hostId =>
    capacities.some(host => host.id === hostId && exceedsCpus(pools, on(hostId), host))
      ? 'has too few CPUs for the reservations of resource pools'
      : undefined
}
