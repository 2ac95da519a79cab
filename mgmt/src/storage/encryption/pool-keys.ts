import type { StoredPool } from '../storage.store.ts'
import type { PoolTypes } from '../types/pool.types.ts'
import { sourceOf } from '../types/source.rules.ts'
import type { PoolKeys } from './encrypted-disks.ts'

/** Undefined for a pool without a passphrase. */
export function keysOf(types: PoolTypes, pool: StoredPool): PoolKeys | undefined {
  const { source, type } = sourceOf(types, pool)
  return source && type?.keys?.(pool, source)
}
