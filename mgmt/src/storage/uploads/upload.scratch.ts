import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { newId } from '../../core/lib/id.ts'
import type { StorageContext } from '../storage.context.ts'

const scratchRecord = defineRecord({ key: 'settings/scratch-', schema: z.strictObject({ poolId: Id }), scope: 'host' })

/**
 * Temporary files next to the uploads: converted disks, exports. Each is recorded before it exists, so the next start
 * removes exactly the leftover ones. The records stay with the host when it joins or leaves a cluster.
 */
export function scratchFiles({ core, pools }: Pick<StorageContext, 'core' | 'pools'>) {
  const records = openRecords(core.hostStore, scratchRecord)
  const prefix = `${core.hostId}-`

  const discard = async (poolId: string, fileId: string) => {
    // The pool may have been removed since.
    if (pools.ids().includes(poolId)) await pools.filesOf(poolId).deleteUpload(fileId)
    await records.delete(prefix + fileId)
  }

  return {
    /** The id of a new file, which does not exist yet. */
    async create(poolId: string): Promise<string> {
      const fileId = newId()
      await records.put(prefix + fileId, { poolId })
      return fileId
    },
    /** Deletes it; one that became an image, or never existed, is not an error. */
    discard,
    /** Deletes the files that an earlier service left behind. */
    async discardAll(poolId: string): Promise<void> {
      for (const { id, value } of await records.list(prefix)) {
        if (value.poolId === poolId) await discard(poolId, id.slice(prefix.length))
      }
    },
  }
}
