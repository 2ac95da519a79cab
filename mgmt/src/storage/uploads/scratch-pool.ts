import { ApiError } from '../../core/api/errors.ts'
import type { StorageContext } from '../storage.context.ts'
import { hasFiles } from '../storage.driver.ts'
import { usableBytesIn } from '../storage.rules.ts'
import { chooseScratchPool } from './scratch-pool.rules.ts'

/** The pool for a temporary copy of `neededBytes` from the pool `ownId`. One that `isPlain` has no key of its own. */
export async function scratchPoolFor(
  { pools }: Pick<StorageContext, 'pools'>,
  ownId: string,
  neededBytes: number,
  { isPlain = true } = {},
) {
  const all = await pools.list()
  const candidates = all
    .filter(({ id, config, state }) => state.status === 'online' && !config.maintenance && hasFiles(pools.driverOf(id)))
    .map(({ id, state }) => ({
      id,
      usableBytes: usableBytesIn(state),
      isBuiltIn: state.default,
      isEncrypted: state.encrypted === true,
    }))
  const isEncrypted = isPlain && all.some(({ id, state }) => id === ownId && state.encrypted)
  return chooseScratchPool(candidates, { id: ownId, isEncrypted }, neededBytes) ?? pools.localId()
}

/** For work with several pools: a lack of space is reported with the name of this one, unless it names another. */
export async function namingPool<T>(
  { records }: Pick<StorageContext, 'records'>,
  poolId: string,
  work: () => Promise<T>,
): Promise<T> {
  try {
    return await work()
  } catch (cause) {
    if (!(cause instanceof ApiError) || cause.code !== 'no_space' || cause.details?.poolId !== undefined) throw cause
    const pool = await records.pools.get(poolId)
    if (pool === undefined) throw cause
    const message = cause.message.replace(/\bpool\b/, () => `pool "${pool.name}"`)
    throw new ApiError('no_space', message, { details: { ...cause.details, poolId }, cause })
  }
}
