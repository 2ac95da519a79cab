import { computerNameFrom } from '../../../../../mgmt/src/model/guest/windows.rules.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { NetworkFields } from '../cloud-init/NetworkFields.tsx'
import type { WindowsDraft, WindowsIssues, WindowsText } from './draft.ts'

type Props = {
  draft: WindowsDraft
  onChange: (values: Partial<WindowsDraft>) => void
  errors: WindowsIssues
  vmName: string
  adapters: number
}

/** The identity that Windows gets from an answer file. */
export function WindowsFields({ draft, onChange, errors, vmName, adapters }: Props) {
  const field = (
    name: WindowsText,
    label: string,
    { hint, placeholder }: { hint?: string; placeholder?: string } = {},
  ) => (
    <Field label={label} error={errors[name]} hint={hint}>
      <Input
        {...(name.endsWith('password') && { type: 'password', autoComplete: 'new-password' })}
        placeholder={placeholder}
        value={draft[name]}
        onChange={event => onChange({ [name]: event.target.value })}
      />
    </Field>
  )
  return (
    <>
      <div className="grid gap-4 sm:grid-cols-2">
        {field('computerName', 'Computer name', {
          hint: 'Up to 15 characters.',
          placeholder: computerNameFrom(vmName),
        })}
        {field('productKey', 'Product key', { hint: 'Leave empty for an evaluation or a volume licence.' })}
        {field('user', 'User', { hint: 'A local administrator.' })}
        {field('password', 'Password', { hint: 'Also for the built-in Administrator.' })}
        {field('language', 'Language', { hint: 'One that this Windows includes.' })}
        {field('locale', 'Keyboard and formats', { placeholder: draft.language })}
        {field('timeZone', 'Time zone', { hint: 'That of the host, such as W. Europe Standard Time.' })}
      </div>
      {adapters > 0 && (
        <NetworkFields
          networks={draft.networks}
          onChange={networks => onChange({ networks })}
          adapters={adapters}
          errors={errors}
        />
      )}
      <Switch label="Join a domain" checked={draft.joinsDomain} onChange={joinsDomain => onChange({ joinsDomain })} />
      {draft.joinsDomain && (
        <div className="grid gap-4 sm:grid-cols-2">
          {field('domain.name', 'Domain', { placeholder: 'corp.example.org' })}
          {field('domain.organisationalUnit', 'Organisational unit', {
            hint: 'Optional.',
            placeholder: 'OU=Servers,DC=corp,DC=example,DC=org',
          })}
          {field('domain.user', 'Domain user', { hint: 'Use an account that can only join computers.' })}
          {field('domain.password', 'Domain password')}
        </div>
      )}
    </>
  )
}
