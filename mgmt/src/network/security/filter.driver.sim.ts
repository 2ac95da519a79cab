import type { FilterDriver } from './filter.driver.ts'

/** Simulated VMs send no packets. */
export const createSimFilter = (): FilterDriver => ({
  portStates: async macs => new Map(macs.map(mac => [mac, 'connected'])),
  hits: async () => new Map(),
  log: async () => [],
  connectionsOf: async () => [],
  adopt: async () => {},
})
