import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'

const Text = z.string().meta({ description: 'Empty when not reported' })

export const Processor = z.strictObject({
  socket: Text,
  manufacturer: Text,
  model: Text,
  cores: z.number().int().nullable(),
  threads: z.number().int().nullable(),
  maxMhz: z.number().nullable(),
})
export const MemoryModule = z.strictObject({
  slot: Text,
  bank: Text,
  sizeBytes: z.number().nullable().meta({ description: 'null: the slot is empty' }),
  type: Text,
  speedMts: z.number().nullable(),
  manufacturer: Text,
  partNumber: Text,
  serial: Text,
})
export const PciDevice = z.strictObject({
  address: z.string(),
  ids: z.string(),
  vendor: Text,
  device: Text,
  kind: Text,
  driver: z.string().nullable(),
  iommuGroup: z
    .number()
    .int()
    .nullable()
    .meta({ description: 'Devices in the same group must be passed through together; null without an IOMMU' }),
  usedBy: z.string().nullable().meta({ description: 'What the host needs it for, such as sda or enp1s0' }),
  virtualFunctions: z
    .strictObject({ most: z.number().int(), present: z.number().int() })
    .nullable()
    .meta({ description: 'null: the device has no SR-IOV' }),
})
/** The desired number of virtual functions of a PCI device. */
export const VirtualFunctions = z.strictObject({
  address: z.string().regex(/^[0-9a-f]{4}:[0-9a-f]{2}:[01][0-9a-f]\.[0-7]$/, 'use the form 0000:01:00.0'),
  count: z.number().int().min(0).max(1024),
})
export type VirtualFunctions = z.infer<typeof VirtualFunctions>
export const InventoryUsb = z.strictObject({
  port: z.string().meta({ description: 'Where it is plugged in, such as 1-2.4' }),
  vendorId: z.string(),
  productId: z.string(),
  name: Text,
})
export const InventoryNic = z.strictObject({
  name: z.string(),
  mac: z.string(),
  driver: Text,
  driverVersion: Text,
  firmware: Text,
  bus: Text,
  up: z.boolean(),
  speedMbps: z.number().nullable(),
})
export const DiskHealth = z.strictObject({
  passed: z.boolean().nullable().meta({ description: 'SMART self-assessment; null when it has none' }),
  temperatureCelsius: z.number().nullable(),
  powerOnHours: z.number().nullable(),
  wearPercent: z.number().nullable(),
  badSectors: z.number().nullable(),
  checkedAt: Timestamp.nullable(),
  problem: z.string().nullable().meta({ description: 'Why there is no report' }),
})
export const InventoryDisk = z.strictObject({
  name: z.string(),
  model: Text,
  serial: Text,
  firmware: Text,
  sizeBytes: z.number(),
  rotational: z.boolean(),
  transport: z.string().nullable(),
  health: DiskHealth,
})
export type InventoryDisk = z.infer<typeof InventoryDisk>
export const TemperatureSensor = z.strictObject({
  chip: z.string(),
  label: z.string(),
  celsius: z.number(),
  highCelsius: z.number().nullable(),
  criticalCelsius: z.number().nullable(),
})
export type TemperatureSensor = z.infer<typeof TemperatureSensor>

/** Hardware of a host. Values that the machine does not report are empty or null. */
export const Inventory = z.strictObject({
  collectedAt: Timestamp,
  system: z.strictObject({ vendor: Text, product: Text, serial: Text }),
  firmware: z.strictObject({ kind: z.enum(['UEFI', 'BIOS']), vendor: Text, version: Text, date: Text }),
  board: z.strictObject({ vendor: Text, product: Text, version: Text, serial: Text }).nullable(),
  chassis: z.strictObject({ vendor: Text, kind: Text, serial: Text }).nullable(),
  bmc: z.strictObject({ interface: z.string(), version: z.string(), firmware: Text }).nullable(),
  processors: z.array(Processor),
  microcode: Text,
  memory: z.strictObject({ ecc: z.boolean().nullable(), modules: z.array(MemoryModule) }),
  pci: z.array(PciDevice),
  usb: z.array(InventoryUsb).meta({ description: 'Without hubs' }),
  nics: z.array(InventoryNic),
  disks: z.array(InventoryDisk),
  sensors: z.array(TemperatureSensor),
})
export type Inventory = z.infer<typeof Inventory>
