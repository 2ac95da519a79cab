import { ApiError } from '../../core/api/errors.ts'
import type { PoolUpdate } from '../storage.schema.ts'
import type { StoredPool } from '../storage.store.ts'
import type { PoolType, PoolTypes } from '../types/pool.types.ts'
import { PoolSource } from '../types/source.schema.ts'

const CHECK_MS = 60_000

/**
 * Verifies another address or key of the storage that a pool is on, and returns the source to store. Undefined when
 * neither is to be changed.
 */
export async function changeAddress(
  types: PoolTypes,
  pool: StoredPool,
  { source, key }: Pick<PoolUpdate, 'source' | 'key'>,
): Promise<PoolSource | undefined> {
  if (source === undefined && key === undefined) return undefined
  const current = PoolSource.safeParse(pool.config.source).data
  const type: PoolType<PoolSource> | undefined = current && types[current.type]
  const wanted = source ?? current
  if (current === undefined || wanted?.type !== current.type || type?.changeAddress === undefined)
    throw new ApiError('invalid_request', `"${pool.name}" has no address to change.`)
  const use = { signal: AbortSignal.timeout(CHECK_MS), secret: key }
  await type.changeAddress(pool, { current, wanted }, use)
  return wanted
}
