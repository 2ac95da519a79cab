import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { oneByOne } from '../../core/lib/together.ts'
import type { StorageContext } from '../storage.context.ts'
import { VolumeFile } from '../storage.kind.ts'
import type { StoredVolume } from '../storage.store.ts'

/**
 * Files that a move left in another pool, of volumes that have been deleted since. That pool may be offline, or belong
 * to another host. Without this record, it would recover a volume from them when it is back.
 */
const Left = z.strictObject({ poolId: Id, file: VolumeFile.optional() })

const leftRecord = defineRecord({
  key: 'settings/left-volume-',
  schema: Left,
  scope: { follows: ({ poolId }: z.infer<typeof Left>) => ({ kind: 'pools', id: poolId }) },
})

/** To be called when a volume is being deleted, and cannot become ready again. */
export async function noteLeftovers({ core }: StorageContext, { id, config }: StoredVolume): Promise<void> {
  const { leftIn, poolId } = config
  if (leftIn === undefined || leftIn.poolId === poolId) return
  // The name of a file that another host had not created yet is unknown.
  const file = [leftIn.next, leftIn.file].find(each => each !== undefined && each.path !== '')
  await openRecords(core.store, leftRecord).put(id, { poolId: leftIn.poolId, ...(file && { file }) })
}

/** The volumes whose files are to be deleted. */
export async function volumesWithLeftovers({ core }: StorageContext): Promise<Set<string>> {
  return new Set(await openRecords(core.store, leftRecord).ids())
}

/** Deletes the files in pools that this host has and that are online. Called periodically. */
export async function deleteLeftovers(context: StorageContext): Promise<void> {
  const { core, pools, records } = context
  const leftovers = openRecords(core.store, leftRecord)
  await oneByOne(await leftovers.list(), async ({ id, value: { poolId, file } }) => {
    const volume = await records.volumes.get(id)
    // The volume is still being deleted.
    if (volume !== undefined && volume.phase !== 'ready') return
    const isHere = pools.ids().includes(poolId)
    // An earlier version has recovered it, or the pool was removed.
    const isOver = volume !== undefined || (!isHere && (await records.pools.get(poolId)) === undefined)
    if (!isOver && !(await pools.isOnline(poolId))) return
    if (!isOver) await pools.driverOf(poolId).deleteVolume({ id, config: { file } })
    await leftovers.delete(id)
  })
}
