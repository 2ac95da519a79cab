import type { VmDisk } from '../../model/vms/device-config.schema.ts'

/** Whether a volume belongs to its VM, or was only attached to it. Pure. */

type Disk = Pick<VmDisk, 'id' | 'volumeId' | 'attached'>

/** From this feature level on, a disk records that its volume was attached. */
export const ATTACHED_LEVEL = 5

const isOrderedByTime = (id: string) => id[14] === '7'

/**
 * A disk gets its id before a volume is created for it, which classifies the disks without a mark. In doubt, the volume
 * counts as attached, and so outlives its VM.
 */
export const wasAttached = ({ id, volumeId, attached }: Disk): boolean =>
  attached === true || !(isOrderedByTime(id) && isOrderedByTime(volumeId) && id < volumeId)

/** The disks whose volumes are deleted with their VM. */
export const ownDisks = <D extends Disk>(disks: readonly D[]): D[] => disks.filter(disk => !wasAttached(disk))

/** A disk whose data comes back in another volume, whose id says nothing about the origin. */
export const onVolume = <D extends Disk>(disk: D, volumeId: string, level: number): D => ({
  ...disk,
  volumeId,
  ...(level >= ATTACHED_LEVEL && wasAttached(disk) && { attached: true }),
})
