import { netmask, parseAddress, parseSubnet } from '../core/lib/ip.ts'
import { dnsmasqDhcpOptions } from './dhcp/options.render.ts'
import { gatewayOf, type NatConfig, natOf, servesDns } from './nat.rules.ts'
import type { NetworkSpec } from './network.driver.ts'

const LEASE_TIME = '12h'
/** More than enough for the guests of a host, and a limit for a guest that requests address after address. */
const MAX_LEASES = 8_192

/** MTU that guests assume by default. */
const ETHERNET_MTU = 1500

export const dnsmasqUnit = (networkId: string) => `limiquantix-dhcp@${networkId}.service`

export interface DnsmasqOptions {
  leaseFile: string
  /** With the static addresses of guests. */
  hostsFile?: string
  /** With the names of the VMs in an overlay network. */
  nameFiles?: { hosts: string; servers: string }
  /** MTU of the uplink: larger packets of guests would be dropped there. */
  mtu: number
}

function dhcpLines(
  config: NatConfig,
  dhcp: NonNullable<NatConfig['dhcp']>,
  { leaseFile, hostsFile, mtu }: DnsmasqOptions,
) {
  const { rangeStart, rangeEnd } = dhcp
  const gateway = gatewayOf(config)
  const dns = config.dnsServers.length === 0 ? [gateway] : config.dnsServers
  const count = parseAddress(rangeEnd) - parseAddress(rangeStart) + 1
  return [
    'dhcp-authoritative',
    'no-ping',
    // Clones of a guest may all have its client id. They have MAC addresses of their own.
    'dhcp-ignore-clid',
    // A guest that requests addresses in a loop must not flood the host's log.
    'quiet-dhcp',
    `dhcp-range=${rangeStart},${rangeEnd},${netmask(parseSubnet(config.subnet))},${LEASE_TIME}`,
    `dhcp-lease-max=${Math.min(count, MAX_LEASES)}`,
    `dhcp-option=option:router,${gateway}`,
    `dhcp-option=option:dns-server,${dns.join(',')}`,
    ...(mtu < ETHERNET_MTU ? [`dhcp-option-force=option:mtu,${mtu}`] : []),
    ...dnsmasqDhcpOptions(config),
    ...(hostsFile ? [`dhcp-hostsfile=${hostsFile}`] : []),
    `dhcp-leasefile=${leaseFile}`,
  ]
}

/**
 * dnsmasq's configuration for a network behind this host; undefined when the network needs neither DHCP nor DNS. All values are
 * generated or validated.
 */
export function renderDnsmasq(spec: NetworkSpec, options: DnsmasqOptions): string | undefined {
  const { id, bridge } = spec
  const { nameFiles } = options
  const config = natOf(spec.config)
  if (config === undefined || (config.dhcp === null && !servesDns(config))) return undefined
  return [
    `# DHCP and DNS of the network ${id}. Written by limiquantixd; changes are lost.`,
    `interface=${bridge}`,
    'except-interface=lo',
    'bind-dynamic',
    // 0 disables DNS, when guests use other servers.
    `port=${servesDns(config) ? 53 : 0}`,
    'no-hosts',
    'domain-needed',
    'bogus-priv',
    ...(nameFiles ? [`addn-hosts=${nameFiles.hosts}`, `servers-file=${nameFiles.servers}`] : []),
    ...(config.dhcp === null ? [] : dhcpLines(config, config.dhcp, options)),
    'pid-file=',
    '',
  ].join('\n')
}
