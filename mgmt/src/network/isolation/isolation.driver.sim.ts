import type { IsolationDriver } from './isolation.driver.ts'

/** Simulated guests send no packets. */
export const createSimIsolation = (): IsolationDriver => ({
  observe: async () => ({ ports: [], interfaces: [] }),
  checkPorts: async () => {},
  refusals: async () => [],
  limitReach: async () => {},
  connectionTable: async () => ({ count: 0, max: 262_144 }),
  limitConnections: async () => {},
  atLimit: async () => [],
})
