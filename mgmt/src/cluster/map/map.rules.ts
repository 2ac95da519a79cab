import type { Host } from '../../host/overview/host.schema.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import type { ClusterMap, MapVm } from './map.schema.ts'

const distinct = (ids: readonly string[]) => [...new Set(ids)]

/** During a migration, both hosts list a VM. The one that runs it is right. */
export function onceEach(vms: readonly Vm[]): Vm[] {
  const byId = new Map<string, Vm>()
  for (const vm of vms) if (byId.get(vm.id)?.state.power !== 'running') byId.set(vm.id, vm)
  return [...byId.values()]
}

/** `pools` has the pool of each volume, by id. */
export function mapOf(hosts: readonly Host[], all: readonly Vm[], pools: ReadonlyMap<string, string>): ClusterMap {
  const shown = ({ id, name, config, state }: Vm): MapVm => ({
    id,
    name,
    power: state.power,
    cpus: config.cpus,
    memoryMiB: config.memoryMiB,
    cpuPercent: state.cpuPercent,
    protected: state.highAvailability?.protected === true,
    busy: state.taskId !== null,
    poolIds: distinct(config.disks.flatMap(({ volumeId }) => pools.get(volumeId) ?? [])),
    networkIds: distinct(config.nics.map(({ networkId }) => networkId)),
  })
  const vms = Map.groupBy(
    onceEach(all).filter(({ config }) => !config.template),
    ({ state }) => state.hostId,
  )
  return {
    hosts: hosts.map(({ id, name, state: { status, maintenance, cpu, memoryBytes, usage } }) => ({
      id,
      name,
      status,
      maintenance,
      threads: cpu.threads,
      cpuPercent: usage.cpuPercent,
      memoryBytes,
      memoryUsedBytes: usage.memoryUsedBytes,
      vms: (vms.get(id) ?? []).map(shown),
    })),
  }
}
