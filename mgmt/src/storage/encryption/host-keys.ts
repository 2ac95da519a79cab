import { join } from 'node:path'
import * as files from '../../system/files/files.ts'

/** The keys that unlock pools automatically, by the ids of the pools. */
export interface HostKeys {
  read(poolId: string): Promise<string | undefined>
  write(poolId: string, key: string): Promise<void>
  remove(poolId: string): Promise<void>
}

/** Stored in local files, not in the store, which is replicated to every host of a cluster. */
export const hostKeysIn = (directory: string): HostKeys => ({
  read: poolId => files.readText(join(directory, poolId)),
  async write(poolId, key) {
    await files.makeDirectory(directory, 0o700)
    await files.replaceFile(join(directory, poolId), key, 0o600)
  },
  remove: poolId => files.remove(join(directory, poolId)),
})
