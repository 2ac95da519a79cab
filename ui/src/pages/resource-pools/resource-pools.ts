import type { ResourcePool } from '../../../../mgmt/api-types.ts'
import { childrenOf, pathTo } from '../../../../mgmt/src/model/resource-pools/tree.rules.ts'
import { readAll } from '../../api/query.ts'

export const resourcePoolsQuery = () => readAll(['resource-pools', 'list'], '/resource-pools')

/** Each resource pool is followed by those in it. */
export const inTreeOrder = (pools: readonly ResourcePool[], parentId: string | null = null): ResourcePool[] =>
  childrenOf(pools, parentId)
    .sort((a, b) => a.name.localeCompare(b.name))
    .flatMap(pool => [pool, ...inTreeOrder(pools, pool.id)])

export const pathLabel = (pools: readonly ResourcePool[], id: string): string =>
  pathTo(pools, id)
    .map(({ name }) => name)
    .join(' / ')

export const poolOptions = (pools: readonly ResourcePool[], none: string) => [
  { value: '', label: none },
  ...inTreeOrder(pools).map(({ id }) => ({ value: id, label: pathLabel(pools, id) })),
]
