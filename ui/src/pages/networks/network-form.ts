import type { Network, NetworkConfig, NetworkCreate } from '../../../../mgmt/api-types.ts'
import { freePart } from '../../../../mgmt/src/access/projects/address-range.rules.ts'
import { parseHostOn } from '../../../../mgmt/src/core/lib/endpoint.ts'
import { formatAddress, isPrivate, isSubnet, parseSubnet, withPrefixLength } from '../../../../mgmt/src/core/lib/ip.ts'
import { ETHERNET_MTU } from '../../../../mgmt/src/network/overlay/mtu.rules.ts'
import { hasSubnet } from '../../../../mgmt/src/network/type.rules.ts'
import { ALL, parseTrunk, parseVlan } from '../../../../mgmt/src/network/vlan.rules.ts'
import { type DhcpDraft, dhcpDraft, dhcpOptionsOf } from './dhcp-form.ts'
import { defaultRange, freeSubnet } from './ipv4.ts'

/** Form values of a network. */
export type NetworkDraft = DhcpDraft & {
  name: string
  type: NetworkConfig['type']
  description: string
  /** Empty for the management uplink. */
  uplink: string
  vlan: string
  isTrunk: boolean
  /** Empty for all VLANs. */
  trunk: string
  subnet: string
  /** Empty for the first address. */
  gateway: string
  /** Empty without IPv6. */
  subnet6: string
  dhcp: boolean
  /** Empty values are derived from the subnet. */
  rangeStart: string
  rangeEnd: string
  /** Separated by spaces or commas. */
  dnsServers: string
  /** Empty for the default. */
  mtu: string
}

const subnetsOf = (networks: readonly Network[]) =>
  networks.flatMap(({ config }) => (hasSubnet(config) ? config.subnet : []))

/** Initial form values for a new or existing network. */
export function networkDraft(existing: Network | undefined, all: readonly Network[]): NetworkDraft {
  const blank: NetworkDraft = {
    name: '',
    type: 'bridged',
    description: '',
    uplink: '',
    vlan: '',
    isTrunk: false,
    trunk: '',
    subnet: freeSubnet(subnetsOf(all).map(parseSubnet)) ?? '',
    gateway: '',
    subnet6: '',
    dhcp: true,
    rangeStart: '',
    rangeEnd: '',
    dnsServers: '',
    mtu: '',
    ...dhcpDraft({}),
  }
  if (!existing) return blank
  const { config } = existing
  const common = { ...blank, name: existing.name, type: config.type, description: config.description }
  if (config.type === 'layer2') return { ...common, mtu: String(config.mtu) }
  if (config.type === 'bridged') {
    const { vlan, trunk, uplink = '' } = config
    if (trunk === undefined) return { ...common, uplink, vlan: String(vlan ?? '') }
    return { ...common, uplink, isTrunk: true, trunk: trunk === ALL ? '' : trunk }
  }
  const { subnet } = config
  const addressed = { ...common, ...dhcpDraft(config), subnet, dnsServers: config.dnsServers.join(' ') }
  if (config.type === 'overlay')
    return { ...addressed, gateway: config.gateway ?? '', subnet6: config.subnet6 ?? '', mtu: String(config.mtu ?? '') }
  return {
    ...addressed,
    dhcp: config.dhcp !== null,
    rangeStart: config.dhcp?.rangeStart ?? '',
    rangeEnd: config.dhcp?.rangeEnd ?? '',
  }
}

export const vlansOf = (draft: NetworkDraft) =>
  draft.isTrunk ? parseTrunk(draft.trunk.trim() || ALL) : parseVlan(draft.vlan)

const mtuIn = ({ mtu }: NetworkDraft) => (mtu.trim() === '' ? {} : { mtu: Number(mtu) })

const subnetOf = (draft: NetworkDraft) => withPrefixLength(draft.subnet)

/** NSX writes a gateway with its prefix length. */
const gatewayIn = ({ type, gateway }: NetworkDraft) => (type === 'overlay' ? gateway.trim().replace(/\/\d+$/, '') : '')

export const isPublic = (draft: NetworkDraft): boolean =>
  isSubnet(subnetOf(draft)) && !isPrivate(parseSubnet(subnetOf(draft)))

/** Defaults for empty fields; undefined while the subnet is invalid. */
export function derived(draft: NetworkDraft): { gateway: string; rangeStart: string; rangeEnd: string } | undefined {
  if (!isSubnet(subnetOf(draft))) return undefined
  const subnet = parseSubnet(subnetOf(draft))
  if (subnet.prefix > 29) return undefined
  const range = defaultRange(subnet)
  return {
    gateway: gatewayIn(draft) || formatAddress(subnet.first + 1),
    rangeStart: draft.rangeStart.trim() || range.rangeStart,
    rangeEnd: draft.rangeEnd.trim() || range.rangeEnd,
  }
}

/** DNS servers without the default port. */
const dnsOf = (draft: NetworkDraft): string[] =>
  draft.dnsServers
    .split(/[\s,;]+/)
    .filter(Boolean)
    .map(text => {
      const found = parseHostOn(53, text)
      return 'host' in found ? found.host : text
    })

/** The API request. What cannot be read is sent as it was typed, so that the service refuses it. */
export function networkRequest(draft: NetworkDraft): NetworkCreate {
  const { name, description } = draft
  if (draft.type === 'layer2')
    return { name, config: { type: 'layer2', description, mtu: ETHERNET_MTU, ...mtuIn(draft) } }
  if (draft.type === 'bridged') {
    const parsed = vlansOf(draft)
    const typed = draft.isTrunk ? { trunk: draft.trunk } : { vlan: draft.vlan }
    const vlans = 'problem' in parsed ? typed : parsed
    return {
      name,
      config: { type: 'bridged', description, ...vlans, ...(draft.uplink !== '' && { uplink: draft.uplink }) },
    }
  }
  const options = (draft.type === 'overlay' || draft.dhcp) && dhcpOptionsOf(draft)
  const gateway = gatewayIn(draft)
  const addressed = { description, subnet: subnetOf(draft), dnsServers: dnsOf(draft), ...options }
  const subnet6 = draft.subnet6.trim()
  if (draft.type === 'overlay')
    return {
      name,
      config: {
        type: 'overlay',
        ...addressed,
        ...(gateway && { gateway }),
        ...(subnet6 && { subnet6 }),
        ...mtuIn(draft),
      },
    }
  const range = draft.dhcp ? derived(draft) : undefined
  return {
    name,
    config: {
      type: 'nat',
      ...addressed,
      dhcp: range ? { rangeStart: range.rangeStart, rangeEnd: range.rangeEnd } : null,
    },
  }
}

/** Members can only create overlay networks, in the address range of their project. */
export function privateDraft(range: string | null | undefined, all: readonly Network[]): NetworkDraft {
  return {
    ...networkDraft(undefined, []),
    type: 'overlay',
    subnet: (range && freePart(range, 24, subnetsOf(all))) ?? '',
  }
}
