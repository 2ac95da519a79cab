import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import * as files from '../../system/files/files.ts'
import { claimFiles } from '../claims/claim-files.ts'
import { createSimPool, type SimPool, type SimPoolOptions } from '../driver/pool.driver.sim.ts'
import type { PoolRef, PoolType } from './pool.types.ts'

export interface SimTypeOptions<Source> extends Omit<SimPoolOptions, 'root' | 'capacityBytes'> {
  /** Pools get directories in it. */
  root: string
  shared: boolean
  capacityBytes(source: Source): number
  check(source: Source): Promise<void>
  /** Throws while the storage cannot be reached. */
  reach(source: Source): Promise<void>
  /** A name for storage that outlives its pools, such as a directory of a server. By default, each pool has its own. */
  placeOf?(source: Source): string
  /** Records whether the storage contains a pool. */
  occupy?(source: Source, isTaken: boolean): void
}

/** The common part of simulated pools of all types: they are directories, and their creation takes a moment. */
export function createSimType<Source>(options: SimTypeOptions<Source>): PoolType<Source> {
  const { root, shared, capacityBytes, check, reach, placeOf, occupy, ...common } = options
  const rootOf = ({ id }: PoolRef, source: Source) => join(root, placeOf?.(source) ?? id)
  const made = new Map<string, SimPool>()
  const open = (pool: PoolRef, source: Source): SimPool => {
    const existing = made.get(pool.id)
    if (existing !== undefined) return existing
    const at = rootOf(pool, source)
    const plain = createSimPool({ ...common, root: at, capacityBytes: capacityBytes(source) })
    const driver = shared ? Object.assign(plain, { claims: claimFiles(at) }) : plain
    made.set(pool.id, driver)
    return driver
  }
  return {
    shared,
    check,
    open,
    async create(pool, source, task) {
      await reach(source)
      for (let step = 1; step <= 5; step++) {
        await delay(common.stepMs ?? 0, undefined, { signal: task.signal })
        task.progress(step, 5)
      }
      await files.makeDirectory(rootOf(pool, source), 0o755)
      occupy?.(source, true)
    },
    async attach(_pool, source) {
      await reach(source)
      occupy?.(source, true)
    },
    detach: () => Promise.resolve(),
    async destroy(pool, source) {
      if (placeOf === undefined) await files.removeTree(rootOf(pool, source))
      made.delete(pool.id)
      occupy?.(source, false)
    },
    async space(pool, source) {
      await reach(source)
      return await open(pool, source).space()
    },
  }
}
