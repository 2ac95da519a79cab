import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { type BinInPool, withBinAsFree } from '../bin/bin.space.ts'
import { hasFiles, type OpenPool, type PoolDriver, type VolumeDriver } from '../storage.driver.ts'
import type { StoredPool } from '../storage.store.ts'
import type { PoolTypes } from '../types/pool.types.ts'
import { PoolSource } from '../types/source.schema.ts'
import { connectPool, type PoolConnection } from './pool.connection.ts'
import { namingPool } from './pool.full.ts'

export interface Opened {
  pool: StoredPool
  driver: VolumeDriver | PoolDriver
  /** For pools that can be offline: all except the host's own. */
  connection?: PoolConnection
  recovery?: Promise<void> | undefined
}

export interface PoolDrivers {
  readonly openPool: OpenPool
  readonly poolTypes: PoolTypes
  /** Whether the host was installed with encryption. */
  isOwnPoolEncrypted?(): Promise<boolean>
}

const unavailable = (message: string) => new ApiError('unavailable', message)

/** The open pools of this host. They follow the records, which another host may have changed. */
export function createOpenPools(
  core: Pick<Core, 'log' | 'events' | 'workers'>,
  { openPool, poolTypes }: PoolDrivers,
  binIn: (poolId: string) => BinInPool,
) {
  const opened = new Map<string, Opened>()
  /** Why the other pools cannot be opened. */
  const refused = new Map<string, ApiError>()

  const open = (pool: StoredPool): Opened | ApiError => {
    if (pool.phase === 'creating') return unavailable('The pool is being created.')
    if (pool.phase === 'deleting') return unavailable('The pool is being removed.')
    const nameOf = () => (opened.get(pool.id)?.pool ?? pool).name
    const wrap = <T extends object>(driver: T) => withBinAsFree(namingPool(driver, nameOf), binIn(pool.id))
    if (pool.config.source === undefined) return { pool, driver: wrap(openPool(pool)) }
    const source = PoolSource.safeParse(pool.config.source).data
    const type = source && poolTypes[source.type]
    if (source === undefined || type === undefined)
      return unavailable('This version of LimiQuantix does not support this type of pool. Reinstall the newer version.')
    const connection = connectPool(core, pool, type, source)
    return { pool, driver: wrap(connection.driver), connection }
  }

  const close = async (id: string) => {
    const { connection } = opened.get(id) ?? {}
    opened.delete(id)
    await connection?.close()
  }

  return {
    ids: () => [...opened.keys()],

    sharedPools: () =>
      [...opened.values()].flatMap(({ pool: { id, name, config }, connection }) =>
        config.shared && connection ? [{ id, name, status: connection.status() }] : [],
      ),

    /** Throws `not_found` for an unknown pool, `unavailable` for one that cannot be opened. */
    need(id: string): Opened {
      const found = opened.get(id)
      if (found === undefined) throw refused.get(id) ?? notFound('pool', id)
      return found
    },

    /** The content that it supports; images only where that is certain. */
    contentOf(id: string): ('volumes' | 'images')[] {
      const driver = opened.get(id)?.driver
      return driver !== undefined && hasFiles(driver) ? ['volumes', 'images'] : ['volumes']
    },

    /** Opens and closes pools so that they match the records. */
    follow(pools: readonly StoredPool[]): void {
      refused.clear()
      for (const pool of pools) {
        const existing = opened.get(pool.id)
        if (existing !== undefined && pool.phase === 'ready') {
          existing.pool = pool
          continue
        }
        const found = open(pool)
        if (found instanceof ApiError) refused.set(pool.id, found)
        else opened.set(pool.id, found)
      }
      const known = new Set(pools.filter(({ phase }) => phase === 'ready').map(({ id }) => id))
      // The host's own pool stays open, even while the host receives the records of a cluster.
      for (const [id, { connection }] of opened)
        if (connection !== undefined && !known.has(id))
          void close(id).catch(error => core.log.warn({ err: error, pool: id }, 'a pool cannot be disconnected'))
    },

    /** Switches connections to changed addresses, without waiting for them. */
    followAddresses(isInUse: (poolId: string) => Promise<boolean>): void {
      for (const { pool, connection } of opened.values()) {
        const source = PoolSource.safeParse(pool.config.source).data
        if (source === undefined || connection === undefined) continue
        const following = connection.follow(source, () => isInUse(pool.id))
        following.catch(error => core.log.warn({ err: error, pool: pool.id }, 'a pool cannot be reconnected'))
      }
    },

    /** Checks the pools that can be offline, or one of them. */
    async check(poolId?: string): Promise<void> {
      const checkOne = async ([id, { connection }]: [string, Opened]) => {
        if (await connection?.check()) core.events.resource('pools', id, 'updated')
      }
      await Promise.all([...opened].filter(([id]) => id === (poolId ?? id)).map(checkOne))
    },

    close,
  }
}
