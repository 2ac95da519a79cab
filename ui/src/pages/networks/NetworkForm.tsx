import { useQuery } from '@tanstack/react-query'
import { ETHERNET_MTU, GUEST_MTU, OVERHEAD } from '../../../../mgmt/src/network/overlay/mtu.rules.ts'
import { useMayEverywhere } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { Field } from '../../ui/Field.tsx'
import { Input, TextArea } from '../../ui/Input.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { Switch } from '../../ui/Switch.tsx'
import { UplinkField } from '../host-networks/UplinkField.tsx'
import { DhcpFields } from './DhcpFields.tsx'
import { derived, isPublic, type NetworkDraft, vlansOf } from './network-form.ts'
import { trunkText } from './network-view.ts'

type Props = {
  draft: NetworkDraft
  onChange: (values: Partial<NetworkDraft>) => void
  /** The type of an existing network cannot be changed. */
  fixedType: boolean
}

/** 4095 or a list makes a trunk, which users should notice before they save. */
function vlanHint(draft: NetworkDraft): string {
  const vlans = vlansOf(draft)
  if ('trunk' in vlans && vlans.trunk !== undefined) return `This creates a trunk of ${trunkText(vlans.trunk)}.`
  return '1 to 4094. Leave empty for untagged traffic only.'
}

/** Fields of a network; empty ones are derived from the subnet. */
export function NetworkForm({ draft, onChange, fixedType }: Props) {
  // Members of projects can only create overlay networks, and choose no IPv6 subnet.
  const isAdministrator = useMayEverywhere('networks:write')
  const hasChoice = isAdministrator && !fixedType
  const cluster = useQuery(queries.cluster()).data
  const filled = derived(draft)
  const text = (field: Exclude<keyof NetworkDraft, 'isTrunk' | 'dhcp'>) => ({
    value: draft[field],
    onChange: (event: React.ChangeEvent<HTMLInputElement>) => onChange({ [field]: event.target.value }),
  })
  return (
    <div className="flex flex-col gap-4">
      <Field label="Name" name="name" required>
        <Input {...text('name')} />
      </Field>
      {hasChoice && (
        <RadioCards
          label="Type"
          columns={1}
          value={draft.type}
          onChange={type => onChange({ type })}
          cards={[
            {
              value: 'bridged',
              label: 'Bridged',
              description: "VMs connect directly to the host's physical network and get their addresses there.",
            },
            {
              value: 'nat',
              label: 'NAT',
              description: 'A private network behind the host, with DHCP and a gateway.',
            },
            {
              value: 'overlay',
              label: 'Overlay',
              description:
                'A private network that spans all hosts of the cluster. VMs keep their addresses when they are ' +
                'migrated.',
            },
            {
              value: 'layer2',
              label: 'Layer-2 overlay',
              description:
                'A plain switch that spans all hosts. A VM of yours, such as a firewall, provides the gateway and DHCP.',
            },
          ]}
        />
      )}
      {hasChoice && draft.type === 'nat' && cluster && cluster.members.length > 1 && (
        <Notice tone="info" title={`It is created on ${cluster.members.find(({ id }) => id === cluster.hostId)?.name}`}>
          Only VMs on that host can use it. For another host, log in there. An overlay network spans all hosts.
        </Notice>
      )}
      {draft.type === 'bridged' && (
        <>
          <UplinkField value={draft.uplink} error={undefined} onChange={uplink => onChange({ uplink })} />
          <Switch
            label="Trunk"
            hint="Guests tag their own traffic, as a firewall or a router does."
            checked={draft.isTrunk}
            onChange={isTrunk => onChange({ isTrunk })}
          />
          {draft.isTrunk ? (
            <Field
              label="Allowed VLANs"
              name="trunk"
              hint="For example 10,20-30. Add 0 for untagged traffic. Leave empty for all VLANs, including the management VLAN."
            >
              <Input mono placeholder="All" {...text('trunk')} />
            </Field>
          ) : (
            <Field label="VLAN" name="vlan" hint={vlanHint(draft)}>
              <Input placeholder="None" {...text('vlan')} />
            </Field>
          )}
        </>
      )}
      {(draft.type === 'nat' || draft.type === 'overlay') && (
        <>
          <Field
            label="Subnet"
            name="subnet"
            hint={
              filled && `The host${draft.type === 'overlay' ? ' of each VM' : ''} is its gateway, ${filled.gateway}.`
            }
          >
            <Input mono {...text('subnet')} />
          </Field>
          {draft.type === 'overlay' && isPublic(draft) && (
            <Notice tone="warn" title="This is a public subnet">
              Use it only if it is yours. The hosts and their VMs will no longer reach these addresses on the internet.
            </Notice>
          )}
          {draft.type === 'overlay' && (
            <Field label="Gateway" name="gateway" hint="Leave empty for the first address of the subnet.">
              <Input mono placeholder={filled?.gateway} {...text('gateway')} />
            </Field>
          )}
          {draft.type === 'overlay' && isAdministrator && (
            <Field
              label="IPv6 prefix"
              name="subnet6"
              hint="A /64, such as fd12:3456:789a:1::/64. VMs get their addresses by DHCPv6. If its router has an IPv6 uplink, they can be reached from outside."
            >
              <Input mono placeholder="None" {...text('subnet6')} />
            </Field>
          )}
          {draft.type === 'nat' && (
            <Switch
              label="DHCP"
              hint="Assigns addresses to the VMs. Without it, configure each guest manually."
              checked={draft.dhcp}
              onChange={dhcp => onChange({ dhcp })}
            />
          )}
          {draft.type === 'nat' && draft.dhcp && (
            <div className="grid gap-4 sm:grid-cols-2">
              <Field label="First address" name="rangeStart">
                <Input mono placeholder={filled?.rangeStart} {...text('rangeStart')} />
              </Field>
              <Field label="Last address" name="rangeEnd">
                <Input mono placeholder={filled?.rangeEnd} {...text('rangeEnd')} />
              </Field>
            </div>
          )}
          {(draft.type === 'overlay' || draft.dhcp) && (
            <Field
              label="DNS servers"
              name="dnsServers"
              hint="Up to four, separated by spaces. Leave empty to use the host."
            >
              <Input mono placeholder={filled?.gateway} {...text('dnsServers')} />
            </Field>
          )}
          {(draft.type === 'overlay' || draft.dhcp) && <DhcpFields draft={draft} onChange={onChange} />}
        </>
      )}
      {draft.type === 'overlay' && !fixedType && (
        <Field
          label="MTU"
          name="mtu"
          hint={`Enter 1500 if a router will connect it to an uplink. For full speed, the network between the hosts needs ${OVERHEAD} bytes more. It cannot be changed later.`}
        >
          <Input inputMode="numeric" placeholder={String(GUEST_MTU)} {...text('mtu')} />
        </Field>
      )}
      {draft.type === 'layer2' && !fixedType && (
        <Field
          label="MTU"
          name="mtu"
          hint={`For full speed, the network between the hosts needs ${OVERHEAD} bytes more. It cannot be changed later.`}
        >
          <Input inputMode="numeric" placeholder={String(ETHERNET_MTU)} {...text('mtu')} />
        </Field>
      )}
      <Field label="Description">
        <TextArea
          rows={2}
          value={draft.description}
          onChange={event => onChange({ description: event.target.value })}
        />
      </Field>
    </div>
  )
}
