import { useQuery } from '@tanstack/react-query'
import type { Host } from '../../../../mgmt/api-types.ts'
import { DEFAULT_LAYOUT } from '../../../../mgmt/src/host/keyboard/keyboard.rules.ts'
import { queries } from '../../api/queries.ts'
import { Combobox } from '../../ui/Combobox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { hostNameProblem } from '../cluster/host-name.ts'
import { ManagementForm } from '../hosts/network/ManagementForm.tsx'
import type { InstallDraft } from './install-draft.ts'

/** The name, time zone and network of the installed host. */
export function NetworkStep(props: {
  host: Host
  draft: InstallDraft
  onChange: (draft: InstallDraft) => void
  /** By field of the answer file. */
  errors: Readonly<Record<string, string>>
}) {
  const { host, draft, onChange, errors } = props
  const keeps = draft.policy === 'keep-data'
  const zones = useQuery(queries.timeZones(host.id))
  const keyboard = useQuery(queries.keyboard(host.id))
  const layouts = [
    ...(keeps ? [{ value: '', label: 'Keep the current layout' }] : []),
    ...(keyboard.data?.layouts ?? []).map(({ id, name }) => ({ value: id, label: name })),
  ]
  const items = (zones.data ?? [draft.timeZone]).map(zone => ({ value: zone, label: zone }))
  const ofNetwork = Object.fromEntries(
    Object.entries(errors).map(([field, message]) => [field.replace(/^network\./, 'config.'), message]),
  )
  return (
    <div className="flex flex-col gap-4">
      <Field
        label="Host name"
        hint={keeps ? 'Leave empty to keep the current name.' : 'Leave empty to choose it at setup.'}
        error={errors.hostName ?? hostNameProblem(draft.hostName, false)}
      >
        <Input value={draft.hostName} onChange={event => onChange({ ...draft, hostName: event.target.value.trim() })} />
      </Field>
      <Field
        label="Keyboard layout"
        hint="For the keyboard attached to the host, which is used to enter a passphrase at boot."
        error={errors.keyboard}
      >
        <Combobox
          items={layouts}
          value={draft.keyboard || (keeps ? '' : DEFAULT_LAYOUT)}
          onChange={keyboard => onChange({ ...draft, keyboard: keyboard ?? draft.keyboard })}
        />
      </Field>
      <Field label="Time zone" error={errors.timeZone}>
        <Combobox
          items={items}
          value={draft.timeZone}
          onChange={zone => onChange({ ...draft, timeZone: zone ?? draft.timeZone })}
        />
      </Field>
      <Field
        label="Time servers"
        hint="Separated by spaces. Leave empty to use the servers from DHCP, or Debian's public pool."
        error={Object.entries(errors).find(([field]) => field.startsWith('ntp.'))?.[1]}
      >
        <Input
          mono
          value={draft.timeServers}
          onChange={event => onChange({ ...draft, timeServers: event.target.value })}
        />
      </Field>
      <ManagementForm
        host={host}
        draft={draft.network}
        onChange={values => onChange({ ...draft, network: { ...draft.network, ...values } })}
        errors={ofNetwork}
      />
    </div>
  )
}
