import { readKind } from '../../../core/kinds/kind-reader.ts'
import type { ByteRange } from '../../../core/lib/block-map.ts'
import { newId } from '../../../core/lib/id.ts'
import { formatSize } from '../../../core/lib/size.ts'
import type { Intent } from '../../../core/loss/check-loss.ts'
import { withFreeName } from '../../../core/store/own.ts'
import { forEachDisk } from '../../../core/tasks/for-each-disk.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import { copyOfVolume, inPool, plainText } from '../../../protection/intent.rules.ts'
import { poolKind } from '../../../storage/storage.kind.ts'
import type { Provisioning } from '../../../storage/volumes/provisioning.schema.ts'
import { onVolume } from '../../devices/attached.rules.ts'
import type { VmDisk } from '../../devices/device-config.schema.ts'
import { type Caller, mayUsePool } from '../../restrictions/restrictions.ts'
import { volumeName } from '../../vm.rules.ts'
import type { StoredVm } from '../../vm.store.ts'
import type { BackupContext } from '../backup.context.ts'
import { type Contents, type Manifest, volumeIn } from '../contents.rules.ts'
import { diskName } from '../disk-name.rules.ts'
import type { VmRestore } from '../restore.schema.ts'
import { type Exported, explainUnreadable, problemsOfExport, withExport } from './exports.ts'
import { chosenDisks, passes } from './settings.ts'

const MAX_LOGGED_RANGES = 50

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
  { core, checks, records, tools }: BackupContext,
  manifest: Manifest,
  wanted: VmRestore,
  by: Caller,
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
    const isShared = await mayUsePool(core.store, records.find(wanted.replaceVmId ?? '') ?? manifest, former.poolId, by)
    const poolId = wanted.poolId ?? (fits && isShared ? former.poolId : undefined)
    return {
      disk: onVolume(disk, newId(), core.level.current()),
      number: manifest.config.disks.indexOf(disk) + 1,
      sizeBytes: stored.sizeBytes,
      poolId,
      provisioning: !wanted.instant && (await storesFiles(poolId)) ? former.provisioning : 'thin',
    }
  })
  return await Promise.all(plans)
}

/** A restored disk is a copy of the one that its VM has today. Without that, it is compared with the pool in the backup. */
export async function intentOfDisks(
  { core, records, tools }: BackupContext,
  manifest: Manifest,
  plans: readonly PlannedDisk[],
): Promise<Required<Pick<Intent, 'changes' | 'losses'>>> {
  const isEncrypted = async (poolId: string) =>
    (await readKind(core.store, poolKind).get(poolId))?.config.source?.encrypted === true
  const changes = []
  let isExposed = false
  for (const { disk, number, poolId = tools.storage.localPoolId() } of plans) {
    const today = records.find(manifest.id)?.config.disks.find(({ id }) => id === disk.id)
    changes.push(inPool(disk.volumeId, poolId, volumeName(manifest.name, number)))
    if (today) changes.push(copyOfVolume(today.volumeId, poolId))
    else isExposed ||= (await isEncrypted(volumeIn(manifest, disk.id).poolId)) && !(await isEncrypted(poolId))
  }
  return { changes, losses: isExposed ? [plainText({ kind: 'vms', id: manifest.id, name: manifest.name })] : [] }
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

/** Puts disks on overlays of their volumes, which belong to a temporary VM and are deleted with it. */
export async function onOverlays(
  { tools }: BackupContext,
  vm: StoredVm,
  disks: readonly VmDisk[],
  task: TaskContext,
): Promise<VmDisk[]> {
  const owner = { kind: 'vms', id: vm.id, name: vm.name }
  const linked: VmDisk[] = []
  for (const { volumeId, ...disk } of disks) {
    const { path, format } = await tools.storage.volumeForVm(volumeId)
    const { id } = await withFreeName(volumeName(vm.name, linked.length + 1), vm.id, name =>
      tools.storage.layers.clone({ volumeId, file: { path, format } }, { name, owner, linked: true }, task),
    )
    linked.push({ ...disk, volumeId: id })
  }
  return linked
}

function describeHoles(number: number, holes: readonly ByteRange[]): string {
  const ranges = holes.slice(0, MAX_LOGGED_RANGES).map(({ offset, length }) => `${offset}-${offset + length - 1}`)
  if (holes.length > ranges.length) ranges.push(`and ${holes.length - ranges.length} more`)
  const size = formatSize(holes.reduce((sum, { length }) => sum + length, 0))
  return `Disk ${number} is incomplete: ${size} could not be read. These bytes are zeros now: ${ranges.join(', ')}`
}

/** Creates the volumes with the content of a backup, and logs what a damaged one lacks. */
export async function restoreVolumes(
  context: BackupContext,
  vm: StoredVm,
  disks: readonly PlannedDisk[],
  { backup, contents }: { backup: Exported; contents: Contents },
  task: TaskContext,
): Promise<void> {
  for (const line of contents.losses ?? []) task.log(line)
  await withExport(context, vm.id, backup, task, async socket => {
    await createVolumes(context, vm, disks, socket, task)
    if (!backup.salvage) return
    const { holes } = await problemsOfExport(context, vm.id, backup)
    for (const { disk, number } of disks) {
      const lost = holes[diskName(disk.id)]
      task.log(lost === undefined ? `Disk ${number} is complete` : describeHoles(number, lost))
    }
  })
}
