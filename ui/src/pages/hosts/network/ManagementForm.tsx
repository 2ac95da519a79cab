import { BOND_MODES } from '../../../../../installer/bond.labels.ts'
import type { Host } from '../../../../../mgmt/api-types.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { Select } from '../../../ui/Select.tsx'
import { errorOf, type ManagementDraft } from './management-form.ts'

const OVER = [
  { value: 'automatic', label: 'First interface with a link' },
  { value: 'card', label: 'Single interface' },
  { value: 'bond', label: 'Bond of several interfaces' },
] as const

type Props = {
  host: Host
  draft: ManagementDraft
  onChange: (values: Partial<ManagementDraft>) => void
  errors: Readonly<Record<string, string>>
}

function Interfaces({ host, draft, onChange, errors }: Props) {
  const nics = host.state.nics.filter(({ driver }) => driver !== 'bridge')
  if (draft.over === 'automatic') return null
  if (draft.over === 'card') {
    const options = nics.map(({ name, mac, up }) => ({ value: name, label: `${name}, ${mac}${up ? '' : ', no link'}` }))
    const known = options.some(({ value }) => value === draft.card)
    const all = known || draft.card === '' ? options : [...options, { value: draft.card, label: draft.card }]
    return (
      <Field label="Network interface" error={errorOf(errors, 'card')}>
        <Select placeholder="Choose" options={all} value={draft.card} onChange={card => onChange({ card })} />
      </Field>
    )
  }
  const toggle = (name: string, on: boolean) =>
    onChange({ cards: on ? [...draft.cards, name] : draft.cards.filter(card => card !== name) })
  return (
    <>
      <fieldset className="flex flex-col gap-1.5">
        <legend className="mb-1 text-sm font-medium">Network interfaces</legend>
        {nics.map(({ name, mac, up }) => (
          <Checkbox
            key={name}
            label={name}
            hint={`${mac}${up ? '' : ', no link'}`}
            checked={draft.cards.includes(name) || draft.cards.includes(mac)}
            onChange={on => toggle(name, on)}
          />
        ))}
        {errorOf(errors, 'bond') && <p className="text-xs text-bad">{errorOf(errors, 'bond')}</p>}
      </fieldset>
      <Field label="Mode" hint={BOND_MODES.find(({ value }) => value === draft.mode)?.needs}>
        <Select options={BOND_MODES} value={draft.mode} onChange={mode => onChange({ mode })} />
      </Field>
    </>
  )
}

/** The host's own network configuration. */
export function ManagementForm(props: Props) {
  const { draft, onChange, errors } = props
  const text = (field: 'vlan' | 'addresses' | 'gateway' | 'gateway6' | 'dns') => ({
    value: draft[field],
    onChange: (event: React.ChangeEvent<HTMLInputElement>) => onChange({ [field]: event.target.value }),
  })
  return (
    <div className="flex flex-col gap-4">
      <RadioCards
        label="Address"
        value={draft.method}
        onChange={method => onChange({ method })}
        cards={[
          { value: 'dhcp', label: 'DHCP', description: 'The address is assigned by a DHCP server.' },
          { value: 'static', label: 'Static', description: 'The host uses the addresses that you enter.' },
        ]}
      />
      {draft.method === 'static' && (
        <>
          <Field
            label="Addresses"
            error={errorOf(errors, 'addresses')}
            hint="In CIDR notation, for example 192.0.2.10/24; separate several with spaces."
          >
            <Input mono {...text('addresses')} />
          </Field>
          <div className="grid gap-4 sm:grid-cols-2">
            <Field label="Gateway" error={errorOf(errors, 'gateway')}>
              <Input mono placeholder="None" {...text('gateway')} />
            </Field>
            <Field label="IPv6 gateway" error={errorOf(errors, 'gateway6')}>
              <Input mono placeholder="None" {...text('gateway6')} />
            </Field>
          </div>
          <Field label="DNS servers" error={errorOf(errors, 'dns')} hint="Up to four, separated by spaces.">
            <Input mono placeholder="None" {...text('dns')} />
          </Field>
        </>
      )}
      <Field label="Network interface">
        <Select options={OVER} value={draft.over} onChange={over => onChange({ over })} />
      </Field>
      <Interfaces {...props} />
      <Field
        label="VLAN"
        error={errorOf(errors, 'vlan')}
        hint="1 to 4094, for the host's own traffic. Networks of virtual machines are not affected."
      >
        <Input inputMode="numeric" placeholder="None" {...text('vlan')} />
      </Field>
    </div>
  )
}
