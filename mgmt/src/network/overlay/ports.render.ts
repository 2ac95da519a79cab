import { isArriving, isBoundHere, relayOf } from './migration/binding.rules.ts'
import type { Adapter } from './overlay.rules.ts'
import type { Row } from './ovsdb.plan.ts'

/** The ports of network adapters in a switch that spans the hosts. */

export interface Place {
  /** OVN's name for this host. */
  readonly chassis: string
  isHere(hostId: string): boolean
}

/** The highest tunnel key of a port, which no adapter has. */
const RELAY_KEY = 32_767

/** What the copies of one adapter's broadcasts may take of the tunnels. */
const BROADCAST_KBPS = 256_000
/** Leaves room for ARP and DHCP. */
const MIN_BROADCAST_KBPS = 100

/** OVN tunnels a broadcast once for each remote port, so one guest could fill the links between the hosts. */
function broadcastLimits(ports: readonly Adapter[], isHere: (hostId: string) => boolean): Row[] {
  const local = ports.filter(({ hostId }) => isHere(hostId))
  if (local.length === ports.length) return []
  // In steps, so that a new adapter rarely changes the limits of all others.
  const copies = 2 ** Math.ceil(Math.log2(ports.length - local.length))
  const rate = Math.max(MIN_BROADCAST_KBPS, Math.floor(BROADCAST_KBPS / copies))
  return local.map(({ id }) => ({
    table: 'QoS',
    key: `broadcasts ${id}`,
    columns: {
      direction: 'from-lport',
      priority: 1,
      match: `inport == "${id}" && eth.mcast`,
      bandwidth: { map: { rate, burst: rate } },
    },
  }))
}

/** Port names are ids of adapters, which the interfaces of VMs have too. Those on other hosts are remote ports. */
export function adapterPort(adapter: Adapter, key: number, { chassis, isHere }: Place, columns: Row['columns']): Row {
  const hosts = isArriving(adapter, isHere) ? `${adapter.hostId},${chassis}` : adapter.hostId
  const options = { 'requested-tnl-key': String(key), ...(!isHere(adapter.hostId) && { 'requested-chassis': hosts }) }
  const type = isBoundHere(adapter, isHere) ? '' : 'remote'
  return {
    table: 'Logical_Switch_Port',
    key: `port ${adapter.id}`,
    columns: { name: adapter.id, type, options: { map: options }, ...columns },
  }
}

/** What the broadcasts of a network need. With the address `unknown`, the relay also takes frames for unknown MAC addresses. */
export const broadcastRows = (
  { id, ports }: { id: string; ports: readonly Adapter[] },
  { isHere }: Place,
  addresses: readonly 'unknown'[] = [],
): Row[] => [
  {
    table: 'Logical_Switch_Port',
    key: `port ${relayOf(id)}`,
    columns: { name: relayOf(id), addresses, options: { map: { 'requested-tnl-key': String(RELAY_KEY) } } },
  },
  ...broadcastLimits(ports, isHere),
]
