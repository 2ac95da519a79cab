import { ApiError } from '../core/api/errors.ts'
import { formatAddress, parseAddress } from '../core/lib/ip.ts'
import { gatewayOf, natOf } from './nat.rules.ts'
import type { NetworkDriver, NetworkSpec } from './network.driver.ts'
import type { Lease } from './network.schema.ts'
import type { Infrastructure } from './shield/shield.render.ts'
import { hasSubnet } from './type.rules.ts'

/** A network adapter of a running VM. */
export interface SimAdapter {
  networkId: string
  mac: string
  hostName: string
}

export interface SimNetworkOptions {
  /** Network adapters of running VMs, which get leases in NAT networks. */
  adapters?: () => readonly SimAdapter[]
  /** Addresses of the host, as `192.168.1.5/24`. */
  hostSubnets?: readonly string[]
  /** Name of a network by id: names that end in `error-503` or `error-500` make its setup fail. */
  nameOf?: (id: string) => Promise<string | undefined>
  /** Simulated DNS records. */
  names?: Readonly<Record<string, string[]>>
  chaosPercent?: number
}

export interface SimNetworks extends NetworkDriver {
  /** Filtered and configured networks, for tests. */
  readonly filtered: ReadonlySet<string>
  readonly applied: ReadonlyMap<string, NetworkSpec>
  readonly shielded: Infrastructure | undefined
  /** Simulates a restart of Open vSwitch, or a manual change. */
  lose(id: string): void
  /** To be called when adapters were added or removed. */
  adaptersChanged(): void
}

const LEASE_MS = 12 * 3600 * 1000

/** Networks in memory that behave like the real ones. */
export function createSimNetworks(options: SimNetworkOptions = {}): SimNetworks {
  const applied = new Map<string, NetworkSpec>()
  let filtered = new Set<string>()
  const watchers = new Set<() => void>()
  let shielded: Infrastructure | undefined
  let calls = 0

  const mayFail = async (id: string) => {
    const name = (await options.nameOf?.(id)) ?? ''
    if (name.endsWith('error-503'))
      throw new ApiError('unavailable', 'Open vSwitch is not responding. Try again later.')
    if (name.endsWith('error-500')) throw new Error('simulated fault of the network')
    calls += 1
    if ((calls * 61) % 100 < (options.chaosPercent ?? 0))
      throw new ApiError('unavailable', 'Simulated chaos. Try again.')
  }

  return {
    uplinkBridge: 'br-uplink',
    applied,
    get filtered() {
      return filtered
    },
    get shielded() {
      return shielded
    },
    lose(id) {
      applied.delete(id)
    },
    adaptersChanged() {
      for (const notify of watchers) notify()
    },

    async filter(specs) {
      filtered = new Set(specs.filter(spec => natOf(spec.config) !== undefined).map(spec => spec.id))
    },

    async shield(infrastructure) {
      shielded = infrastructure
    },
    shieldUplink: async () => {},

    async resolve(name) {
      const addresses = options.names?.[name]
      if (addresses === undefined) throw new Error(`${name} is not known`)
      return addresses
    },

    async apply(spec) {
      await mayFail(spec.id)
      if (natOf(spec.config) !== undefined) applied.set(spec.id, structuredClone(spec))
    },

    async remove({ id }) {
      applied.delete(id)
    },

    async observe({ id, config }) {
      if (!hasSubnet(config)) return { up: true, problem: null, gateway: null }
      if (!applied.has(id)) return { up: false, problem: 'The bridge is missing.', gateway: null }
      const problem = filtered.has(id) ? null : 'The packet filter rules are missing.'
      return { up: true, problem, gateway: gatewayOf(config) }
    },

    async leases({ id }): Promise<Lease[]> {
      const config = applied.get(id)?.config
      if (config?.type !== 'nat' || config.dhcp === null) return []
      const first = parseAddress(config.dhcp.rangeStart)
      const count = parseAddress(config.dhcp.rangeEnd) - first + 1
      const adapters = (options.adapters?.() ?? []).filter(adapter => adapter.networkId === id).slice(0, count)
      return adapters.map(({ mac, hostName }, index) => ({
        mac,
        address: formatAddress(first + index),
        hostName,
        expiresAt: new Date(Date.now() + LEASE_MS).toISOString(),
      }))
    },

    async reserve() {},
    async watchLeases(onChange, signal) {
      watchers.add(onChange)
      signal.addEventListener('abort', () => watchers.delete(onChange), { once: true })
    },

    async listBridges() {
      return [...applied.values()]
        .filter(({ config }) => config.type === 'nat')
        .map(({ id, bridge }) => ({ id, bridge }))
    },

    check: async () => {},

    async hostSubnets() {
      return [...(options.hostSubnets ?? ['192.168.10.11/24'])]
    },
  }
}
