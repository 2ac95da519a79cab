import type { Network, NetworkConfig } from '../../../../mgmt/api-types.ts'
import { freePart } from '../../../../mgmt/src/access/projects/address-range.rules.ts'
import { parseHostOn } from '../../../../mgmt/src/core/lib/endpoint.ts'
import {
  formatAddress,
  isAddress,
  isPrivate,
  isSubnet,
  parseSubnet,
  withPrefixLength,
} from '../../../../mgmt/src/core/lib/ip.ts'
import { configProblem, subnet6Of, type UsedSubnet } from '../../../../mgmt/src/network/nat.rules.ts'
import { normalSubnet6 } from '../../../../mgmt/src/network/overlay/ipv6/ipv6.rules.ts'
import { ETHERNET_MTU, MTU_RANGE } from '../../../../mgmt/src/network/overlay/mtu.rules.ts'
import { hasSubnet } from '../../../../mgmt/src/network/type.rules.ts'
import { ALL, parseTrunk, parseVlan } from '../../../../mgmt/src/network/vlan.rules.ts'
import { withApiName } from '../../api/shown-names.ts'
import { nameProblem } from '../names.ts'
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
export type NetworkIssues = Partial<Record<keyof NetworkDraft, string>>

/** Whether a router leads to an overlay network is left to the service to check. */
const subnetsOf = (networks: readonly Network[]): UsedSubnet[] =>
  networks.flatMap(({ name, config }) =>
    hasSubnet(config)
      ? [
          {
            subnet: config.subnet,
            subnet6: subnet6Of(config),
            by: `the network "${name}"`,
            isRouted: config.type === 'overlay',
          },
        ]
      : [],
  )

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
    subnet: freeSubnet(subnetsOf(all).map(({ subnet }) => parseSubnet(subnet))) ?? '',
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

const FIELD_OF = {
  subnet: 'subnet',
  subnet6: 'subnet6',
  gateway: 'gateway',
  bootFile: 'bootFile',
  bootServer: 'bootServer',
  'dhcp.rangeStart': 'rangeStart',
  'dhcp.rangeEnd': 'rangeEnd',
  dnsServers: 'dnsServers',
} as const

/** Only checks the format of addresses here; other rules are shared with the service. */
function subnetIssues(draft: NetworkDraft, others: readonly Network[]): NetworkIssues {
  const range = derived(draft)
  const dns = dnsOf(draft)
  if (!isSubnet(subnetOf(draft))) {
    return { subnet: 'Enter the first address and the prefix length, such as 10.77.0.0/24.' }
  }
  if (range && !isAddress(range.gateway)) return { gateway: 'Use an IPv4 address.' }
  const hasRange = draft.type === 'nat' && draft.dhcp
  if (hasRange && range && !isAddress(range.rangeStart)) return { rangeStart: 'Use an IPv4 address.' }
  if (hasRange && range && !isAddress(range.rangeEnd)) return { rangeEnd: 'Use an IPv4 address.' }
  if (!dns.every(isAddress)) return { dnsServers: 'Use IPv4 addresses, separated by spaces.' }
  if (dns.length > 4) return { dnsServers: 'Use at most four.' }
  const problem = configProblem(networkRequest(draft).config, subnetsOf(others))
  return problem === undefined ? {} : { [FIELD_OF[problem.field]]: problem.message }
}

/** Errors by field. `others` are all other networks. */
export function networkIssues(draft: NetworkDraft, others: readonly Network[]): NetworkIssues {
  const names = new Set(others.map(network => withApiName(network).name.toLowerCase()))
  const name = nameProblem(draft.name, names, 'network')
  const issues: NetworkIssues = name ? { name } : {}
  const { min, max } = MTU_RANGE
  const { mtu = min } = mtuIn(draft)
  if (['overlay', 'layer2'].includes(draft.type) && !(Number.isInteger(mtu) && mtu >= min && mtu <= max))
    issues.mtu = `Enter a number from ${min} to ${max}.`
  if (draft.type === 'overlay' && draft.subnet6.trim() !== '' && normalSubnet6(draft.subnet6) === undefined)
    issues.subnet6 = 'Enter a global or unique local /64 prefix, such as fd12:3456:789a:1::/64.'
  if (draft.type === 'layer2') return issues
  if (draft.type !== 'bridged') return { ...issues, ...subnetIssues(draft, others) }
  const vlans = vlansOf(draft)
  if ('problem' in vlans) issues[draft.isTrunk ? 'trunk' : 'vlan'] = vlans.problem
  return issues
}

/** The API request for a valid form. */
export function networkRequest(draft: NetworkDraft): Pick<Network, 'name' | 'config'> {
  const { name, description } = draft
  if (draft.type === 'layer2')
    return { name, config: { type: 'layer2', description, mtu: ETHERNET_MTU, ...mtuIn(draft) } }
  if (draft.type === 'bridged') {
    const vlans = vlansOf(draft)
    if ('problem' in vlans) throw new Error(vlans.problem)
    return {
      name,
      config: { type: 'bridged', description, ...vlans, ...(draft.uplink !== '' && { uplink: draft.uplink }) },
    }
  }
  const options = (draft.type === 'overlay' || draft.dhcp) && dhcpOptionsOf(draft)
  const gateway = gatewayIn(draft)
  const addressed = { description, subnet: subnetOf(draft), dnsServers: dnsOf(draft), ...options }
  const subnet6 = normalSubnet6(draft.subnet6)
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
  const used = subnetsOf(all).map(({ subnet }) => subnet)
  return { ...networkDraft(undefined, []), type: 'overlay', subnet: (range && freePart(range, 24, used)) ?? '' }
}
