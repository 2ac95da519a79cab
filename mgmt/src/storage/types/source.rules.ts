import type { StoredPool } from '../storage.store.ts'
import type { PoolType, PoolTypes } from './pool.types.ts'
import { PoolSource } from './source.schema.ts'

/** The source of a pool and its type; undefined for a local pool, and for a type that this version does not know. */
export function sourceOf(types: PoolTypes, pool: StoredPool) {
  const source = PoolSource.safeParse(pool.config.source).data
  const type: PoolType<PoolSource> | undefined = source && types[source.type]
  return { source, type }
}
