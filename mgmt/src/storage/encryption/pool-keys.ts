import type { StoredPool } from '../storage.store.ts'
import type { PoolType, PoolTypes } from '../types/pool.types.ts'
import { PoolSource } from '../types/source.schema.ts'
import type { PoolKeys } from './encrypted-disks.ts'

/** Undefined for a pool without a passphrase. */
export function keysOf(types: PoolTypes, pool: StoredPool): PoolKeys | undefined {
  const source = PoolSource.safeParse(pool.config.source).data
  const type: PoolType<PoolSource> | undefined = source && types[source.type]
  return source && type?.keys?.(pool, source)
}
