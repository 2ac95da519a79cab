import type { TuningDriver } from './tuning.driver.ts'
import type { TuningValues } from './tuning.schema.ts'

const DEFAULTS = { tso: true, gso: true, gro: true, rxChecksum: true, txChecksum: true, rxRing: 2048, txRing: 256 }
const MAX_RING = 8160
const rounded = (entries = 0) => Math.ceil(entries / 32) * 32

/** Like Intel's E810, the interfaces have no EEE, and round the sizes of rings up. */
export function createSimTuningDriver(): TuningDriver {
  const changed = new Map<string, TuningValues>()
  return {
    names: () => ['enp65s0f0', 'enp65s0f1'],
    read: async (hostId, name) => ({
      name,
      current: changed.get(`${hostId} ${name}`) ?? DEFAULTS,
      maxRxRing: MAX_RING,
      maxTxRing: MAX_RING,
    }),
    defaults: async (hostId, name) => (changed.has(`${hostId} ${name}`) ? DEFAULTS : undefined),
    async set(hostId, name, values) {
      changed.set(`${hostId} ${name}`, { ...values, rxRing: rounded(values.rxRing), txRing: rounded(values.txRing) })
    },
  }
}
