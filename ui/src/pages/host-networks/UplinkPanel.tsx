import { BOND_MODES } from '../../../../installer/bond.labels.ts'
import type { HostNetworkOverview } from '../../../../mgmt/api-types.ts'
import { interfacesOf, named } from '../../../../mgmt/src/network/host-networks/host-network.rules.ts'
import type { Tagged } from '../../api/client.ts'
import { useForm } from '../../forms/useForm.ts'
import { Button } from '../../ui/Button.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'
import { ChangePanel, Group, placeOf, proposeChange, readOverview } from './ChangePanel.tsx'
import { draftIssues, uplinkDraft, uplinkOf, withUplink } from './host-network-form.ts'
import { type HostEntry, linkText } from './host-network-view.ts'

type Props = { overview: Tagged<HostNetworkOverview>; index: number; onClose: () => void }

/** Creates an uplink, or edits the one at `index`. */
export function UplinkPanel({ overview, index, onClose }: Props) {
  const { config, hosts } = overview
  const existing = config.uplinks[index]
  const form = useForm({
    resource: overview,
    read: readOverview,
    toDraft: ({ config }) => ({ ...uplinkDraft(config.uplinks[placeOf(existing, config.uplinks)]), seconds: '120' }),
    save: (draft, { current: { config }, ifMatch }) =>
      proposeChange(
        withUplink(config, placeOf(existing, config.uplinks), uplinkOf(draft)),
        ifMatch,
        Number(draft.seconds),
      ),
    refresh: [['hosts']],
    onSuccess: onClose,
  })
  const { draft, change } = form
  const uplink = uplinkOf(draft)
  const chosen = (hostId: string) => draft.interfaces[hostId] ?? []

  /** Its free interfaces, and those of this uplink, even if they are missing. */
  const choicesOf = ({ hostId, state }: HostEntry) => {
    const taken = [
      ...(state?.management.interfaces ?? []),
      ...config.uplinks.filter(each => each !== existing).flatMap(each => interfacesOf(each, hostId)),
    ]
    const free = (state?.interfaces ?? []).map(({ name }) => name).filter(name => !taken.includes(name))
    return [...new Set([...free, ...(existing ? interfacesOf(existing, hostId) : [])])]
  }
  const toggle = (hostId: string, name: string, isOn: boolean) => {
    const names = isOn ? [...chosen(hostId), name] : chosen(hostId).filter(each => each !== name)
    change({ interfaces: { ...draft.interfaces, [hostId]: names } })
  }
  const copyToAll = (names: readonly string[]) => {
    const fitting = hosts.filter(host => names.every(name => choicesOf(host).includes(name)))
    change({ interfaces: { ...draft.interfaces, ...Object.fromEntries(fitting.map(({ hostId }) => [hostId, names])) } })
  }
  const hintOf = ({ state }: HostEntry, name: string) => {
    const found = named(state?.interfaces ?? [], name)
    return found ? `${found.mac}, ${linkText(found)}` : 'Not reported'
  }
  const model = hosts.find(({ hostId }) => chosen(hostId).length > 0)

  return (
    <ChangePanel
      title={existing ? `Edit ${existing.name}` : 'Create uplink'}
      form={form}
      path={`uplinks.${index}`}
      entries={uplink.hosts}
      issues={draftIssues(draft)}
      onClose={onClose}
    >
      {errors => (
        <>
          <Field label="Name" error={errors.name} required>
            <Input {...form.text('name')} />
          </Field>
          <p className={errors.hosts ? 'text-bad' : 'text-ink-2'}>
            {errors.hosts ?? 'Select the network interfaces of each host. Two or more form a bond.'}
          </p>
          {hosts.map(host => (
            <Group key={host.hostId} legend={host.hostName} error={errors[host.hostId]}>
              {choicesOf(host).length === 0 && (
                <p className="text-xs text-ink-3">{host.problem ?? 'All of its network interfaces are in use.'}</p>
              )}
              <div className="grid gap-1.5 sm:grid-cols-2">
                {choicesOf(host).map(name => (
                  <Checkbox
                    key={name}
                    label={name}
                    hint={hintOf(host, name)}
                    checked={chosen(host.hostId).includes(name)}
                    onChange={isOn => toggle(host.hostId, name, isOn)}
                  />
                ))}
              </div>
              {host === model && hosts.length > 1 && (
                <Button size="sm" className="self-start" onClick={() => copyToAll(chosen(host.hostId))}>
                  Use on all hosts
                </Button>
              )}
            </Group>
          ))}
          {uplink.hosts.some(({ interfaces }) => interfaces.length > 1) && (
            <Field label="Bond mode" hint={BOND_MODES.find(({ value }) => value === draft.bondMode)?.needs}>
              <Select options={BOND_MODES} {...form.field('bondMode')} />
            </Field>
          )}
          <Field label="MTU for VMs" error={errors.mtu} hint="Host networks on this uplink have their own MTU.">
            <Input inputMode="numeric" {...form.text('mtu')} />
          </Field>
        </>
      )}
    </ChangePanel>
  )
}
