import type { ComponentProps } from 'react'
import type { NetworkAdapter, SecurityGroup, SecurityRule } from '../../../../mgmt/api-types.ts'
import type { StateBadge } from '../../ui/StateBadge.tsx'

type View = ComponentProps<typeof StateBadge>

const MODE_VIEWS: Record<SecurityGroup['config']['mode'], View> = {
  enforce: { tone: 'ok', label: 'Enforced' },
  log: { tone: 'info', label: 'Log only' },
}

export const modeViewOf = ({ config }: SecurityGroup): View =>
  config.mandatory ? { tone: 'ok', label: 'Mandatory' } : MODE_VIEWS[config.mode]

export const FILTER_VIEWS: Record<NetworkAdapter['status'], View> = {
  open: { tone: 'neutral', label: 'Not filtered' },
  enforced: MODE_VIEWS.enforce,
  logging: MODE_VIEWS.log,
  pending: { tone: 'warn', label: 'Not filtered yet', busy: true },
  blocked: { tone: 'warn', label: 'Blocked until rules load', busy: true },
  outdated: { tone: 'bad', label: 'Rules may be outdated' },
  unsupported: { tone: 'bad', label: 'Not filtered: trunk' },
  unknown: { tone: 'warn', label: 'Host not responding' },
}

export type Service = Pick<SecurityRule, 'protocol' | 'ports'> & { name: string }

const tcp = (name: string, ports: string): Service => ({ name, protocol: 'tcp', ports })
const udp = (name: string, ports: string): Service => ({ name, protocol: 'udp', ports })

/** Presets for rules. */
export const SERVICES: readonly Service[] = [
  tcp('SSH', '22'),
  tcp('Remote Desktop', '3389'),
  tcp('HTTP and HTTPS', '80,443'),
  tcp('HTTPS', '443'),
  { name: 'Ping', protocol: 'icmp', ports: null },
  udp('DNS', '53'),
  udp('NTP', '123'),
  tcp('SMTP', '25,465,587'),
  tcp('LDAP', '389,636'),
  tcp('SMB', '445'),
  tcp('NFS', '2049'),
  tcp('PostgreSQL', '5432'),
  tcp('MySQL', '3306'),
  tcp('SQL Server', '1433'),
  tcp('Redis', '6379'),
  { name: 'VRRP (keepalived)', protocol: 'vrrp', ports: null },
  { name: 'ESP (IPsec)', protocol: 'esp', ports: null },
  { name: 'All traffic', protocol: 'any', ports: null },
]

export const serviceOf = ({ protocol, ports }: Pick<SecurityRule, 'protocol' | 'ports'>): Service | undefined =>
  SERVICES.find(each => each.protocol === protocol && each.ports === ports)

/** The entries of a list that was typed, or pasted from JSON or YAML. A range stays one entry. */
export const entriesOf = (text: string): string[] =>
  text
    .replaceAll(/ ([-–]) /g, '$1')
    .split(/[\s,;"'[\]]+/)
    .filter(Boolean)
