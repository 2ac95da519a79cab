import { setTimeout as delay } from 'node:timers/promises'
import type { BmcDriver } from '../../../cluster/failover/bmc/bmc.driver.ts'
import type { StoredBmc } from '../../../cluster/failover/bmc/bmc.schema.ts'
import { later } from '../clock.ts'
import { world } from '../machines.ts'
import type { Computer } from './computer.ts'

const QUICK_MS = 200
const SLOW_MS = 8_000
export const LATE_MS = 60_000

/** The management controller of a computer. It has a network of its own, which partitions do not affect. */
export interface SimulatedBmc {
  /**
   * `slow`: it responds after seconds. `late`: it carries out commands long after it has accepted them. `deaf`: it never
   * does. `silent`: it does not respond.
   */
  behaviour: 'quick' | 'slow' | 'late' | 'deaf' | 'silent'
  /** Replaces the random time that a response takes. */
  latencyMs?: number
  /** The computer that responds at its address. */
  controls: Computer
  /** Those that it has carried out. */
  readonly commands: ('on' | 'off')[]
  setPower(power: 'on' | 'off'): void
}

const identityOf = ({ id }: Computer) => ({ uuid: id, serial: '' })

export const storedBmcOf = (computer: Computer): StoredBmc => ({
  format: 1,
  id: computer.id,
  protocol: 'ipmi',
  address: computer.name,
  user: 'fence',
  password: 'simulated',
  fingerprint: null,
  powerOn: true,
  problem: null,
  system: identityOf(computer),
  host: identityOf(computer),
})

/** `bmcs` are by address. */
export function simulatedBmcDriver(own: Computer, bmcs: ReadonlyMap<string, SimulatedBmc>): BmcDriver {
  return {
    ownIdentity: async () => identityOf(own),
    fingerprint: () => Promise.reject(new Error('this is not simulated')),
    async open({ address }, _wanted, signal) {
      const bmc = bmcs.get(address)
      if (bmc === undefined) throw new Error(`there is no BMC at ${address}`)
      const { controls } = bmc
      const latency = () => bmc.latencyMs ?? world.random.below(bmc.behaviour === 'slow' ? SLOW_MS : QUICK_MS)
      /** A reading is as old as the way back takes. */
      const ask = async <T>(handle: () => T, signal: AbortSignal): Promise<T> => {
        signal.throwIfAborted()
        while (bmc.behaviour === 'silent') await delay(LATE_MS, undefined, { signal })
        const result = handle()
        await delay(latency(), undefined, { signal })
        return result
      }
      const readPower = (signal: AbortSignal) => ask<'on' | 'off'>(() => (controls.hasPower ? 'on' : 'off'), signal)
      const accept = (power: 'on' | 'off') => {
        const ms = bmc.behaviour === 'late' ? LATE_MS / 2 + world.random.below(LATE_MS / 2) : latency()
        if (bmc.behaviour !== 'deaf') later(ms, () => bmcs.get(controls.name)?.setPower(power))
      }
      return {
        identity: identityOf(controls),
        power: await readPower(signal),
        readPower,
        setPower: (power, signal) => ask(() => accept(power), signal),
      }
    },
  }
}
