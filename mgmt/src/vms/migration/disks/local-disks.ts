import type { StoragePort } from '../../../storage/storage.port.ts'
import type { StoredSnapshot } from '../../snapshots/snapshot.store.ts'
import type { StoredVm } from '../../vm.store.ts'
import { snapshotFilesOf } from '../migration.rules.ts'

/** What the plan of a migration has to know about the local volumes that it copies. */
export const describeCopies = (vm: StoredVm, snapshots: readonly StoredSnapshot[], volumeIds: readonly string[]) => ({
  volumeIds,
  hasSnapshots: volumeIds.some(id => snapshotFilesOf(snapshots, id).length > 0),
  detachedIds: volumeIds.filter(id => vm.config.disks.every(disk => disk.volumeId !== id)),
})

/** Why the snapshots in these local volumes cannot leave their pool. */
export async function whySnapshotsStay(
  { layers }: Pick<StoragePort, 'layers'>,
  snapshots: readonly StoredSnapshot[],
  volumeIds: readonly string[],
): Promise<string | undefined> {
  for (const id of volumeIds)
    if (snapshotFilesOf(snapshots, id).length > 0 && (await layers.clonesOf(id)).length > 0)
      return 'linked clones depend on its disks, which are on local storage.'
  return undefined
}
