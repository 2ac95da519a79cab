import type { Network } from '../../../../mgmt/api-types.ts'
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
