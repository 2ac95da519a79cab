import { diskName } from '../../backups/catalog/disk-name.rules.ts'
import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { formatSize } from '../../core/lib/size.ts'
import { withFreeName } from '../../core/store/own.ts'
import { forEachDisk } from '../../core/tasks/for-each-disk.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { noSpace } from '../../storage/storage.rules.ts'
import { type Contents, exclusionNotes, volumeIn } from '../../vms/backup/contents.rules.ts'
import { volumeName } from '../../vms/vm.rules.ts'
import type { StandbyContext } from './standby.context.ts'
import type { HeldDisk, HeldSource, StoredStandby } from './standby.kind.ts'
import { standbyRef } from './standby.rules.ts'
import { allVolumeIds, volumeIdsOf } from './standby.store.ts'

/**
 * An update writes the changes into overlays, and one commit makes those the state of the standby. Only then are they
 * merged into the volumes, which needs no target and can be repeated (adr/0069).
 */

interface PlannedDisk extends HeldDisk {
  /** The position of the disk in the backup, from 1. */
  number: number
  poolId: string | undefined
  isNew: boolean
}

const fileOf = async ({ ports }: StandbyContext, volumeId: string) => {
  const { path, format } = await ports.storage.volumeForVm(volumeId)
  return { path, format }
}
const filesOf = ({ ports }: StandbyContext, volumeId: string) => ports.storage.layers.ownedBy([volumeId])

export const isOfVm = ({ vms }: StandbyContext, id: string): boolean =>
  [...vms.all()].some(
    ({ phase, config }) => phase !== 'creating' && config.disks.some(({ volumeId }) => volumeId === id),
  )

/** Whether a failover was interrupted after its VM had taken the disks. */
export async function isHandedOver(context: StandbyContext, standby: StoredStandby): Promise<boolean> {
  return volumeIdsOf((await context.standbys.get(standby)).held).some(id => isOfVm(context, id))
}

/** Completes an update that was committed, and removes the remains of any other. Needs no target. */
export async function finishUpdate(context: StandbyContext, standby: StoredStandby, task: TaskContext): Promise<void> {
  const { standbys, ports } = context
  const { layers } = ports.storage
  await context.vms.whenRecovered()
  if (await isHandedOver(context, standby)) {
    await standbys.forget(standby)
    throw new ApiError('illegal_state', `"${standby.name}" has already failed over, and is an ordinary VM now.`)
  }
  if (standby.config.replication) {
    await context.ports.replicas.settle(standby, task.signal)
    for (const volumeId of volumeIdsOf((await standbys.get(standby)).held)) await layers.connect(volumeId)
    return
  }
  const { held, isSettled, spareVolumeIds } = await standbys.change(standby)
  if (isSettled) return
  const unmerged = held?.disks.filter(({ overlay }) => overlay !== null) ?? []
  if (held !== null && unmerged.length > 0) {
    task.log('Merging the changes into the disks')
    await forEachDisk(unmerged, task, async ({ volumeId, overlay }, part) => {
      const file = await fileOf(context, volumeId)
      if (overlay !== null) await layers.merge(volumeId, { path: overlay, format: 'qcow2' }, file, part)
      // The disk may have grown.
      await layers.use(volumeId, file)
    })
    await standbys.change(standby, { held: { ...held, disks: held.disks.map(disk => ({ ...disk, overlay: null })) } })
  }
  for (const volumeId of volumeIdsOf(held)) {
    const { path } = await fileOf(context, volumeId)
    for (const file of await filesOf(context, volumeId)) if (file.path !== path) await layers.remove(volumeId, file)
  }
  for (const volumeId of spareVolumeIds) await ports.storage.deleteVolume(volumeId)
  await standbys.change(standby, { isSettled: true, spareVolumeIds: [] })
}

export async function deleteWithDisks(
  context: StandbyContext,
  standby: StoredStandby,
  task: TaskContext,
): Promise<void> {
  const { standbys } = context
  await context.vms.whenRecovered()
  if (!(await isHandedOver(context, standby))) {
    const { replication } = standby.config
    if (replication) await context.ports.replicas.discard(standby.id)
    // A VM whose disks a replica was about to take keeps them.
    const spareVolumeIds = allVolumeIds(await standbys.get(standby)).filter(id => !isOfVm(context, id))
    await standbys.change(standby, {
      held: null,
      isSettled: false,
      spareVolumeIds,
      ...(replication && { incoming: [] }),
    })
    await finishUpdate(context, standby, task)
  }
  await standbys.forget(standby)
}

/** A volume is kept unless its disk has shrunk or is mapped to another pool, or it is no longer as it was written. */
async function planDisks(context: StandbyContext, { config }: StoredStandby, contents: Contents, held: HeldDisk[]) {
  const { storage } = context.ports
  const plans = contents.config.disks.map(async ({ id }, at): Promise<PlannedDisk> => {
    const { sizeBytes } = volumeIn(contents, id)
    const poolId = config.diskMappings.find(each => each.id === id)?.poolId ?? config.poolId ?? storage.localPoolId()
    const before = held.find(each => each.id === id)
    const volume = before && storage.describeVolume(before.volumeId)
    const isKept =
      before !== undefined &&
      volume?.poolId === poolId &&
      volume.sizeBytes === before.sizeBytes &&
      before.sizeBytes <= sizeBytes &&
      (await filesOf(context, before.volumeId)).length > 0
    if (isKept && (await storage.layers.clonesOf(before.volumeId)).length > 0)
      throw new ApiError('in_use', 'The temporary VM of a test still uses the disks. Delete it first.')
    const volumeId = isKept ? before.volumeId : newId()
    return { id, number: at + 1, sizeBytes, poolId, volumeId, overlay: null, isNew: !isKept }
  })
  return await Promise.all(plans)
}

async function writeOverlay(context: StandbyContext, disk: PlannedDisk, socket: string, task: TaskContext) {
  const { vms, ports } = context
  const { layers } = ports.storage
  const { volumeId, sizeBytes } = disk
  const changes = { socket, name: diskName(disk.id), sizeBytes }
  const changedBytes = await vms.backups.measureChanges(changes, task.signal)
  const unallocatedBytes = Math.max(0, sizeBytes - ((await filesOf(context, volumeId))[0]?.allocatedBytes ?? 0))
  // The volume grows during the merge, while the overlay still exists.
  const neededBytes = changedBytes + Math.min(changedBytes, unallocatedBytes)
  const { spareBytes } = await layers.space(volumeId)
  if (neededBytes > spareBytes) throw noSpace(neededBytes, spareBytes)
  const base = await fileOf(context, volumeId)
  const overlay = await layers.nextFile(volumeId)
  await layers.add(volumeId, base, overlay)
  return { path: overlay.path, bytes: await vms.backups.writeChanges(changes, { base, overlay }, task) }
}

/**
 * Applies a backup, after `finishUpdate`. However it ends, the standby has either its former state or the new one.
 * `sinceId` is the backup that its disks equal now, if the target still has it.
 */
export async function update(
  context: StandbyContext,
  standby: StoredStandby,
  {
    backupId,
    time,
    sinceId,
    source,
  }: { backupId: string; time: string; sinceId: string | undefined; source: HeldSource | undefined },
  task: TaskContext,
): Promise<void> {
  const { standbys, ports } = context
  const { readContents, withExport, explainUnreadable } = context.vms.backups
  const { backupTargetId: targetId, bandwidthMiBps } = standby.config
  const { held: before } = await standbys.get(standby)
  const isSame = backupId === sinceId
  const contents = await readContents({ targetId, backupId }, task.signal)
  const plans = await planDisks(context, standby, contents, before?.disks ?? [])
  const written = plans.filter(({ isNew }) => isNew || !isSame)
  if (isSame && written.length === 0) return task.log('It has the newest backup already')
  task.log(`Applying the backup of ${time}`)
  for (const note of exclusionNotes(contents, 'the standby lacks it')) task.log(note)
  if (before !== null && sinceId === undefined)
    task.log('The backup that the standby equals is no longer on the target, so all data is copied')

  let writtenBytes = 0
  const write = async (disk: PlannedDisk, socket: string, part: TaskContext) => {
    const { id, volumeId, number, sizeBytes, poolId } = disk
    task.log(disk.isNew ? `Copying disk ${number}` : `Writing the changes of disk ${number}`)
    if (disk.isNew) {
      const nbdUri = `nbd+unix:///${diskName(id)}?socket=${socket}`
      const { provisioning } = volumeIn(contents, id)
      const volume = {
        id: volumeId,
        sizeBytes,
        poolId,
        provisioning,
        imageId: null,
        nbdUri,
        owner: standbyRef(standby),
      }
      await withFreeName(volumeName(standby.name, number), volumeId, name =>
        ports.storage.createVolume({ ...volume, name }, part),
      )
      const [file] = await filesOf(context, volumeId)
      writtenBytes += file?.allocatedBytes ?? 0
    } else {
      const overlay = await writeOverlay(context, disk, socket, part)
      disk.overlay = overlay.path
      writtenBytes += overlay.bytes
    }
  }

  const newVolumeIds = plans.flatMap(disk => (disk.isNew ? [disk.volumeId] : []))
  await standbys.change(standby, { isSettled: false, spareVolumeIds: newVolumeIds })
  try {
    const backup = { targetId, backupId, sinceId, bytesPerSecond: (bandwidthMiBps ?? 0) * 1024 ** 2 }
    await withExport(standby.id, backup, task, socket =>
      forEachDisk(written, task, (disk, part) => write(disk, socket, part).catch(explainUnreadable(disk.number, task))),
    )
    task.signal.throwIfAborted()
    const networkIds = new Set(contents.config.nics.map(({ networkId }) => networkId))
    const held = {
      backupTime: time,
      contents: JSON.stringify(contents),
      networks: [...networkIds].map(id => ({ id, name: contents.networks[id] ?? id })),
      disks: plans.map(({ id, volumeId, sizeBytes, overlay }) => ({ id, volumeId, sizeBytes, overlay })),
      writtenBytes,
      source,
      excludedDisks: contents.excludedDisks?.map(({ name }) => name),
    }
    const spareVolumeIds = volumeIdsOf(before).filter(id => !volumeIdsOf(held).includes(id))
    await standbys.change(standby, { held, spareVolumeIds })
  } catch (error) {
    // The next task repeats it.
    await finishUpdate(context, standby, task).catch(() => {})
    throw error
  }
  task.log(`Wrote ${formatSize(writtenBytes)}`)
  await finishUpdate(context, standby, task)
}
