import type { SnapshotContext, Work } from './snapshot.context.ts'

/**
 * Frees the space that the snapshots of a VM have allocated and do not use. The caller has locked the VM. It covers all
 * snapshots, so the next call makes up for a failure or a crash.
 */
export async function shrinkSnapshots(
  { vms, snapshots, storage }: SnapshotContext,
  vmId: string,
  task: Pick<Work, 'log'>,
): Promise<void> {
  // A merge that is unfinished, or that belongs to another VM, may write to any file of its volumes.
  const unsettled = [...snapshots.all()].filter(({ phase, config }) => config.vmId !== vmId || phase !== 'ready')
  const skipped = new Set(unsettled.flatMap(({ config }) => config.disks.map(disk => disk.volumeId)))
  const attached = new Set(vms.records.find(vmId)?.config.disks.map(disk => disk.volumeId))
  for (const { volumeId, file } of snapshots.ofVm(vmId).flatMap(({ config }) => config.disks)) {
    if (skipped.has(volumeId) || !attached.has(volumeId)) continue
    try {
      await storage.layers.shrink(volumeId, file)
    } catch (error) {
      vms.core.log.warn({ err: error, file: file.path }, 'a snapshot keeps its full size')
      task.log('Unused space could not be freed. This is retried when a snapshot is next taken or deleted')
      skipped.add(volumeId)
    }
  }
}
