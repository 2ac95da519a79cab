import { readKind } from '../../core/kinds/kind-reader.ts'
import type { Store } from '../../core/store/store.ts'
import {
  exceedsCpus,
  hasReservations,
  type Running,
  takesReservedMemory,
} from '../../model/resource-pools/admission.rules.ts'
import { sizeOnHost } from '../../model/resource-pools/held-size.rules.ts'
import { resourcePoolKind } from '../../model/resource-pools/resource-pool.kind.ts'
import { demandOf, type Member } from '../../model/resource-pools/tree.rules.ts'
import type { Vm, VmConfig } from '../../model/vms/vm.schema.ts'
import type { IncomingVm, MovingVm } from './placement.port.ts'
import { HOST_PROBLEMS, type HostCapacity, totalCapacity } from './placement.rules.ts'

type Arrival = Pick<IncomingVm, 'vmId' | 'hostId' | 'isOn'>

interface Cluster {
  /** Of all hosts. */
  capacities: readonly HostCapacity[]
  vms: readonly Vm[]
  incoming: readonly Arrival[]
  /** VMs that count as running, although they do not exist yet. */
  planned?: readonly MovingVm[]
}

const negated = (vm: Running): Running => ({ ...vm, cpus: -vm.cpus, memoryMiB: -vm.memoryMiB })

/**
 * What the reservations of resource pools allow. The rules only need sums by resource pool and host, so judging a VM
 * takes no longer among thousands.
 */
export async function reservationsOf(store: Store, { capacities, vms, incoming, planned = [] }: Cluster) {
  const pools = await readKind(store, resourcePoolKind).list()
  const isNeeded = hasReservations(pools)
  const sums = new Map<string, Running>()
  const add = (vm: Running) => {
    const key = `${vm.poolId} ${vm.hostId}`
    const { cpus = 0, memoryMiB = 0 } = sums.get(key) ?? {}
    sums.set(key, { ...vm, cpus: cpus + vm.cpus, memoryMiB: memoryMiB + vm.memoryMiB })
  }
  /** Two hosts list a VM that has just moved. */
  const views = Map.groupBy(isNeeded ? vms : [], ({ id }): string | undefined => id)
  const counted = new Map<string | undefined, Running[]>()
  const count = (id: string | undefined, running: readonly Vm[], hostId?: string) => {
    const demands = running.map(vm => ({
      ...demandOf(pools, vm),
      ...sizeOnHost(vm),
      hostId: hostId ?? vm.state.hostId,
    }))
    for (const each of [...(counted.get(id) ?? []).map(negated), ...demands]) add(each)
    counted.set(id, demands)
  }
  const arrive = (arrivals: readonly Arrival[]) => {
    for (const { vmId, hostId, isOn = true } of arrivals) if (isOn) count(vmId, views.get(vmId) ?? [], hostId)
  }

  // The VMs of a failed host use nothing, which keeps their reservations free for their failover.
  const failed = new Set(capacities.filter(({ problem }) => problem === HOST_PROBLEMS.offline).map(({ id }) => id))
  const isRunning = ({ state }: Vm) => !failed.has(state.hostId) && !['off', 'crashed'].includes(state.power)
  for (const [id, listed] of views) count(id, listed.filter(isRunning))
  for (const vm of planned) add({ ...demandOf(pools, vm), hostId: vm.hostId })
  arrive(incoming)

  return {
    /** Counts further VMs on the hosts that they are going to. */
    arrive,
    /** Why a VM cannot run on a host, as text that follows its name. A migration takes no further memory of the cluster. */
    judge(
      vm: Member & { id?: string; config: Pick<VmConfig, 'cpus' | 'memoryMiB'> },
      { isMigration = false } = {},
    ): (hostId: string) => string | undefined {
      // A recovered VM that stays off is placed without memory.
      if (!isNeeded || vm.config.memoryMiB === 0) return () => undefined
      const before = [...sums.values()]
      const others = [...before, ...(counted.get(vm.id) ?? []).map(negated)]
      const on = (hostId: string) => ({ before, after: [...others, { ...demandOf(pools, vm), hostId }] })
      if (!isMigration && takesReservedMemory(pools, on(''), totalCapacity(capacities).memoryMiB))
        return () => 'has to keep its free memory for the reservations of resource pools'
      return hostId =>
        capacities.some(host => host.id === hostId && exceedsCpus(pools, on(hostId), host))
          ? 'has too few CPUs for the reservations of resource pools'
          : undefined
    },
  }
}
