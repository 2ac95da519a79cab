/** Identifies a disk; fields that a device does not report are empty. */
export interface DiskIdentity {
  /** World Wide Name. */
  wwn: string
  serial: string
  model: string
  sizeBytes: number
  /** As reported by lsblk: `sas`, `fc`, `iscsi`, … */
  transport: string
}

/** False for RAM disks, floppies and network block devices, which cannot be a system disk. */
export const isHardwareDisk = (path: string): boolean => !/^\/dev\/(zram|ram|nbd|fd|rbd|drbd)\d/.test(path)

/** Transports with multipath. Empty: virtual disks, and controllers that report none. */
const WITH_PATHS: readonly string[] = ['sas', 'fc', 'fcoe', 'iscsi', '']

/**
 * True when two devices are paths to the same disk, as with SAS and Fibre Channel. Without a World Wide Name the serial
 * number is compared, but only for transports with multipath, because cheap disks share serial numbers.
 */
function isSameDisk(a: DiskIdentity, b: DiskIdentity): boolean {
  if (a.sizeBytes !== b.sizeBytes || a.serial !== b.serial) return false
  if (a.wwn !== '' && b.wwn !== '') return a.wwn.toLowerCase() === b.wwn.toLowerCase()
  const hasPaths = [a, b].every(({ transport }) => WITH_PATHS.includes(transport))
  return a.serial !== '' && a.model === b.model && hasPaths
}

/** Groups the paths of each disk, in the order of the devices. */
export function byDisk<T extends DiskIdentity>(devices: readonly T[]): [T, ...T[]][] {
  const disks: [T, ...T[]][] = []
  for (const device of devices) {
    const known = disks.find(([first]) => isSameDisk(first, device))
    if (known === undefined) disks.push([device])
    else known.push(device)
  }
  return disks
}
