import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { newId } from '../../core/lib/id.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { kindPrefix } from '../../core/store/keys.ts'
import type { StorageContext } from '../storage.context.ts'

const Scratch = z.strictObject({ poolId: Id })

/**
 * Temporary files next to the uploads: converted disks, exports. Each is recorded before it exists, so the next start
 * removes exactly the leftover ones. The records stay with the host when it joins or leaves a cluster.
 */
export function scratchFiles({ core, pools }: Pick<StorageContext, 'core' | 'pools'>) {
  const prefix = `${kindPrefix('settings')}scratch-${core.hostId}-`

  const discard = async (poolId: string, fileId: string) => {
    await pools.filesOf(poolId).deleteUpload(fileId)
    await core.hostStore.commit([{ op: 'delete', key: `${prefix}${fileId}` }])
  }

  return {
    /** The id of a new file, which does not exist yet. */
    async create(poolId: string): Promise<string> {
      const fileId = newId()
      await core.hostStore.commit([{ op: 'put', key: `${prefix}${fileId}`, value: Scratch.parse({ poolId }) }])
      return fileId
    },
    /** Deletes it; one that became an image, or never existed, is not an error. */
    discard,
    /** Deletes the files that an earlier service left behind. */
    async discardAll(poolId: string): Promise<void> {
      for (const { key, value } of (await core.hostStore.list(prefix)).entries) {
        if (parseStored(Scratch, value).poolId === poolId) await discard(poolId, key.slice(prefix.length))
      }
    },
  }
}
export type ScratchFiles = ReturnType<typeof scratchFiles>
