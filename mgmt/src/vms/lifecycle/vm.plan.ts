import type { z } from 'zod'
import type { Requestor } from '../../core/api/ports.ts'
import type { DiskLimits } from '../../model/hardware/hardware.schema.ts'
import type { DiskRemoval, NewDisk } from '../../model/vms/device-config.schema.ts'
import type { Provisioning } from '../../model/vms/provisioning.schema.ts'
import type { DiskBus, VmClone, VmConfig, VmCreate } from '../../model/vms/vm.schema.ts'
import type { ArchivedFile } from '../../storage/archive/archive.port.ts'
import type { DiskFile } from '../../storage/storage.port.ts'
import { ownDisks } from '../devices/attached.rules.ts'
import { busOf } from '../devices/devices.rules.ts'
import { volumeName } from '../vm.rules.ts'

type Removal = z.infer<typeof DiskRemoval>

/** The settings of the disk that a step adds. */
interface DiskSettings {
  diskId: string
  diskName?: string | undefined
  bus: z.infer<typeof DiskBus>
  limits?: DiskLimits | undefined
  serial?: string | undefined
}

/** A single step for a VM. `vm.steps.ts` implements each, and its undo. */
export type Step =
  | (DiskSettings & {
      kind: 'createVolume'
      name: string
      sizeBytes: number
      imageId: string | null
      /** A disk in an uploaded archive to copy, in its own size. */
      content?: ArchivedFile | undefined
      poolId: string | undefined
      provisioning?: Provisioning | undefined
      temporary?: true
    })
  | (DiskSettings & {
      kind: 'cloneVolume'
      name: string
      source: { volumeId: string; file: DiskFile }
      linked: boolean
      poolId?: string | undefined
    })
  | (DiskSettings & { kind: 'attachVolume'; volumeId: string })
  | { kind: 'plugDisk'; diskId: string; ifTakenBack: Removal }
  | { kind: 'markRemoval'; diskId: string; removal: Removal }
  | { kind: 'unplugDisk'; diskId: string }
  | { kind: 'finishRemovals' }
  | { kind: 'define' }
  | { kind: 'copyVariables'; snapshotId: string }
  | { kind: 'setReady' }
  | { kind: 'start' }
  | { kind: 'markDeleting'; keptIds: string[]; binnedBy?: Requestor }
  | { kind: 'undefine' }
  | { kind: 'deleteSnapshots' }
  | { kind: 'deleteVolumes'; volumeIds: string[] }
  | { kind: 'deleteOwnedVolumes' }
  | { kind: 'deleteRecord' }

const GIB = 1024 ** 3

export type DiskStep = Extract<Step, { kind: 'createVolume' | 'attachVolume' }>

/** The step that adds a requested disk. `name` is for its volume, if that is new. */
export function planDisk(disk: NewDisk, name: string, diskId: string): DiskStep {
  const { volumeId, sizeGiB, poolId, provisioning, bus, limits } = disk
  const settings = { diskId, diskName: disk.name, bus, limits }
  if (volumeId !== undefined) return { kind: 'attachVolume', volumeId, ...settings }
  if (sizeGiB === undefined) throw new TypeError('a new disk has neither a volume nor a size')
  const imageId = disk.sourceImageId ?? disk.imageId ?? null
  return { kind: 'createVolume', name, sizeBytes: sizeGiB * GIB, imageId, poolId, provisioning, ...settings }
}

/**
 * Creating: the record exists already, in the phase `creating`. Volumes come first, because they are the most likely to
 * fail. When the start fails, the VM is kept: the user wants to know the reason, not to begin again.
 */
export function planCreate(vmName: string, wanted: Pick<VmCreate, 'disks' | 'start'>, newId: () => string): Step[] {
  const volumes = wanted.disks.map((disk, index) => planDisk(disk, volumeName(vmName, index + 1), newId()))
  return [...volumes, { kind: 'define' }, { kind: 'setReady' }, ...(wanted.start ? [{ kind: 'start' } as const] : [])]
}

/**
 * A copy of a VM. `files` are the ones that contain its disks, by volume. With UEFI firmware, many systems can only be
 * booted through the boot entries that their setup created.
 */
export function planClone(
  vmName: string,
  original: Pick<VmConfig, 'disks' | 'firmware'>,
  files: ReadonlyMap<string, DiskFile>,
  wanted: Pick<VmClone, 'linked' | 'start' | 'poolId'> & { snapshotId: string },
  newId: () => string,
): Step[] {
  const volumes = original.disks.flatMap((disk, index): Step[] => {
    const [{ volumeId, limits }, bus] = [disk, busOf(disk)]
    const file = files.get(volumeId)
    const name = volumeName(vmName, index + 1)
    if (file === undefined) return []
    const { linked, poolId } = wanted
    const settings = { diskId: newId(), diskName: disk.name, bus, limits }
    return [{ kind: 'cloneVolume', name, source: { volumeId, file }, linked, poolId, ...settings }]
  })
  const { snapshotId, start } = wanted
  return [
    ...volumes,
    { kind: 'define' },
    ...(original.firmware === 'uefi' ? [{ kind: 'copyVariables', snapshotId } as const] : []),
    { kind: 'setReady' },
    ...(start ? [{ kind: 'start' } as const] : []),
  ]
}

/**
 * Deleting: the mark comes first, so that an interrupted deletion is completed at the next start and never half undone.
 * The same commit removes kept volumes from the config. One that was only attached is always kept. With `binnedBy`, it
 * also moves the VM into the recycle bin, so that the later steps find neither snapshots nor volumes.
 */
export function planDelete(config: VmConfig, deleteVolumes: boolean, binnedBy?: Requestor): Step[] {
  const deleted = deleteVolumes ? ownDisks(config.disks) : []
  const keptIds = config.disks.filter(disk => !deleted.includes(disk)).map(disk => disk.volumeId)
  return [
    { kind: 'finishRemovals' },
    { kind: 'markDeleting', keptIds, ...(binnedBy && { binnedBy }) },
    ...planFinishDelete({ disks: deleted }),
  ]
}

/** The rest of a deletion that was marked; all steps are idempotent. */
export function planFinishDelete(config: Pick<VmConfig, 'disks'>): Step[] {
  const disks = ownDisks(config.disks).filter(disk => disk.removal !== 'keep-volume')
  const volumeIds = disks.map(disk => disk.volumeId)
  return [
    { kind: 'undefine' },
    { kind: 'deleteSnapshots' },
    { kind: 'deleteVolumes', volumeIds },
    { kind: 'deleteRecord' },
  ]
}

/**
 * Cleans up after an interrupted creation: everything is deleted, also volumes that were created but not recorded yet.
 */
export function planUndoCreate(): Step[] {
  return [{ kind: 'undefine' }, { kind: 'deleteOwnedVolumes' }, { kind: 'deleteRecord' }]
}

/** Adds a new or an existing disk, to the running guest too. */
export function planAddDisk(disk: DiskStep, isOn: boolean): Step[] {
  const ifTakenBack = disk.kind === 'createVolume' ? 'delete-volume' : 'keep-volume'
  const plug: Step[] = isOn ? [{ kind: 'plugDisk', diskId: disk.diskId, ifTakenBack }] : []
  return [disk, ...plug, { kind: 'define' }]
}

/**
 * The mark comes first: a guest may release a disk long after it was asked, even when this service was restarted in
 * between. The mark says what to do then.
 */
export function planRemoveDisk({ id: diskId }: { id: string }, isOn: boolean, deleteVolume: boolean): Step[] {
  const unplug: Step[] = isOn ? [{ kind: 'unplugDisk', diskId }] : []
  const removal = deleteVolume ? 'delete-volume' : 'keep-volume'
  return [{ kind: 'markRemoval', diskId, removal }, ...unplug, { kind: 'define' }, { kind: 'finishRemovals' }]
}

/** Description of a step in a task's log. */
export function describeStep(step: Step): string {
  switch (step.kind) {
    case 'createVolume':
      return `Creating volume ${step.name}`
    case 'cloneVolume':
      return `${step.linked ? 'Linking' : 'Copying'} volume ${step.name}`
    case 'attachVolume':
      return 'Adding the volume'
    case 'plugDisk':
      return 'Plugging the disk into the running guest'
    case 'unplugDisk':
      return 'Asking the guest to release the disk'
    case 'markRemoval':
      return 'Removing the disk'
    case 'finishRemovals':
      return 'Freeing the volumes of removed disks'
    case 'define':
      return 'Defining the VM'
    case 'copyVariables':
      return 'Copying the settings of the UEFI firmware'
    case 'setReady':
      return 'VM created'
    case 'start':
      return 'Starting it'
    case 'markDeleting':
      return 'Deleting it'
    case 'undefine':
      return 'Removing its definition'
    case 'deleteSnapshots':
      return 'Deleting snapshots'
    case 'deleteVolumes':
    case 'deleteOwnedVolumes':
      return 'Deleting volumes'
    case 'deleteRecord':
      return 'VM deleted'
  }
}
