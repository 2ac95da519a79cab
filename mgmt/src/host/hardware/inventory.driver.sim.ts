import { ApiError } from '../../core/api/errors.ts'
import type { FunctionsDriver } from './functions.driver.ts'
import type { ComponentDriver, InventoryDriver } from './inventory.driver.ts'
import { simulatedInventory } from './sim-machine.ts'

export interface SimInventoryOptions {
  /** Ids of the hosts in order: each has different hardware. */
  hostIds: () => Promise<readonly string[]>
  now?: () => number
  chaosPercent?: number
  random?: () => number
}

/** Simulated servers: one has a failing disk, one reports little. */
export function createSimInventoryDriver(options: SimInventoryOptions): InventoryDriver & FunctionsDriver {
  const { hostIds, now = Date.now, chaosPercent = 0, random = Math.random } = options
  const counts = new Map<string, number>()
  return {
    // Simulated devices support any number.
    async set(hostId, address, count) {
      counts.set(`${hostId} ${address}`, count)
    },
    async collect(hostId) {
      if (random() * 100 < chaosPercent) throw new ApiError('unavailable', 'The host is not responding. Try again.')
      const inventory = simulatedInventory(Math.max(0, (await hostIds()).indexOf(hostId)), now())
      for (const { address, virtualFunctions } of inventory.pci)
        if (virtualFunctions) virtualFunctions.present = counts.get(`${hostId} ${address}`) ?? 0
      return inventory
    },
  }
}

export const simComponents: ComponentDriver = {
  bmcSensors: async () => [
    { name: 'PS1 Status', kind: 'power', status: 'ok', reading: 'Presence detected' },
    { name: 'PS2 Status', kind: 'power', status: 'ok', reading: 'Presence detected' },
    { name: 'FAN1', kind: 'fan', status: 'ok', reading: '5400 RPM' },
    { name: 'FAN2', kind: 'fan', status: 'ok', reading: '5520 RPM' },
  ],
  memoryErrors: async () =>
    [0, 1, 2, 3].map(channel => ({ label: `mc#0csrow#0channel#${channel}`, corrected: 0, uncorrected: 0 })),
  raidDisks: async () => [],
}
