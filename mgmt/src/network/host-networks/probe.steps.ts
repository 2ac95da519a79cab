import { parseAddress, parseSubnet } from '../../core/lib/ip.ts'
import { portOf } from './devices.rules.ts'
import type { HostNetworkDriver } from './host-network.driver.ts'
import { addressOf, routeTo } from './host-network.rules.ts'
import type { HostNetwork, HostNetworkConfig, HostNetworkProbe } from './host-network.schema.ts'
import { isHostAddress } from './validation.rules.ts'

/** The size of an ordinary ping. */
const SMALL_BYTES = 84
/** Each probe is a process. */
const AT_ONCE = 32

export const isIn = (network: HostNetwork, address: string): boolean =>
  isHostAddress(parseSubnet(network.subnet), parseAddress(address)) || routeTo(network, address) !== undefined

/** Sends packets from one host to all others, to the gateways of routes and to `addresses`, in each of its networks. */
export async function probeFrom(
  driver: HostNetworkDriver,
  { networks }: HostNetworkConfig,
  hostId: string,
  addresses: readonly string[],
): Promise<HostNetworkProbe[]> {
  const wanted = networks.flatMap(network => {
    const own = addressOf(network, hostId)
    const all = new Set([
      ...network.hosts.map(({ address }) => address),
      ...(network.routes ?? []).map(({ gateway }) => gateway),
      ...addresses.filter(each => isIn(network, each)),
    ])
    return own === undefined ? [] : [...all].filter(address => address !== own).map(address => ({ network, address }))
  })
  const probe = async ({ network, address }: (typeof wanted)[number]): Promise<HostNetworkProbe> => {
    const passes = (bytes: number) => driver.ping(hostId, portOf(network.name), address, bytes)
    const found = (result: HostNetworkProbe['result']) => ({ network: network.name, hostId, address, result })
    // Small packets first, so that a link that is only just coming up is not taken for one with a wrong MTU.
    if (!(await passes(SMALL_BYTES))) return found('unreachable')
    return found((await passes(network.mtu)) ? 'ok' : 'small-only')
  }
  const probes: HostNetworkProbe[] = []
  for (let start = 0; start < wanted.length; start += AT_ONCE)
    probes.push(...(await Promise.all(wanted.slice(start, start + AT_ONCE).map(probe))))
  return probes
}
