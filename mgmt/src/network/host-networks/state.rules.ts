import { portOf, uplinkBridgeOf } from './devices.rules.ts'
import { addressOf, interfacesOf, named } from './host-network.rules.ts'
import type {
  HostLinkState,
  HostNetwork,
  HostNetworkConfig,
  HostNetworkState,
  HostPath,
  Uplink,
} from './host-network.schema.ts'
import { layoutOf, managementAddressIn, type Observed } from './layout.plan.ts'

/** Compares what a host has with its configuration. Pure. */

type Health = Pick<HostLinkState, 'status' | 'problem'>

const ANY_MTU = 0
const ACTIVE: Health = { status: 'active', problem: null }
const failed = (problem: string): Health => ({ status: 'failed', problem })
const listed = (interfaces: readonly { name: string }[]) => interfaces.map(({ name }) => name).join(', ')

function linkHealth(names: readonly string[], mtu: number, observed: Observed): Health {
  const interfaces = observed.interfaces.filter(({ name }) => names.includes(name))
  const small = interfaces.filter(each => each.mtu < mtu)
  if (small.length > 0) return failed(`An MTU of ${mtu} is not supported by ${listed(small)}.`)
  const down = names.filter(name => !named(interfaces, name)?.up)
  if (down.length > 0) {
    const problem = `No link on ${down.join(', ')}. Check the cable and the switch port.`
    return { status: down.length === names.length ? 'down' : 'degraded', problem }
  }
  const alone = interfaces.filter(({ hasLacpPartner }) => hasLacpPartner === false)
  if (alone.length === 0) return ACTIVE
  return { status: 'degraded', problem: `The switch does not respond to LACP on ${listed(alone)}.` }
}

/** What a host has tried to apply. */
export interface Applied {
  config: HostNetworkConfig
  trial: string | null
  /** Why the last attempt has failed. */
  failure: string | undefined
}

export function stateOf(
  { config, trial, failure }: Applied,
  hostId: string,
  observed: Observed,
  paths: HostPath[] = [],
): HostNetworkState {
  const layout = layoutOf(config, hostId, observed)
  const notApplied = failed(`The settings are not applied${failure === undefined ? '.' : `: ${failure}`}`)

  const uplinkHealth = (uplink: Uplink): Health => {
    const wanted = interfacesOf(uplink, hostId)
    if (wanted.length === 0) return { status: 'unconfigured', problem: 'No network interface is assigned.' }
    const missing = wanted.find(name => named(observed.interfaces, name) === undefined)
    if (missing !== undefined) return failed(`The network interface ${missing} is missing.`)
    const taken = wanted.find(name => observed.management.interfaces.includes(name))
    if (taken !== undefined) return failed(`The management network uses ${taken}.`)
    const bridge = uplinkBridgeOf(uplink.name)
    if (wanted.some(name => named(observed.interfaces, name)?.bridge !== bridge)) return notApplied
    return linkHealth(wanted, named(layout.bridges, bridge)?.interfaceMtu ?? uplink.mtu, observed)
  }

  const networkHealth = (network: HostNetwork): Health => {
    if (addressOf(network, hostId) === undefined) return { status: 'unconfigured', problem: 'No address is assigned.' }
    const clash = managementAddressIn(network, observed)
    if (clash !== undefined)
      return failed(
        `Its subnet${network.routes?.length ? ' or a route' : ''} overlaps with the management address ${clash}.`,
      )
    const name = portOf(network.name)
    const port = named(observed.ports, name)
    if (port?.cidr !== named(layout.ports, name)?.cidr || port?.mtu !== network.mtu) return notApplied
    const uplink = named(config.uplinks, network.uplink)
    if (uplink === undefined) return linkHealth(observed.management.interfaces, network.mtu, observed)
    return uplinkHealth(uplink)
  }

  // A failed attempt may have left settings behind that are not compared above, such as a VLAN.
  const judged = (health: Health) => (failure !== undefined && health.status === 'active' ? notApplied : health)
  return {
    trial,
    paths,
    interfaces: observed.interfaces.map(({ name, mac, up, speedMbps, mtu }) => ({ name, mac, up, speedMbps, mtu })),
    management: { ...observed.management, ...linkHealth(observed.management.interfaces, ANY_MTU, observed) },
    uplinks: config.uplinks.map(uplink => ({
      name: uplink.name,
      ...judged(uplinkHealth(uplink)),
      device: uplinkBridgeOf(uplink.name),
    })),
    networks: config.networks.map(network => ({
      name: network.name,
      ...judged(networkHealth(network)),
      device: portOf(network.name),
    })),
  }
}

/** The settings that a host could not apply, each as a sentence. */
export const failuresOf = ({ uplinks, networks }: HostNetworkState, hostName: string): string[] =>
  [...uplinks, ...networks]
    .filter(({ status }) => status === 'failed')
    .map(({ name, problem }) => `"${name}" on ${hostName}: ${problem}`)
