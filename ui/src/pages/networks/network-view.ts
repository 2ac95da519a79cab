import type { Network, Vm } from '../../../../mgmt/api-types.ts'
import { isInCidr } from '../../../../mgmt/src/core/lib/ip.ts'
import { natOf, subnet6Of } from '../../../../mgmt/src/network/nat.rules.ts'
import { ALL } from '../../../../mgmt/src/network/vlan.rules.ts'
import type { Tone } from '../../ui/Badge.tsx'

export const TYPE_LABELS = { bridged: 'Bridged', nat: 'NAT', overlay: 'Overlay', layer2: 'Layer-2 overlay' } as const

/** Colour and label of each status. */
export const STATUS_VIEWS: Record<Network['state']['status'], { tone: Tone; label: string }> = {
  active: { tone: 'ok', label: 'Active' },
  degraded: { tone: 'warn', label: 'Degraded' },
  down: { tone: 'bad', label: 'Down' },
}

export const trunkText = (trunk: string): string =>
  trunk === ALL ? 'all VLANs' : `${/\D/.test(trunk) ? 'VLANs' : 'VLAN'} ${trunk.replaceAll(',', ', ')}`

/** The VLAN or subnet, which distinguishes networks of the same type. */
export function segmentOf({ config }: Pick<Network, 'config'>): string {
  if (config.type === 'layer2') return 'No subnet'
  if (config.type !== 'bridged') return config.subnet
  if (config.trunk !== undefined) return `Trunk of ${trunkText(config.trunk)}`
  return config.vlan === null ? 'No VLAN' : `VLAN ${config.vlan}`
}

/** The DHCP range; null without DHCP. */
export function rangeOf({ config }: Pick<Network, 'config'>): string | null {
  return config.type === 'nat' && config.dhcp ? `${config.dhcp.rangeStart} – ${config.dhcp.rangeEnd}` : null
}

const subnetsOf = ({ config }: Network) => [natOf(config)?.subnet, subnet6Of(config)].flatMap(each => each ?? [])

/**
 * The addresses that a VM has in one of its networks. The subnets of bridged and layer-2 networks are not known, so in
 * several of them a VM shows only the addresses that are declared for its adapter.
 */
export function addressesIn(
  network: Network,
  { config, state }: Pick<Vm, 'config' | 'state'>,
  all: readonly Network[],
): string[] {
  const own = config.nics.filter(({ networkId }) => networkId === network.id)
  if (own.length === config.nics.length) return state.addresses
  const isIn = (each: Network, address: string) => subnetsOf(each).some(subnet => isInCidr(address, subnet))
  if (subnetsOf(network).length > 0) return state.addresses.filter(address => isIn(network, address))
  const others = config.nics.filter(nic => !own.includes(nic)).map(nic => all.find(({ id }) => id === nic.networkId))
  if (others.every(each => each && subnetsOf(each).length > 0))
    return state.addresses.filter(address => !others.some(each => each && isIn(each, address)))
  return own.flatMap(nic => nic.addresses ?? [])
}
