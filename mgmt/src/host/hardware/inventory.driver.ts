import type { BmcSensor, MemoryErrors } from './component-health.schema.ts'
import type { Inventory, InventoryDisk } from './inventory.schema.ts'

/** Hardware of the hosts. Read-only. */
export interface InventoryDriver {
  /** Reads everything now; health reports of disks may be some minutes old. */
  collect(hostId: string): Promise<Omit<Inventory, 'collectedAt'>>
}

/** Each list is empty on a host without such a controller. Each method throws when its controller does not respond. */
export interface ComponentDriver {
  bmcSensors(hostId: string): Promise<BmcSensor[]>
  memoryErrors(hostId: string): Promise<MemoryErrors[]>
  raidDisks(hostId: string): Promise<InventoryDisk[]>
}
