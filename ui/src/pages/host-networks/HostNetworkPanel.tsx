import type { HostNetworkOverview, HostNetworkPurpose } from '../../../../mgmt/api-types.ts'
import type { Tagged } from '../../api/client.ts'
import { useForm } from '../../forms/useForm.ts'
import { Button } from '../../ui/Button.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { ChangePanel, Group, placeOf, proposeChange, readOverview } from './ChangePanel.tsx'
import { draftIssues, filledFromRange, hostNetworkDraft, hostNetworkOf, withNetwork } from './host-network-form.ts'
import { PURPOSES } from './host-network-view.ts'
import { RouteFields } from './RouteFields.tsx'
import { UplinkField } from './UplinkField.tsx'

type Props = { overview: Tagged<HostNetworkOverview>; index: number; onClose: () => void }

/** Creates a host network, or edits the one at `index`. */
export function HostNetworkPanel({ overview, index, onClose }: Props) {
  const { config, hosts } = overview
  const existing = config.networks[index]
  const form = useForm({
    resource: overview,
    read: readOverview,
    toDraft: ({ config }) => ({
      ...hostNetworkDraft(config.networks[placeOf(existing, config.networks)]),
      seconds: '120',
    }),
    save: (draft, { current: { config }, ifMatch }) =>
      proposeChange(
        withNetwork(config, placeOf(existing, config.networks), hostNetworkOf(draft)),
        ifMatch,
        Number(draft.seconds),
      ),
    refresh: [['hosts']],
    onSuccess: onClose,
  })
  const { draft, change, text } = form
  const toggle = (purpose: HostNetworkPurpose, isOn: boolean) =>
    change({ purposes: isOn ? [...draft.purposes, purpose] : draft.purposes.filter(each => each !== purpose) })
  const network = hostNetworkOf(draft)
  const hostIds = hosts.filter(({ isWitness }) => !isWitness).map(({ hostId }) => hostId)
  return (
    <ChangePanel
      title={existing ? `Edit ${existing.name}` : 'Create host network'}
      form={form}
      path={`networks.${index}`}
      entries={network.hosts}
      issues={draftIssues(draft)}
      onClose={onClose}
    >
      {errors => (
        <>
          <Field label="Name" error={errors.name} required>
            <Input {...text('name')} />
          </Field>
          <Group legend="Purposes" error={errors.purposes}>
            {(Object.keys(PURPOSES) as HostNetworkPurpose[]).map(purpose => (
              <Checkbox
                key={purpose}
                {...PURPOSES[purpose]}
                checked={draft.purposes.includes(purpose)}
                onChange={isOn => toggle(purpose, isOn)}
              />
            ))}
          </Group>
          <UplinkField error={errors.uplink} {...form.field('uplink')} />
          <div className="grid gap-4 sm:grid-cols-2">
            <Field label="VLAN" error={errors.vlan} hint="Leave empty for untagged traffic.">
              <Input inputMode="numeric" placeholder="None" {...text('vlan')} />
            </Field>
            <Field label="MTU" error={errors.mtu} hint="9000 for jumbo frames.">
              <Input inputMode="numeric" {...text('mtu')} />
            </Field>
          </div>
          <Field label="Subnet" error={errors.subnet} hint="For example 10.10.0.0/24." required>
            <Input mono {...text('subnet')} />
          </Field>
          <Group legend="Address range" error={errors.addressRange}>
            <p className="text-xs text-ink-3">Optional. Hosts that join later take the first free address.</p>
            <div className="grid gap-4 sm:grid-cols-2">
              <Field label="First address">
                <Input mono {...text('first')} />
              </Field>
              <Field label="Last address">
                <Input mono {...text('last')} />
              </Field>
            </div>
          </Group>
          <Group legend="Addresses of the hosts" error={errors.hosts}>
            <div className="grid gap-x-4 gap-y-2 sm:grid-cols-2">
              {hosts.map(({ hostId, hostName }) => (
                <Field key={hostId} label={hostName} error={errors[hostId]}>
                  <Input
                    mono
                    placeholder="Not connected"
                    value={draft.addresses[hostId] ?? ''}
                    onChange={event => change({ addresses: { ...draft.addresses, [hostId]: event.target.value } })}
                  />
                </Field>
              ))}
            </div>
            <Button
              size="sm"
              className="mt-1 self-start"
              disabledReason={draft.first.trim() && draft.last.trim() ? null : 'Enter an address range first'}
              onClick={() => change({ addresses: filledFromRange(draft, hostIds) })}
            >
              Assign from range
            </Button>
          </Group>
          <RouteFields routes={draft.routes} error={errors.routes} onChange={routes => change({ routes })} />
        </>
      )}
    </ChangePanel>
  )
}
