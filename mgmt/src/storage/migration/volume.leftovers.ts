import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { kindPrefix } from '../../core/store/keys.ts'
import type { StorageContext } from '../storage.context.ts'
import { VolumeFile } from '../storage.kind.ts'
import type { StoredVolume } from '../storage.store.ts'

/**
 * Files that a move left in another pool, of volumes that have been deleted since. That pool may be offline, or belong
 * to another host. Without this record, it would recover a volume from them when it is back.
 */
const Left = z.strictObject({ poolId: Id, file: VolumeFile.optional() })

defineRecord({
  key: 'settings/left-volume-',
  schema: Left,
  scope: { follows: (left: z.infer<typeof Left>) => ({ kind: 'pools', id: left.poolId }) },
})

const LEFT = `${kindPrefix('settings')}left-volume-`

/** To be called when a volume is being deleted, and cannot become ready again. */
export async function noteLeftovers({ core }: StorageContext, { id, config }: StoredVolume): Promise<void> {
  const { leftIn, poolId } = config
  if (leftIn === undefined || leftIn.poolId === poolId) return
  // The name of a file that another host had not created yet is unknown.
  const file = [leftIn.next, leftIn.file].find(each => each !== undefined && each.path !== '')
  const value = Left.parse({ poolId: leftIn.poolId, ...(file && { file }) })
  await core.store.commit([{ op: 'put', key: `${LEFT}${id}`, value }])
}

/** The volumes whose files are to be deleted. */
export async function volumesWithLeftovers({ core }: StorageContext): Promise<Set<string>> {
  return new Set((await core.store.list(LEFT)).entries.map(({ key }) => key.slice(LEFT.length)))
}

/** Deletes the files in pools that this host has and that are online. Called periodically. */
export async function deleteLeftovers(context: StorageContext): Promise<void> {
  const { core, pools, records } = context
  for (const { key, value } of (await core.store.list(LEFT)).entries) {
    const id = key.slice(LEFT.length)
    const { poolId, file } = parseStored(Left, value)
    const volume = await records.volumes.get(id)
    // Its deletion continues.
    if (volume !== undefined && volume.phase !== 'ready') continue
    const isHere = pools.ids().includes(poolId)
    // An earlier version has recovered it, or the pool was removed.
    const isOver = volume !== undefined || (!isHere && (await records.pools.get(poolId)) === undefined)
    if (!isHere && !isOver) continue
    try {
      if (!isOver) await pools.driverOf(poolId).deleteVolume({ id, config: { file } })
      await core.store.commit([{ op: 'delete', key }])
    } catch (error) {
      core.log.debug({ err: error, volume: id }, 'files of a deleted volume are still in another pool')
    }
  }
}
