import type { Core } from '../core/api/ports.ts'
import { oneByOne } from '../core/lib/together.ts'
import type { NetworkDriver, NetworkSpec, ObservedNetwork } from './network.driver.ts'
import { overlapProblem, sharedSubnetProblem } from './network.rules.ts'
import type { Lease } from './network.schema.ts'

/** The last known state of the networks, in memory, so that lists and other features can read it at any time. */
export interface NetworkWatch {
  observed(id: string): ObservedNetwork
  leases(id: string): readonly Lease[]
  addressesOf(mac: string): string[]
  /** Configures a network and reads its state. Throws when it cannot be configured. */
  apply(spec: NetworkSpec): Promise<void>
  forget(id: string): void
  /**
   * Checks these networks, and configures those again that are not as they should be, for example after a restart of
   * Open vSwitch. Throws when that fails for one of them.
   */
  converge(specs: readonly NetworkSpec[]): Promise<void>
  /** Reads the leases of these networks, and publishes changes. */
  refreshLeases(specs: readonly NetworkSpec[]): Promise<void>
}

const UNKNOWN: ObservedNetwork = { up: false, problem: 'It has not been set up yet.', gateway: null }

const isWell = (state: ObservedNetwork) => state.up && state.problem === null

export function createNetworkWatch(core: Core, driver: NetworkDriver, onLeaseChange: () => void): NetworkWatch {
  const states = new Map<string, ObservedNetwork>()
  const leases = new Map<string, readonly Lease[]>()
  /** Addresses by MAC, built on demand: a list of VMs looks up thousands. */
  let byMac: Map<string, string[]> | undefined
  const addresses = () => {
    if (byMac !== undefined) return byMac
    byMac = new Map()
    for (const { mac, address } of [...leases.values()].flat()) byMac.set(mac, [...(byMac.get(mac) ?? []), address])
    return byMac
  }

  const note = (id: string, state: ObservedNetwork) => {
    const before = states.get(id)
    states.set(id, state)
    if (JSON.stringify(before) !== JSON.stringify(state)) core.events.resource('networks', id, 'updated')
  }

  const apply = async (spec: NetworkSpec) => {
    await driver.apply(spec)
    note(spec.id, await driver.observe(spec))
  }

  const check = async (spec: NetworkSpec): Promise<ObservedNetwork> => {
    try {
      return await driver.observe(spec)
    } catch (error) {
      core.log.warn({ err: error, network: spec.id }, 'network state cannot be read')
      return { up: false, problem: 'Its state cannot be read. See the logs of the host.', gateway: null }
    }
  }

  return {
    observed: id => states.get(id) ?? UNKNOWN,
    leases: id => leases.get(id) ?? [],
    addressesOf: mac => [...(addresses().get(mac) ?? [])],
    apply,
    forget(id) {
      states.delete(id)
      leases.delete(id)
      byMac = undefined
    },

    async converge(specs) {
      const seen = await Promise.all(specs.map(async spec => ({ spec, state: await check(spec) })))
      const hostSubnets = await driver.hostSubnets()
      const configs = new Map(specs.map(({ id, config }) => [id, config]))
      for (const { spec, state } of seen) {
        if (!isWell(state)) continue
        const problem = overlapProblem(spec.config, hostSubnets) ?? sharedSubnetProblem(spec.id, spec.config, configs)
        note(spec.id, { ...state, problem })
      }
      const unwell = seen.filter(({ state }) => !isWell(state))
      if (unwell.length === 0) return
      // All networks in one step: a filter that omitted the healthy ones would leave them unprotected.
      await driver.filter(specs)
      await oneByOne(unwell, ({ spec, state }) =>
        apply(spec).catch(error => {
          const problem = `It cannot be set up: see the log of the host. ${state.problem ?? ''}`.trim()
          note(spec.id, { ...state, problem })
          throw error
        }),
      )
    },

    async refreshLeases(specs) {
      for (const spec of specs.filter(spec => spec.config.type === 'nat')) {
        const now = await driver.leases(spec)
        const places = (list: readonly Lease[]) =>
          list
            .map(({ mac, address }) => `${mac} ${address}`)
            .sort()
            .join()
        const changed = places(now) !== places(leases.get(spec.id) ?? [])
        leases.set(spec.id, now)
        if (!changed) continue
        byMac = undefined
        core.events.resource('networks', spec.id, 'updated')
        onLeaseChange()
      }
    },
  }
}
