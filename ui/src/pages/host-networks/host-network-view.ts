import type { HostLinkState, HostNetworkOverview, HostNetworkPurpose, HostPath } from '../../../../mgmt/api-types.ts'
import { named } from '../../../../mgmt/src/network/host-networks/host-network.rules.ts'
import type { Tone } from '../../ui/Badge.tsx'

export type HostEntry = HostNetworkOverview['hosts'][number]

export const MANAGEMENT_UPLINK = 'Management uplink'

export const PURPOSES: Record<HostNetworkPurpose, { label: string; hint: string }> = {
  storage: { label: 'Storage', hint: 'iSCSI, NFS and other storage systems in this subnet.' },
  migration: { label: 'Migration', hint: 'Memory and disks of VMs that migrate between hosts.' },
  cluster: {
    label: 'Cluster',
    hint: 'Keeps quorum and HA heartbeats working when the management network fails. Use a separate uplink.',
  },
  overlay: { label: 'Overlay', hint: 'Encrypted tunnels of overlay networks between hosts.' },
}

export const LINK_VIEWS: Record<HostLinkState['status'], { tone: Tone; label: string }> = {
  active: { tone: 'ok', label: 'Active' },
  degraded: { tone: 'warn', label: 'Degraded' },
  down: { tone: 'bad', label: 'Down' },
  failed: { tone: 'bad', label: 'Not applied' },
  unconfigured: { tone: 'neutral', label: 'Not configured' },
}

export function pathView(path: HostPath | undefined): { tone: Tone; label: string } {
  if (path === undefined) return LINK_VIEWS.unconfigured
  if (!path.up) return LINK_VIEWS.down
  if (path.carries.length === 0) return { tone: 'neutral', label: 'Standby' }
  return { tone: 'ok', label: `Active: ${path.carries.join(', ')}` }
}

const WORST_FIRST = ['failed', 'down', 'degraded', 'unconfigured'] as const

function viewOn(status: HostLinkState['status'], affected: readonly HostEntry[], hosts: readonly HostEntry[]) {
  const { tone, label } = LINK_VIEWS[status]
  const where = affected.length === 1 ? affected[0]?.hostName : `${affected.length} hosts`
  return { tone, label: hosts.length === 1 ? label : `${label} on ${where}` }
}

/** The worst status of an uplink or network on the hosts that respond. */
export function summaryOf(hosts: readonly HostEntry[], list: 'uplinks' | 'networks', name: string) {
  for (const status of WORST_FIRST) {
    const known = hosts.filter(({ isWitness }) => !isWitness || status !== 'unconfigured')
    const affected = known.filter(({ state }) => named(state?.[list] ?? [], name)?.status === status)
    if (affected.length > 0) return viewOn(status, affected, hosts)
  }
  return LINK_VIEWS.active
}

/** The same for the management uplink. */
export function managementSummaryOf(hosts: readonly HostEntry[]) {
  const affected = hosts.filter(
    ({ state }) =>
      state?.management.problem ?? state?.management.interfaces.some(name => !named(state.interfaces, name)?.up),
  )
  return affected.length > 0 ? viewOn('degraded', affected, hosts) : LINK_VIEWS.active
}

export const vlanText = (vlan: number | null): string => (vlan === null ? 'No VLAN' : `VLAN ${vlan}`)

export function linkText({ up, speedMbps }: { up: boolean; speedMbps: number | null }): string {
  if (!up) return 'No link'
  if (speedMbps === null) return 'Link up'
  return speedMbps < 1000 ? `${speedMbps} Mbit/s` : `${speedMbps / 1000} Gbit/s`
}
