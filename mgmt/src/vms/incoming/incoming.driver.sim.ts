import type { IncomingDriver } from './incoming.driver.ts'

/** Knows its bridges. Like the simulated backups, it serves no data. */
export function createSimIncomingDriver(): IncomingDriver {
  const bridges = new Set<string>()
  return {
    addTestBridge: async name => void bridges.add(name),
    testBridges: async () => [...bridges],
    removeTestBridge: async name => void bridges.delete(name),
    bootStage: async ({ name }) => (name.includes('stuck') ? 'stuck' : 'loader'),
    socketOf: vmId => `${vmId}.sock`,
    serve: async () => new AsyncDisposableStack(),
  }
}
