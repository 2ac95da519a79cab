import { ApiError } from '../../../core/api/errors.ts'
import { newId } from '../../../core/lib/id.ts'
import { withFreeName } from '../../../core/store/own.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import type { Provisioning } from '../../../storage/volumes/provisioning.schema.ts'
import type { VmDisk } from '../../devices/device-config.schema.ts'
import { volumeName } from '../../lifecycle/vm.plan.ts'
import type { StoredVm } from '../../vm.store.ts'
import { type BackupContext, diskName, messageOf } from '../backup.context.ts'
import { type Manifest, volumeIn } from '../contents.ts'
import type { VmRestore } from '../restore.schema.ts'
import { chosenDisks, passes } from './settings.ts'

/** A disk to restore, with the id that its new volume will have. */
export interface PlannedDisk {
  disk: VmDisk
  /** Its position in the backup, from 1. */
  number: number
  sizeBytes: number
  /** Undefined for local storage. */
  poolId: string | undefined
  provisioning: Provisioning | undefined
}

/** `current` are the disks of the VM that is replaced, which may have been moved since the backup. */
export async function planDisks(
  { checks, tools }: BackupContext,
  manifest: Manifest,
  wanted: VmRestore,
  current: readonly VmDisk[] = [],
): Promise<PlannedDisk[]> {
  await checks.pool(wanted.poolId)
  const plans = chosenDisks(manifest, wanted.diskIds).map(async (disk): Promise<PlannedDisk> => {
    const stored = volumeIn(manifest, disk.id)
    const replaced = current.find(({ id }) => id === disk.id)
    const former = (replaced && tools.storage.describeVolume(replaced.volumeId)) ?? stored
    // Only pools that store files have thick volumes, and only those can hold an overlay of a backup.
    const storesFiles = (id: string | undefined) => passes(() => checks.pool(id, 'thick'))
    const fits = wanted.instant ? await storesFiles(former.poolId) : await passes(() => checks.pool(former.poolId))
    const poolId = wanted.poolId ?? (fits ? former.poolId : undefined)
    return {
      disk: { ...disk, volumeId: newId() },
      number: manifest.config.disks.indexOf(disk) + 1,
      sizeBytes: stored.sizeBytes,
      poolId,
      provisioning: !wanted.instant && (await storesFiles(poolId)) ? former.provisioning : 'thin',
    }
  })
  return await Promise.all(plans)
}

/** Runs `copy` for each disk, with one progress in bytes for all. */
export async function forEachDisk<D extends { sizeBytes: number }>(
  disks: readonly D[],
  task: TaskContext,
  copy: (disk: D, task: TaskContext) => Promise<unknown>,
): Promise<void> {
  const totalBytes = disks.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  let doneBytes = 0
  for (const disk of disks) {
    task.signal.throwIfAborted()
    const progress = (done: number, total: number) =>
      task.progress(doneBytes + Math.round((disk.sizeBytes * done) / Math.max(1, total)), totalBytes, 'bytes')
    await copy(disk, { ...task, progress })
    doneBytes += disk.sizeBytes
  }
}

/** qemu-img learns no more from an NBD server than that a read has failed. */
export const explainUnreadable = (number: number, task: TaskContext) => (cause: unknown) => {
  if (task.signal.aborted || !/error while reading/.test(messageOf(cause))) throw cause
  const message = `Disk ${number} of the backup cannot be read. Check that the target responds, then verify it.`
  throw new ApiError('verification_failed', message, { cause })
}

/** Creates the volumes with the content of the exports at `socket`; empty ones without it. */
export async function createVolumes(
  { tools }: BackupContext,
  vm: StoredVm,
  disks: readonly PlannedDisk[],
  socket: string | undefined,
  task: TaskContext,
): Promise<void> {
  const owner = { kind: 'vms', id: vm.id, name: vm.name } as const
  await forEachDisk(disks, task, async ({ disk, number, ...volume }, part) => {
    const nbdUri = socket && `nbd+unix:///${diskName(disk.id)}?socket=${socket}`
    if (nbdUri) task.log(`Restoring disk ${number}`)
    await withFreeName(volumeName(vm.name, number), disk.volumeId, name =>
      tools.storage.createVolume({ ...volume, id: disk.volumeId, name, owner, imageId: null, nbdUri }, part),
    ).catch(explainUnreadable(number, task))
  })
}
