import { join } from 'node:path'
import * as files from '../../system/files/files.ts'

/** The keys that unlock pools automatically, by the ids of the pools. */
export interface HostKeys {
  read(poolId: string): Promise<string | undefined>
  write(poolId: string, key: string): Promise<void>
  remove(poolId: string): Promise<void>
}

/** Files of this host. They are not in the store, of which every host of a cluster has a copy. */
export const hostKeysIn = (directory: string): HostKeys => ({
  read: poolId => files.readText(join(directory, poolId)),
  async write(poolId, key) {
    await files.makeDirectory(directory, 0o700)
    await files.replaceFile(join(directory, poolId), key, 0o600)
  },
  remove: poolId => files.remove(join(directory, poolId)),
})
