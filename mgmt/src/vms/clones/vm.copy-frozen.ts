import { notFound } from '../../core/api/errors.ts'
import type { SnapshotService } from '../snapshots/snapshot.service.ts'
import type { VmContext } from '../vm.context.ts'
import type { UsagePort } from '../vm.port.ts'

/**
 * Copies a volume while its VM writes to it: from a snapshot, which exists as long as the copy takes. The next start of
 * the service deletes one that was left by a crash.
 */
export function frozenCopier(
  { records }: Pick<VmContext, 'records'>,
  snapshots: Pick<SnapshotService, 'takeForClones' | 'stateOf' | 'deleteForClones'>,
): Pick<UsagePort, 'copyFrozen'> {
  return {
    async copyFrozen(volumeId, copy, task) {
      const vm = [...records.complete()].find(({ config }) => config.disks.some(disk => disk.volumeId === volumeId))
      if (vm === undefined) throw notFound('virtual machine', `with the volume ${volumeId}`)
      const snapshotId = await snapshots.takeForClones(vm, 'For a copy of a volume', task)
      try {
        const disk = snapshots.stateOf(vm.id, snapshotId).disks.find(each => each.volumeId === volumeId)
        if (disk === undefined) throw notFound('volume', volumeId)
        await copy(disk.file)
      } finally {
        await snapshots.deleteForClones(snapshotId, { ...task, progress: () => {} })
      }
    },
  }
}
