/** Maximum size of a VM. The API validates by these figures, and the forms explain them. */
export const LIMITS = {
  /** More than 255 would need an emulated IOMMU. */
  cpus: { min: 1, max: 255 },
  sockets: 8,
  /** Of a core. */
  threads: 2,
  /** Of each virtio adapter. */
  networkQueues: 16,
  ioThreads: 16,
  usbDevices: 8,
  /** Each uses a slot of the machine. */
  pciDevices: 8,
  diskIops: 10_000_000,
  diskMibPerSecond: 100_000,
  memoryMiB: { min: 32, max: 4_194_304 },
  diskGiB: { min: 1, max: 65_536 },
  /** Per VM. */
  disks: { max: 32 },
  /** Each takes one of the free slots on the machine's root bus. */
  nvmeDisks: 12,
  nics: { max: 16 },
  /** Per VM. Each adds a file that reads may have to search, noticeably so from `many` on. */
  snapshots: { max: 100, many: 32 },
  /** Of a disk: one for each snapshot that it descends from, including those of the sources of a linked clone. */
  backingFiles: 120,
  /** Created by one request. */
  clones: 64,
  startPosition: { min: 1, max: 999 },
  startDelaySeconds: 3600,
  tags: { max: 32, length: 40 },
} as const

/** True when `value` is a whole number within a limit. */
export const isWithin = (value: number | undefined, { min, max }: { min: number; max: number }): value is number =>
  value !== undefined && Number.isInteger(value) && value >= min && value <= max
