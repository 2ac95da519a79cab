import type { SavedPool } from '../contents.rules.ts'

/** Which pool a restored disk goes to. */

/** A pool that the host of the restore uses. */
export interface PoolHere extends SavedPool {
  id: string
  isOnline: boolean
  /** The project can use it, and it can hold what the restore needs. */
  isSuitable: boolean
}

export interface PoolChoice {
  pool: PoolHere | undefined
  /** Why the request has to name a pool. `pool` is then only good for a test. */
  problem?: string
}

/** Backups of earlier versions only have the id. */
export type FormerPool = { id: string } & Partial<SavedPool>

/**
 * The former pool is found by its id, or else by its name; local storage stands for that of any host. One that cannot
 * take the disk is replaced by the pool that is most like it.
 */
export function choosePool(former: FormerPool, pools: readonly PoolHere[]): PoolChoice {
  const isNamesake = ({ name, isLocalStorage }: PoolHere) =>
    former.isLocalStorage ? isLocalStorage : name.toLowerCase() === former.name?.toLowerCase()
  const found = pools.find(({ id }) => id === former.id) ?? pools.find(isNamesake)
  if (found?.isOnline && found.isSuitable) return { pool: found }

  const likeness = ({ isEncrypted, isShared, isLocalStorage }: PoolHere) =>
    4 * Number(isEncrypted && former.isEncrypted === true) +
    2 * Number(isShared && former.isShared === true) +
    Number(isLocalStorage)
  const usable = pools.filter(({ isOnline, isSuitable }) => isOnline && isSuitable)
  const [pool] = usable.toSorted((a, b) => likeness(b) - likeness(a))
  if (found?.isOnline) return { pool }
  if (found !== undefined) return { pool, problem: `The pool "${found.name}" is offline.` }
  return { pool, problem: `This host has no pool ${former.name ? `"${former.name}"` : `with the id ${former.id}`}.` }
}
