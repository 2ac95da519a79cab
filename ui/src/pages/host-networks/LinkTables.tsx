import { Pencil, Trash2 } from 'lucide-react'
import type { HostNetworkConfig, Network } from '../../../../mgmt/api-types.ts'
import { isSameName } from '../../../../mgmt/src/network/host-networks/host-network.rules.ts'
import { IconButton } from '../../ui/IconButton.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { type HostEntry, MANAGEMENT_UPLINK, PURPOSES, summaryOf } from './host-network-view.ts'

export type Place = { list: 'uplinks' | 'networks'; index: number }

type Props = {
  config: HostNetworkConfig
  hosts: readonly HostEntry[]
  /** Why nothing can be changed now. */
  denied: string | null
  onEdit: (place: Place) => void
  onDelete: (place: Place) => void
}

function actionsOf({ denied, onEdit, onDelete }: Props, place: Place, name: string, inUse: string | null = null) {
  return (
    <span key="actions" className="flex justify-end gap-1">
      <IconButton label={`Edit ${name}`} icon={<Pencil />} disabledReason={denied} onClick={() => onEdit(place)} />
      <IconButton
        label={`Delete ${name}`}
        icon={<Trash2 />}
        disabledReason={denied ?? inUse}
        onClick={() => onDelete(place)}
      />
    </span>
  )
}

export function HostNetworkTable(props: Props) {
  return (
    <SimpleTable
      label="Host networks"
      head={['Name', 'Status', 'Purposes', 'Uplink', 'VLAN', 'MTU', 'Subnet', '']}
      empty="Storage, migration, cluster and overlay traffic use the management network. Create a host network to separate them."
      rows={props.config.networks.map(({ name, purposes, uplink, vlan, mtu, subnet, routes }, index) => ({
        key: name,
        cells: [
          name,
          <StateBadge key="status" {...summaryOf(props.hosts, 'networks', name)} />,
          purposes.map(purpose => PURPOSES[purpose].label).join(', '),
          uplink ?? MANAGEMENT_UPLINK,
          vlan ?? 'None',
          mtu,
          <span key="subnet" className="font-mono text-xs">
            {subnet}
            {routes?.map(({ destination, gateway }) => (
              <span key={destination} className="block text-ink-2">
                {destination} via {gateway}
              </span>
            ))}
          </span>,
          actionsOf(props, { list: 'networks', index }, name),
        ],
      }))}
    />
  )
}

export function UplinkTable(props: Props & { networks: readonly Network[] }) {
  const usersOf = (uplink: string) =>
    [
      ...props.config.networks.filter(network => isSameName(network.uplink, uplink)),
      ...props.networks.filter(({ config }) => config.type === 'bridged' && isSameName(config.uplink, uplink)),
    ]
      .map(({ name }) => name)
      .join(', ')
  return (
    <SimpleTable
      label="Uplinks"
      head={['Name', 'Status', 'Interfaces', 'Bond mode', 'MTU for VMs', 'Used by', '']}
      empty="All traffic uses the management uplink. Create an uplink to use further network interfaces."
      rows={props.config.uplinks.map(({ name, hosts, bondMode, mtu }, index) => {
        const variants = [...new Set(hosts.map(({ interfaces }) => interfaces.join(', ')))]
        const users = usersOf(name)
        return {
          key: name,
          cells: [
            name,
            <StateBadge key="status" {...summaryOf(props.hosts, 'uplinks', name)} />,
            variants.length > 1 ? 'Differ by host' : (variants[0] ?? 'None'),
            hosts.some(({ interfaces }) => interfaces.length > 1) ? bondMode : 'None',
            mtu,
            users || '–',
            actionsOf(props, { list: 'uplinks', index }, name, users === '' ? null : `In use by ${users}`),
          ],
        }
      })}
    />
  )
}
