import { DEFAULT_PROJECT_ID } from '../../core/api/project-id.ts'
import type { ResourcePoolConfig } from './resource-pool.schema.ts'

/** The tree of resource pools, and the place of a VM in it. Pure, and shared with the UI. */

export interface PoolNode {
  readonly id: string
  readonly name: string
  readonly config: ResourcePoolConfig
}

export interface Member {
  readonly projectId?: string | undefined
  readonly config: { readonly resourcePoolId?: string | null | undefined }
}

/** What a VM takes. `poolId` is null at the top, outside all resource pools. */
export interface Demand {
  readonly poolId: string | null
  readonly cpus: number
  readonly memoryMiB: number
}

/** Each level makes the kernel's scheduler slower. */
export const MAX_DEPTH = 5

export const poolIdOf = (
  pools: readonly PoolNode[],
  { projectId = DEFAULT_PROJECT_ID, config }: Member,
): string | null => config.resourcePoolId ?? pools.find(pool => pool.config.projectIds.includes(projectId))?.id ?? null

export const demandOf = (pools: readonly PoolNode[], vm: Member & { config: Omit<Demand, 'poolId'> }): Demand => ({
  poolId: poolIdOf(pools, vm),
  cpus: vm.config.cpus,
  memoryMiB: vm.config.memoryMiB,
})

export const childrenOf = <P extends PoolNode>(pools: readonly P[], id: string | null): P[] =>
  pools.filter(({ config }) => config.parentId === id)

/** A resource pool and its ancestors, outermost first. Parents never change, so there is no cycle. */
export function pathTo<P extends PoolNode>(pools: readonly P[], id: string | null): P[] {
  const pool = pools.find(each => each.id === id)
  return pool === undefined ? [] : [...pathTo(pools, pool.config.parentId), pool]
}

/** The total of each resource pool with those in it, and of everything under `null`. `adjust` may replace a pool's. */
export function totals<D extends Demand>(
  pools: readonly PoolNode[],
  demands: readonly D[],
  amountOf: (demand: D) => number,
  adjust = (_pool: PoolNode, total: number) => total,
): (id: string | null) => number {
  const found = new Map<string | null, number>()
  const totalOf = (id: string | null) => found.get(id) ?? 0
  for (const demand of demands) found.set(demand.poolId, totalOf(demand.poolId) + amountOf(demand))
  const addChildren = (id: string | null) => {
    for (const child of childrenOf(pools, id)) {
      addChildren(child.id)
      found.set(child.id, adjust(child, totalOf(child.id)))
      found.set(id, totalOf(id) + totalOf(child.id))
    }
  }
  addChildren(null)
  return totalOf
}

/** By the random end of the ids: names change, and systemd reads a hyphen as a level. */
const groupsOf = (pools: readonly PoolNode[], id: string) => [
  'machine',
  ...pathTo(pools, id).map(pool => `pool${pool.id.slice(-12)}`),
]

/** libvirt's resource partition, which it maps to the systemd slice of `sliceOf`. */
export const partitionOf = (pools: readonly PoolNode[], id: string): string => `/${groupsOf(pools, id).join('/')}`
export const sliceOf = (pools: readonly PoolNode[], id: string): string => `${groupsOf(pools, id).join('-')}.slice`
export const isOwnPartition = (partition: string): boolean => /^\/machine(\/pool[0-9a-f]{12})+$/.test(partition)
