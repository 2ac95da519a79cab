import { z } from 'zod'
import { adminOnly, lowerOnly, open } from '../../core/api/field-marks.ts'
import { parseCpuList } from './cpu-layout.rules.ts'
import { LIMITS } from './limits.rules.ts'
import { lowestCpuLimit } from './lowest-limits.rules.ts'

export const Cpus = z.number().int().min(LIMITS.cpus.min).max(LIMITS.cpus.max)
export const MemoryMiB = z.number().int().min(LIMITS.memoryMiB.min).max(LIMITS.memoryMiB.max)

export const CpuModel = z.enum(['host', 'x86-64-v2', 'x86-64-v3', 'cluster'])
export const CpuPriority = z.enum(['low', 'normal', 'high'])
export const Watchdog = z.enum(['reset', 'poweroff', 'pause', 'none'])
export const Resolution = z.enum(['auto', '1280x720', '1280x800', '1440x900', '1920x1080', '2560x1440'])
const UsbId = z.string().regex(/^[0-9a-f]{4}$/)
export const UsbDevice = z.strictObject({ vendorId: UsbId, productId: UsbId })
export type UsbDevice = z.infer<typeof UsbDevice>

/** Where a device of the host is, such as `0000:01:00.0`. */
const PciAddress = z.string().regex(/^[0-9a-f]{4}:[0-9a-f]{2}:[01][0-9a-f]\.[0-7]$/, 'write it like 0000:01:00.0')

const CpuList = z
  .string()
  .max(1024, { abort: true })
  .refine(list => parseCpuList(list) !== undefined, 'enter host CPUs as numbers and ranges, such as 4-7,20-23')
  .overwrite(list => list.replace(/\s/g, ''))

const Limit = (max: number) => z.number().int().min(1).max(max).optional()
/** Reads and writes of a disk together. A burst above the limit is allowed for a second. */
export const DiskLimits = z.strictObject({
  iops: Limit(LIMITS.diskIops),
  mibPerSecond: Limit(LIMITS.diskMibPerSecond),
  burstIops: Limit(LIMITS.diskIops),
  burstMibPerSecond: Limit(LIMITS.diskMibPerSecond),
})
export type DiskLimits = z.infer<typeof DiskLimits>

/** The ceiling is what an administrator has set last. It follows the limits to volumes and clones. */
export const StoredDiskLimits = DiskLimits.extend({ ceiling: DiskLimits.optional() })
export type StoredDiskLimits = z.infer<typeof StoredDiskLimits>

/**
 * Hardware options that most VMs leave at their presets (`hardware.rules.ts`). When absent, a VM keeps what its
 * definition contains: those of earlier versions stay as they are.
 */
export const HardwareOptions = z.strictObject({
  maxCpus: open(Cpus).optional().meta({ description: 'CPUs that it can have without a restart' }),
  maxMemoryMiB: open(MemoryMiB).optional().meta({ description: 'memory that it can have without a restart' }),
  cpuModel: open(CpuModel).optional().meta({
    description: 'what the guest may use; `cluster` is what the hosts have in common when it starts',
  }),
  sockets: open(z.number().int().min(1).max(LIMITS.sockets).optional()),
  threads: open(z.number().int().min(1).max(LIMITS.threads).optional()).meta({ description: 'per core' }),
  numa: open(z.boolean().optional()).meta({
    description: 'each socket is a NUMA node with an equal part of the memory',
  }),
  pinnedCpus: adminOnly(CpuList).optional().meta({
    description: 'a host CPU for each of its CPUs, such as `4-7,20-23`; with `numa`, an equal part for each node',
  }),
  hugePages: adminOnly(z.boolean().optional()).meta({
    description: 'all memory is reserved in 2 MiB pages while it runs',
  }),
  nestedVirtualisation: open(z.enum(['auto', 'on', 'off']).optional()).meta({
    description: 'whether the guest can run a hypervisor; `auto` allows it only with the CPU model `host`',
  }),
  networkQueues: open(Limit(LIMITS.networkQueues)).meta({ description: 'queue pairs of each virtio adapter' }),
  ioThreads: open(Limit(LIMITS.ioThreads)).meta({ description: 'host threads that serve its virtio and scsi disks' }),
  cpuPriority: adminOnly(CpuPriority, { unset: 'normal', restricts: value => value === 'low' })
    .optional()
    .meta({ description: 'share of the processors when the host is busy' }),
  cpuLimitPercent: lowerOnly(z.number().int().min(1).max(100).optional(), lowestCpuLimit).meta({
    description: 'of its CPUs; 100 is no limit',
  }),
  watchdog: open(Watchdog).optional().meta({ description: 'what happens when the guest stops feeding its watchdog' }),
  resolution: open(Resolution).optional().meta({ description: 'that the display asks the guest for' }),
  tpm: open(z.boolean().optional()).meta({ description: 'an emulated TPM 2.0' }),
  secureBoot: open(z.boolean().optional()).meta({
    description: 'with UEFI firmware; changing it resets the boot entries',
  }),
  clipboard: open(z.boolean().optional()).meta({
    description: 'its console and the guest have one clipboard for text; its memory cannot be saved then',
  }),
  usbDevices: adminOnly(z.array(UsbDevice).max(LIMITS.usbDevices).optional()).meta({
    description: 'devices of the host',
  }),
  pciDevices: adminOnly(z.array(PciAddress).max(LIMITS.pciDevices).optional()).meta({
    description: 'addresses of PCI devices of the host, which the VM has for itself',
  }),
})
export type HardwareOptions = z.infer<typeof HardwareOptions>

type Resettable<Shape extends z.ZodRawShape> = { [Key in keyof Shape]: z.ZodNullable<Shape[Key]> }

/** The same in a change, where `null` resets an option to the value that a new VM would get. */
export const HardwareUpdate = z.strictObject(
  Object.fromEntries(
    Object.entries(HardwareOptions.shape).map(([key, option]) => [key, option.nullable().meta(option.meta() ?? {})]),
  ) as Resettable<typeof HardwareOptions.shape>,
)
