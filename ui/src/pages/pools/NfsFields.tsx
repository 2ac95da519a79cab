import { useState } from 'react'
import { readExport } from '../../../../mgmt/src/storage/types/nfs/export.rules.ts'
import { TextLink } from '../../components/Link.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'
import { paths } from '../../util/paths.ts'
import type { SourceFieldsProps } from './pool-forms.ts'

const VERSIONS = [
  { value: '4', label: 'NFS 4' },
  { value: '3', label: 'NFS 3, for servers without NFS 4' },
] as const

/** An export of an NFS server. The first field also accepts the complete address, as copied from elsewhere. */
export function NfsFields({ onChange, errors }: SourceFieldsProps) {
  const [fields, setFields] = useState({ server: '', path: '', version: '4' as '3' | '4' })
  const found = readExport(fields.server, fields.path)
  const change = (part: Partial<typeof fields>) => {
    const { server, path, version } = { ...fields, ...part }
    setFields({ server, path, version })
    const isUsable = !('problem' in readExport(server, path))
    onChange(isUsable ? { type: 'nfs', server, ...(path.trim() !== '' && { path }), version } : null)
  }
  // Not while only the name of the server is being typed.
  const isEntered = fields.path !== '' || /\/./.test(fields.server.replace('://', ''))
  const problem = isEntered && 'problem' in found ? found.problem : undefined
  return (
    <>
      <Field
        label="Server"
        error={errors.server ?? (problem && `Check the address: ${problem}.`)}
        hint="Name or IP address, or the whole export: nas.example:/srv/vms"
        required
      >
        <Input value={fields.server} onChange={event => change({ server: event.target.value })} />
      </Field>
      <Field
        label="Exported directory"
        error={errors.path}
        hint={
          <>
            The server must give the hosts and their VMs write access:{' '}
            <TextLink href={paths.help('nfs')}>server settings</TextLink>
          </>
        }
      >
        <Input value={fields.path} onChange={event => change({ path: event.target.value })} />
      </Field>
      <Field label="Version">
        <Select options={VERSIONS} value={fields.version} onChange={version => change({ version })} />
      </Field>
    </>
  )
}
