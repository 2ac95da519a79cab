import { attribute, type El, el, find, put } from '../../core/lib/xml.ts'
import { busIn } from './controllers.ts'
import { type Disk, ownMetadata } from './spec.ts'

type Attributes = Readonly<Record<string, string>>

/**
 * Thin provisioning: blocks that the guest has not written, or has discarded, take no space. Zeros are detected,
 * because a live copy of a disk without a file system would otherwise allocate them all.
 */
const THIN = { discard: 'unmap', detect_zeroes: 'unmap' }
/** Thick provisioning: keeps all of its space, even when the guest discards blocks. */
export const THICK = { discard: 'ignore', detect_zeroes: 'off' }

/** Attributes of a disk's driver in libvirt. */
export const spaceOf = ({ isThick }: Pick<Disk, 'isThick'>): Attributes => (isThick ? THICK : THIN)

/** The same for a disk that is already defined: settings that other tools chose for a thin one are kept. */
export function spaceIn(current: Attributes, disk: Pick<Disk, 'isThick'>): Attributes {
  if (disk.isThick) return THICK
  const wasThick = current.discard === THICK.discard && current.detect_zeroes === THICK.detect_zeroes
  if (wasThick) return THIN
  return current.discard === THIN.discard ? { ...THIN, ...current } : {}
}

/** Whether a disk is in qcow2 format on a block device. */
export const isQcow2OnDevice = (disk: El): boolean =>
  attribute(disk, 'type') === 'block' && attribute(find(disk, 'driver'), 'type') === 'qcow2'

/**
 * Makes qcow2 on a block device keep the clusters that its guest discards, while their space still goes back to the
 * pool. Otherwise it fragments, and grows past the end of the device. Only for running VMs: libvirt rejects the setting
 * with raw disks, and an earlier version would leave it in the definition when a merge makes the disk raw.
 */
export function keepingClusters(disk: El): El {
  const driver = find(disk, 'driver')
  if (driver !== undefined && isQcow2OnDevice(disk)) driver.attributes.discard_no_unref = 'on'
  return disk
}

/** With QEMU's 512 bytes, TRIM fails in Windows 11 or takes hours (issues 1574 and 666 of virtio-win). A cluster of qcow2. */
const WINDOWS_DISCARD_BYTES = 65_536

/** Only for running VMs, because the guest sees it. */
export function setDiscardGranularity(root: El, disk: El): void {
  const isVirtio = ['virtio', 'scsi'].includes(busIn(root, disk))
  if (attribute(ownMetadata(root), 'guest') === 'windows' && isVirtio && find(disk, 'blockio') === undefined)
    put(disk, el('blockio', { discard_granularity: WINDOWS_DISCARD_BYTES }))
}
