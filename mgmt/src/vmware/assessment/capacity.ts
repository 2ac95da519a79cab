import type { ClusterLoadPort } from '../../cluster/placement/placement.port.ts'
import type { VmwareCapacity } from './assessment.schema.ts'

export async function readCapacity(cluster: ClusterLoadPort): Promise<VmwareCapacity> {
  const [hosts, listed] = await Promise.all([cluster.hostCapacities(), cluster.allPools()])
  // Every host lists the shared pools. This host's view comes first.
  const pools = listed.filter((pool, index) => listed.findIndex(({ id }) => id === pool.id) === index)
  const hostName = (hostId: string) => hosts.find(({ id }) => id === hostId)?.name
  return {
    hosts: hosts.map(({ id, name, problem, threads, memoryMiB, givenCpus, givenMemoryMiB }) => ({
      id,
      name,
      problem,
      threads,
      memoryMiB,
      givenCpus,
      givenMemoryMiB,
    })),
    pools: pools
      .filter(({ config, state }) => state.content.includes('volumes') && (config.shared || hostName(config.hostId)))
      .map(({ id, name, config, state }) => ({
        id,
        name,
        isShared: config.shared,
        isSystemDisk: config.type === 'directory',
        isThick: config.type === 'shared-disk',
        freeBytes: config.maintenance || state.status === 'offline' ? 0 : state.availableBytes,
      })),
  }
}
