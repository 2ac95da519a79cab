import { z } from 'zod'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { recordKey } from '../../core/store/keys.ts'
import type { Store } from '../../core/store/store.ts'

const Maintenance = z.strictObject({
  /** `leaving`: it is over, and the VMs are being started again. */
  phase: z.enum(['entering', 'on', 'leaving']),
  /** VMs that ran before, and run again afterwards. */
  vmIds: z.array(z.string()),
  /** VMs are moved to other hosts if possible. */
  moveVms: z.boolean().optional(),
  copyDisks: z.boolean().optional(),
  maxShutdowns: z.number().int().optional(),
})
export type MaintenanceRecord = z.infer<typeof Maintenance>

const keyOf = (hostId: string) => recordKey('settings', `maintenance-${hostId}`)

/** Each host has its own record, because it is needed while no other host can be reached. */
export const maintenanceStore = (store: Store) => ({
  async get(hostId: string): Promise<MaintenanceRecord | undefined> {
    const entry = await store.get(keyOf(hostId))
    return entry && parseStored(Maintenance, entry.value)
  },
  async put(hostId: string, record: MaintenanceRecord | undefined): Promise<void> {
    const key = keyOf(hostId)
    await store.commit([record === undefined ? { op: 'delete', key } : { op: 'put', key, value: record }])
  },
})
