import { z } from 'zod'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'

const Maintenance = z.strictObject({
  /** `leaving`: it is over, and the VMs are being started again. */
  phase: z.enum(['entering', 'on', 'leaving']),
  /** VMs that ran before, and run again afterwards. */
  vmIds: z.array(z.string()),
  /** VMs are moved to other hosts if possible. */
  moveVms: z.boolean().optional(),
  copyDisks: z.boolean().optional(),
  /** While `leaving`: the evacuated VMs are migrated back. */
  returnVms: z.boolean().optional(),
  maxShutdowns: z.number().int().optional(),
})
export type MaintenanceRecord = z.infer<typeof Maintenance>

const maintenanceRecord = defineRecord({ key: 'settings/maintenance-', schema: Maintenance, scope: 'host' })

/** Each host has its own record, because it is needed while no other host can be reached. */
export const maintenanceStore = (store: Store) => ({
  async get(hostId: string): Promise<MaintenanceRecord | undefined> {
    return (await openRecords(store, maintenanceRecord).get(hostId))?.value
  },
  async put(hostId: string, record: MaintenanceRecord | undefined): Promise<void> {
    const records = openRecords(store, maintenanceRecord)
    await (record === undefined ? records.delete(hostId) : records.put(hostId, record))
  },
})
