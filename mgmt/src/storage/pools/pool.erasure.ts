import { checkLoss } from '../../core/loss/check-loss.ts'
import { formerPoolOf } from '../encryption/source.rules.ts'
import { refOf, type StorageContext } from '../storage.context.ts'
import { hasFiles } from '../storage.driver.ts'
import type { StoredPool } from '../storage.store.ts'
import type { PoolSource } from '../types/source.schema.ts'
import { POOL_DIRECTORY } from './directory.rules.ts'

const MAX_NAMED = 10

function describeFiles(pool: string, names: readonly string[]): string {
  const others = names.filter(name => name !== POOL_DIRECTORY)
  const parts = [
    ...(others.length < names.length ? ['the backups that a backup target has left in it'] : []),
    ...others.slice(0, MAX_NAMED).map(name => `"${name}"`),
    ...(others.length > MAX_NAMED ? [`${others.length - MAX_NAMED} more files`] : []),
  ]
  return `Removing "${pool}" would erase ${new Intl.ListFormat('en-GB').format(parts)}.`
}

/**
 * States as lost what the removal of an online pool would erase although no record names it. The returned function is
 * for the task: it says whether the pool may still be erased, since more may have arrived in between.
 */
export async function checkErasure({ pools }: StorageContext, pool: StoredPool, source: PoolSource) {
  /** Volumes and images that could not be recovered may be the only data left, so the pool is kept with all in it. */
  const hasOrphans = async () => {
    const driver = pools.driverOf(pool.id)
    const ids = [await driver.listVolumeIds(), hasFiles(driver) ? await driver.listImageIds() : []]
    return ids.flat().length > 0
  }
  /** Other types, and a disk that had a pool before, leave what is not the pool's own. */
  const erasedFiles = async () => {
    const driver = pools.driverOf(pool.id)
    const isErased = source.type === 'disk' && formerPoolOf(source) === undefined
    return isErased && hasFiles(driver) ? await driver.listOtherFiles() : []
  }
  const stated = (await hasOrphans()) ? [] : await erasedFiles()
  if (stated.length > 0)
    checkLoss({ losses: [{ kind: 'data', resource: refOf('pools', pool), message: describeFiles(pool.name, stated) }] })
  return async () => !(await hasOrphans()) && (await erasedFiles()).every(name => stated.includes(name))
}
