import { diskName } from '../../../backups/catalog/disk-name.rules.ts'
import type { VmRestore } from '../../../backups/catalog/restore.schema.ts'
import { ApiError } from '../../../core/api/errors.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openKind } from '../../../core/kinds/kind-store.ts'
import type { ByteRange } from '../../../core/lib/block-map.ts'
import { newId } from '../../../core/lib/id.ts'
import { formatSize } from '../../../core/lib/size.ts'
import { withFreeName } from '../../../core/store/own.ts'
import { forEachDisk } from '../../../core/tasks/for-each-disk.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import type { VmDisk } from '../../../model/vms/device-config.schema.ts'
import type { Provisioning } from '../../../model/vms/provisioning.schema.ts'
import { poolKind, volumeKind } from '../../../storage/storage.kind.ts'
import { onVolume } from '../../devices/attached.rules.ts'
import { type Caller, mayUsePool } from '../../restrictions/restrictions.ts'
import { volumeName } from '../../vm.rules.ts'
import type { StoredVm } from '../../vm.store.ts'
import type { BackupContext } from '../backup.context.ts'
import { type Contents, type Manifest, type SavedVolume, savedPoolOf, volumeIn } from '../contents.rules.ts'
import { type Exported, explainUnreadable, problemsOfExport, withExport } from './exports.ts'
import { choosePool, type FormerPool, type PoolChoice } from './pools.rules.ts'
import { chosenDisks, passes } from './settings.ts'

const MAX_LOGGED_RANGES = 50

/** A disk to restore, with the id that its new volume will have. */
export interface PlannedDisk extends PoolChoice {
  disk: VmDisk
  /** Its position in the backup, from 1. */
  number: number
  sizeBytes: number
  /** Of the volume; when undefined, it is named after the VM. */
  name: string | undefined
  provisioning: Provisioning
  /** The request has named the pool. */
  isChosen: boolean
  /** Today's volume of the disk, or else the one in the backup. */
  former: Omit<SavedVolume, 'pool' | 'poolId'> & { id: string | undefined; pool: FormerPool }
}

const invalid = (message: string, field: string) => new ApiError('invalid_request', message, { details: { field } })

/** `current` are the disks that the VM has today, which may have been moved or renamed since the backup. */
export async function planDisks(
  { core, checks, records }: BackupContext,
  manifest: Manifest,
  wanted: VmRestore,
  by: Caller,
  current: readonly VmDisk[] = [],
): Promise<PlannedDisk[]> {
  const { diskPools = [] } = wanted
  for (const { id } of diskPools) volumeIn(manifest, id)
  if (new Set(diskPools.map(({ id }) => id)).size < diskPools.length)
    throw invalid('A disk is listed twice.', 'diskPools')
  for (const { poolId } of [wanted, ...diskPools]) await checks.pool(poolId)
  const owner = records.find(wanted.replaceVmId ?? '') ?? manifest
  const all = await readKind(core.store, poolKind).list()
  // Only pools that store files have thick volumes, and only those can hold an overlay of a backup.
  const storesFiles = (id: string | undefined) => passes(() => checks.pool(id, 'thick'))
  const here = all.filter(pool => pool.phase === 'ready' && (pool.config.shared || core.owns(pool)))
  const pools = await Promise.all(
    here.map(async pool => ({
      id: pool.id,
      ...savedPoolOf(pool),
      isOnline: await passes(() => checks.pool(pool.id)),
      isSuitable:
        !pool.config.maintenance &&
        (await mayUsePool(core.store, owner, pool.id, by)) &&
        (!wanted.instant || (await storesFiles(pool.id))),
    })),
  )
  const plans = chosenDisks(manifest, wanted.diskIds).map(async (disk): Promise<PlannedDisk> => {
    const stored = volumeIn(manifest, disk.id)
    const today = current.find(({ id }) => id === disk.id)
    const record = today && (await readKind(core.store, volumeKind).get(today.volumeId))
    const {
      poolId,
      pool: saved,
      ...volume
    }: SavedVolume = record
      ? { ...record.config, name: record.name, provisioning: record.config.provisioning ?? 'thin' }
      : stored
    const known = all.find(({ id }) => id === poolId)
    const former = { ...volume, id: record?.id, pool: { id: poolId, ...(known ? savedPoolOf(known) : saved) } }
    const chosenId = diskPools.find(({ id }) => id === disk.id)?.poolId ?? wanted.poolId
    const choice = chosenId ? { pool: pools.find(({ id }) => id === chosenId) } : choosePool(former.pool, pools)
    return {
      ...choice,
      disk: onVolume(disk, newId(), core.level.current()),
      number: manifest.config.disks.indexOf(disk) + 1,
      sizeBytes: stored.sizeBytes,
      name: former.name,
      provisioning: !wanted.instant && (await storesFiles(choice.pool?.id)) ? former.provisioning : 'thin',
      isChosen: chosenId !== undefined,
      former,
    }
  })
  return await Promise.all(plans)
}

/** Creates the volumes with the content of the exports at `socket`; empty ones without it. */
export async function createVolumes(
  { core, tools }: BackupContext,
  vm: StoredVm,
  disks: readonly PlannedDisk[],
  socket: string | undefined,
  task: TaskContext,
): Promise<void> {
  const owner = { kind: 'vms', id: vm.id, name: vm.name } as const
  await forEachDisk(disks, task, async (planned, part) => {
    const { disk, number, sizeBytes, provisioning, pool, former } = planned
    const nbdUri = socket && `nbd+unix:///${diskName(disk.id)}?socket=${socket}`
    if (nbdUri) task.log(`Restoring disk ${number}`)
    const volume = { id: disk.volumeId, sizeBytes, provisioning, poolId: pool?.id, owner, imageId: null, nbdUri }
    await withFreeName(planned.name ?? volumeName(vm.name, number), disk.volumeId, name =>
      tools.storage.createVolume({ ...volume, name }, part),
    ).catch(explainUnreadable(number, task))
    // Terraform replaces a disk whose image has changed.
    const { description = '', sourceImageId } = former
    if (description === '' && sourceImageId === undefined) return
    await openKind(core, volumeKind).update(disk.volumeId, ({ config }) => ({
      config: { ...config, description, ...(sourceImageId && { sourceImageId }) },
    }))
    core.events.resource('volumes', disk.volumeId, 'updated')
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
