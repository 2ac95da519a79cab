import { ApiError } from '../../core/api/errors.ts'
import { contains, parseAddress, parseSubnet } from '../../core/lib/ip.ts'
import type { HostNetworkDriver } from './host-network.driver.ts'
import { STANDARD_MTU } from './host-network.rules.ts'
import type { Layout } from './layout.plan.ts'

const MANAGEMENT = 'enp65s0f0'
const INTERFACES = [MANAGEMENT, 'enp65s0f1', 'enp66s0f0', 'enp66s0f1']
const MAX_MTU = 9000
const NOTHING: Layout = { bridges: [], ports: [], managementMtu: STANDARD_MTU }

/**
 * Hosts with four interfaces, which support an MTU of 9000. The switch port of an address that ends in .99 lacks jumbo
 * frames, that of .98 lacks the VLAN, and a host cannot apply an address that ends in .97.
 */
export function createSimHostNetworks(managementAddresses: (hostId: string) => string[]): HostNetworkDriver {
  const layouts = new Map<string, Layout>()
  const layoutOf = (hostId: string) => layouts.get(hostId) ?? NOTHING
  return {
    async observe(hostId) {
      const { bridges, ports, managementMtu } = layoutOf(hostId)
      const addresses = managementAddresses(hostId).flatMap(address => (address.includes(':') ? [] : `${address}/24`))
      return {
        interfaces: INTERFACES.map((name, index) => {
          const bridge = bridges.find(({ interfaces }) => interfaces.includes(name))
          const mtu = name === MANAGEMENT ? managementMtu : (bridge?.interfaceMtu ?? STANDARD_MTU)
          return {
            name,
            mac: `02:00:00:00:${hostId.slice(-2)}:0${index}`,
            up: true,
            speedMbps: 25_000,
            mtu: mtu > MAX_MTU ? STANDARD_MTU : mtu,
            bridge: name === MANAGEMENT ? 'br-uplink' : (bridge?.name ?? null),
            hasLacpPartner: null,
          }
        }),
        management: { interfaces: [MANAGEMENT], bondMode: null, vlan: null, addresses },
        ports: ports.map(({ name, cidr, mtu }) => ({ name, cidr, mtu })),
      }
    },

    async apply(hostId, layout) {
      if (layout.ports.some(({ cidr }) => cidr.includes('.97/')))
        throw new ApiError('unavailable', 'Open vSwitch is not responding.')
      layouts.set(hostId, layout)
    },

    async reaches(hostId, address) {
      const port = layoutOf(hostId).ports.find(({ subnet }) => contains(parseSubnet(subnet), parseAddress(address)))
      return !address.endsWith('.98') && !port?.cidr.includes('.98/')
    },
    route: async () => {},

    async ping(hostId, name, address, bytes) {
      const port = layoutOf(hostId).ports.find(each => each.name === name)
      if (port === undefined || bytes > port.mtu) return false
      const passes = (end: string) => !end.endsWith('.98') && !(end.endsWith('.99') && bytes > STANDARD_MTU)
      return passes(address) && passes(port.cidr.split('/', 1)[0] ?? '')
    },
  }
}
