import { dirname } from 'node:path'
import type { StorageContext } from '../storage.context.ts'
import type { DiskFile } from '../storage.driver.ts'
import type { StoredVolume } from '../storage.store.ts'
import { commitMove } from './volume.move.ts'

/**
 * Whether a file is the one from before a move of the volume: its VM may not have switched yet. The pool of another host
 * may be in a directory of the same name.
 */
export const isLeftBehind = (
  { path }: DiskFile,
  { config: { leftIn } }: StoredVolume,
  pools: Pick<StorageContext['pools'], 'ids'>,
): boolean =>
  leftIn?.file !== undefined && dirname(path) === dirname(leftIn.file.path) && pools.ids().includes(leftIn.poolId)

/**
 * Records which file a volume uses now. The definition in the hypervisor decides that, whichever tool changed it: a
 * snapshot by virsh, a backup tool, a disk that was moved. Returning to an older file would lose everything written
 * since. Only the file of another volume is never accepted.
 */
export async function noteCurrentFile(context: StorageContext, volumeId: string, named: DiskFile): Promise<void> {
  const { core, pools, records } = context
  const record = await records.volumes.get(volumeId)
  if (record === undefined || record.phase !== 'ready' || isLeftBehind(named, record, pools)) return
  const { leftIn } = record.config
  // The hypervisor has switched to the mirror.
  if (leftIn?.next?.path === named.path)
    return await commitMove(context, volumeId, { poolId: leftIn.poolId, file: leftIn.next })
  const driver = pools.driverOf(record.config.poolId)
  const known = driver.currentFile(record)
  // A version that does not know layers names a volume by the link to its current file.
  const file = await driver.layers.behind(named)
  if (known.path === file.path && known.format === file.format) return
  const info = await driver.volumeInfo({ id: volumeId, config: { file } }).catch(() => null)
  if (info === undefined) {
    core.log.warn({ volume: volumeId, file: file.path }, 'a definition names a file that is not there')
    return
  }

  const filesOf = (other: StoredVolume) => {
    const theirs = pools.driverOf(other.config.poolId)
    return [theirs.currentFile(other).path, theirs.volumePath(other.id)]
  }
  const here = pools.ids()
  const others = (await records.volumes.list()).filter(
    other => other.id !== volumeId && here.includes(other.config.poolId),
  )
  const taken = others.find(other => filesOf(other).includes(file.path))
  if (taken !== undefined) {
    core.log.warn({ volume: volumeId, file: file.path, other: taken.id }, 'a disk was given the file of another volume')
    return
  }
  const isMade = file.path === driver.volumePath(volumeId)
  await records.volumes.update(volumeId, ({ config: { file: _, ...config } }) => ({
    config: isMade ? config : { ...config, file },
  }))
  await driver.layers.lead(volumeId, file)
  core.log.info({ volume: volumeId, from: known.path, to: file.path }, 'the volume is in another file now')
  core.events.resource('volumes', volumeId, 'updated')
}
