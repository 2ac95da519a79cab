import { z } from 'zod'
import { InventoryDisk } from './inventory.schema.ts'

export const BmcSensor = z.strictObject({
  name: z.string(),
  kind: z.enum(['power', 'fan', 'temperature', 'voltage', 'memory', 'disk', 'other']),
  status: z.enum(['ok', 'warning', 'critical']),
  reading: z.string().meta({ description: 'A value with its unit, or the states that the sensor asserts' }),
})
export type BmcSensor = z.infer<typeof BmcSensor>

export const MemoryErrors = z.strictObject({
  label: z.string(),
  corrected: z.number().int(),
  uncorrected: z.number().int(),
})
export type MemoryErrors = z.infer<typeof MemoryErrors>

/** What the controllers of a server report about its components. It is slow to read, and so not part of the inventory. */
export const ComponentHealth = z.strictObject({
  bmcSensors: z.array(BmcSensor),
  memoryErrors: z.array(MemoryErrors).meta({ description: 'ECC errors of each module since the boot' }),
  raidDisks: z.array(InventoryDisk).meta({ description: 'Physical disks behind RAID controllers' }),
  unreadable: z
    .array(z.strictObject({ source: z.string(), reason: z.string() }))
    .meta({ description: 'Sources that have failed; their last readings are kept' }),
})
export type ComponentHealth = z.infer<typeof ComponentHealth>
