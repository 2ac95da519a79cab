import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'
import { poolKind } from '../storage.kind.ts'
import type { PoolRef, PoolType, PoolTypes } from '../types/pool.types.ts'
import { PoolSource } from '../types/source.schema.ts'
import { poolFencingRecord } from './fence.kind.ts'
import type { PoolFencePort } from './fence.port.ts'

export const poolFences = (store: Store, types: PoolTypes): PoolFencePort => ({
  async fenceOf(poolId) {
    const pool = await readKind(store, poolKind).get(poolId)
    const source = PoolSource.safeParse(pool?.config.source).data
    const type: PoolType<PoolSource> | undefined = source && types[source.type]
    return pool && source && type?.fence?.(pool, source)
  },
})

/** A reservation that outlasts its pool would keep others from using the disk. */
export async function refuseWithFencing(store: Store, { id, name }: PoolRef): Promise<void> {
  if (await openRecords(store, poolFencingRecord).has(id))
    throw new ApiError('in_use', `Disable storage fencing for "${name}" on the cluster page first.`)
}
