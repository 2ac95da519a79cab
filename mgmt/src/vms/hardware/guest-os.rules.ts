import type { GuestType, VmConfig } from '../../model/vms/vm.schema.ts'

/** Defaults for a guest operating system. Users can change all of them except the clock. */
export interface GuestPresets {
  label: string
  /** Hardware clock expected by the system: local time for Windows, UTC for all others. */
  clock: 'utc' | 'localtime'
  /** Enables Hyper-V enlightenments, which Windows uses. */
  enlightenments: boolean
  /** Devices with drivers in the system. */
  diskBus: VmConfig['disks'][number]['bus']
  nicModel: VmConfig['nics'][number]['model']
  /** Minimum that its installer requires. */
  minMemoryMiB: number
  minDiskGiB: number
}

export const GUESTS: Record<GuestType, GuestPresets> = {
  linux: {
    label: 'Linux',
    clock: 'utc',
    enlightenments: false,
    diskBus: 'virtio',
    nicModel: 'virtio',
    minMemoryMiB: 0,
    minDiskGiB: 0,
  },
  windows: {
    label: 'Windows',
    clock: 'localtime',
    enlightenments: true,
    diskBus: 'sata',
    nicModel: 'e1000e',
    minMemoryMiB: 4096,
    minDiskGiB: 64,
  },
  other: {
    label: 'Other',
    clock: 'utc',
    enlightenments: false,
    diskBus: 'sata',
    nicModel: 'e1000e',
    minMemoryMiB: 0,
    minDiskGiB: 0,
  },
}

/** Options for a select. */
export const GUEST_TYPES = (['linux', 'windows', 'other'] as const).map(value => ({
  value,
  label: GUESTS[value].label,
}))

/** File names of Windows ISOs, and common names for Windows. */
const WINDOWS = /(^|[^a-z])(windows|win[-_ ]?(\d|xp|vista|server|svr|pro|ent|edu)|server[-_ ]eval)/i
/** Microsoft's mark of a release build, in volume labels such as `CCCOMA_X64FRE_EN-US_DV9` and in many file names. */
const WINDOWS_BUILD = /(x64|x86|amd64)fre/i
/** The label that the Media Creation Tool writes. */
const CREATED_MEDIA = /^ESD[-_]ISO$/

/** The most likely system on an image, by the volume label of an ISO and by its name. */
export const guestTypeOf = (imageName: string, label = ''): GuestType =>
  WINDOWS_BUILD.test(`${label} ${imageName}`) || CREATED_MEDIA.test(label) || WINDOWS.test(imageName)
    ? 'windows'
    : 'linux'
