import type { BlockNode } from '../system/disks/lsblk.tree.ts'

/** Selects the USB drives that the console may use, and describes them. Pure. */

export const DRIVE_FILE_SYSTEMS = ['vfat', 'exfat', 'ext4'] as const
export type DriveFileSystem = (typeof DRIVE_FILE_SYSTEMS)[number]

/** A file system on a USB drive that this host does not use. */
export interface UsbDrive {
  device: string
  fsType: DriveFileSystem
  model: string
  /** Label of the file system; may be empty. */
  label: string
  sizeBytes: number
  readOnly: boolean
}

/** EFI system partitions are left out, because firmware boots from them. */
const EFI_SYSTEM = 'c12a7328-f81f-11d2-ba4b-00a0c93ec93b'

const all = (node: BlockNode): BlockNode[] => [node, ...node.children.flatMap(all)]

/**
 * A disk counts as used when any part of it is mounted, used as swap, or part of something else (encryption, verity,
 * RAID, LVM). That includes the installation medium.
 */
const isUsed = (disk: BlockNode) =>
  all(disk).some(node => node.mountPoints.length > 0 || !['disk', 'part'].includes(node.type))

const known = (fsType: string) => DRIVE_FILE_SYSTEMS.find(name => name === fsType)

/** Every supported file system on a removable USB disk that is not in use. */
export function usbDrivesOf(tree: readonly BlockNode[]): UsbDrive[] {
  return tree
    .filter(disk => disk.type === 'disk' && disk.transport === 'usb' && disk.removable && !isUsed(disk))
    .flatMap(disk =>
      // A file system on the whole disk may start with something like a partition table (mformat writes one).
      (known(disk.fsType) === undefined ? all(disk) : [disk]).flatMap(node => {
        const fsType = known(node.fsType)
        if (fsType === undefined || node.partitionType === EFI_SYSTEM) return []
        const { path: device, label, sizeBytes, readOnly } = node
        return [{ device, fsType, label, sizeBytes, readOnly, model: disk.model === '' ? 'USB disk' : disk.model }]
      }),
    )
}

/** Why there is no usable drive, with a hint for the user. */
export function whyNoDrive(tree: readonly BlockNode[]): string {
  const disks = tree.filter(disk => disk.type === 'disk' && disk.transport === 'usb' && disk.sizeBytes > 0)
  if (disks.length === 0) return 'There is no USB drive. Plug one in and choose this again.'
  if (disks.every(isUsed)) return 'The only USB disk is in use by this host. Plug in another one and choose this again.'
  return 'The USB drive has no supported file system. Format it with FAT32, exFAT or ext4.'
}

const GB = 1e9

/** `SanDisk Ultra, 32.0 GB, vfat "BACKUP" (/dev/sdb1)` */
export function describeDrive({ device, fsType, model, label, sizeBytes, readOnly }: UsbDrive): string {
  const name = label === '' ? '' : ` "${label}"`
  const size = sizeBytes < GB ? `${Math.round(sizeBytes / 1e6)} MB` : `${(sizeBytes / GB).toFixed(1)} GB`
  return `${model}, ${size}, ${fsType}${name}${readOnly ? ', write-protected' : ''} (${device})`
}

/** Names of updates in the root directory, sorted. macOS adds files that begin with a dot. */
export const updateNames = (names: readonly string[]): string[] =>
  names.filter(name => /\.lqxupdate$/i.test(name) && !name.startsWith('.')).sort()

/** Only such names are written to a drive, so that they cannot contain a path. */
export const isBundleName = (name: string): boolean => /^limiquantix-support-[A-Za-z0-9.-]{1,255}\.tar\.gz$/.test(name)
