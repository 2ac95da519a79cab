import type { MapHost, MapVm, Pool } from '../../../../mgmt/api-types.ts'

export type Share = { used: number; total: number; share: number }

function shareOf(used: number, total: number): Share {
  return { used, total, share: total > 0 ? used / total : 0 }
}

export const sum = <T>(items: readonly T[], value: (item: T) => number) =>
  items.reduce((total, item) => total + value(item), 0)

export const isRunning = ({ power }: Pick<MapVm, 'power'>) => power === 'running' || power === 'shutting-down'

type Usage = Pick<MapHost, 'status' | 'threads' | 'cpuPercent' | 'memoryBytes' | 'memoryUsedBytes'>

/** CPU and memory usage of all online hosts, weighted by their threads and memory. */
export function hostUsage(hosts: readonly Usage[]): { cpu: Share; memory: Share } {
  const online = hosts.filter(host => host.status === 'online')
  return {
    cpu: shareOf(
      sum(online, host => (host.threads * host.cpuPercent) / 100),
      sum(online, host => host.threads),
    ),
    memory: shareOf(
      sum(online, host => host.memoryUsedBytes),
      sum(online, host => host.memoryBytes),
    ),
  }
}

/** Total usage of all available pools. */
export function poolUsage(pools: readonly Pool[]): Share {
  const online = pools.filter(pool => pool.state.status === 'online')
  return shareOf(
    sum(online, pool => pool.state.usedBytes),
    sum(online, pool => pool.state.capacityBytes),
  )
}

/** The number of VMs that use each pool and network, by its id. */
export function usersOf(vms: readonly Pick<MapVm, 'poolIds' | 'networkIds'>[]): Map<string, number> {
  const counts = new Map<string, number>()
  for (const vm of vms) for (const id of [...vm.poolIds, ...vm.networkIds]) counts.set(id, (counts.get(id) ?? 0) + 1)
  return counts
}
