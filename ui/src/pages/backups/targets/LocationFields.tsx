import { useQuery } from '@tanstack/react-query'
import { fieldErrors } from '../../../api/errors.ts'
import { queries } from '../../../api/queries.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input, TextArea } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { poolOption } from '../../volumes/PoolField.tsx'
import { NumberField } from '../FormDialog.tsx'
import type { LocationDraft } from './target-draft.ts'
import { UsbFields } from './UsbFields.tsx'

type Props = { value: LocationDraft; onChange: (value: LocationDraft) => void; error: unknown }
type TextKey = Exclude<keyof LocationDraft, 'type' | 'lockDays' | 'version' | 'useProxy' | 'drive'>

const VERSIONS = [
  { value: '4', label: 'NFS 4' },
  { value: '3', label: 'NFS 3' },
] as const

export function LocationFields({ value, onChange, error }: Props) {
  const pools = (useQuery(queries.pools()).data ?? []).filter(({ state }) => state.content.includes('images'))
  const errors = fieldErrors(error)
  const change = (part: Partial<LocationDraft>) => onChange({ ...value, ...part })
  const text = (key: TextKey, label: string, placeholder = '') => (
    <Field label={label} error={errors[`location.${key}`]}>
      <Input
        {...((key === 'secretAccessKey' || key === 'password') && { type: 'password', autoComplete: 'new-password' })}
        placeholder={placeholder}
        value={value[key]}
        onChange={event => change({ [key]: event.target.value })}
      />
    </Field>
  )
  if (value.type === 'usb') return <UsbFields value={value} onChange={change} />
  if (value.type === 'pool')
    return (
      <Field
        label="Pool"
        hint="Choose one that does not hold the VMs themselves. A local pool only serves the VMs of its own host."
      >
        <Select
          placeholder="Choose a pool"
          options={pools.map(poolOption)}
          value={value.poolId}
          onChange={poolId => change({ poolId })}
        />
      </Field>
    )
  if (value.type === 'nfs')
    return (
      <div className="grid gap-3 sm:grid-cols-[2fr_1.5fr_1fr]">
        {text('server', 'Export', 'nas.example:/srv/backups')}
        {text('directory', 'Directory')}
        <Field label="Version">
          <Select options={VERSIONS} value={value.version} onChange={version => change({ version })} />
        </Field>
      </div>
    )
  if (value.type === 'smb')
    return (
      <div className="grid gap-3 sm:grid-cols-2">
        {text('share', 'Share', String.raw`\\files.example\backups`)}
        {text('directory', 'Directory')}
        {text('user', 'User', String.raw`CORP\backup`)}
        {text('password', 'Password')}
      </div>
    )
  return (
    <div className="grid gap-3 sm:grid-cols-2">
      {text('endpoint', 'Endpoint', 'https://s3.example.com')}
      {text('region', 'Region', 'Automatic')}
      {text('bucket', 'Bucket')}
      {text('prefix', 'Prefix', 'Optional')}
      {text('accessKeyId', 'Access key ID')}
      {text('secretAccessKey', 'Secret access key')}
      <NumberField
        label="Object Lock"
        hint="Optional. No one can erase backup data during this period, not even you. The bucket must have Object Lock enabled."
        suffix="days"
        min={2}
        max={3650}
        value={value.lockDays}
        onChange={lockDays => change({ lockDays })}
      />
      <Field label="CA certificate" hint="Only for a server with a private CA.">
        <TextArea
          mono
          rows={2}
          value={value.caCertificate}
          onChange={event => change({ caCertificate: event.target.value })}
        />
      </Field>
      <Checkbox
        label="Use the HTTP proxy"
        hint="If one is configured in the settings."
        checked={value.useProxy}
        onChange={useProxy => change({ useProxy })}
      />
    </div>
  )
}
