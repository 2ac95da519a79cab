import { useState } from 'react'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import type { DhcpDraft } from './dhcp-form.ts'

const FIELDS = [
  { field: 'domain', label: 'Domain', hint: 'Such as corp.example.' },
  { field: 'searchDomains', label: 'Search domains', hint: 'Separated by spaces.' },
  { field: 'bootFile', label: 'Boot file', hint: 'Such as pxelinux.0, or a URL.' },
  { field: 'bootServer', label: 'Boot server', hint: 'The TFTP server that has the file.' },
] as const

type Props = { draft: DhcpDraft; onChange: (values: Partial<DhcpDraft>) => void }

/** What DHCP tells guests besides their addresses. */
export function DhcpFields({ draft, onChange }: Props) {
  const [isOpen, setOpen] = useState(FIELDS.some(({ field }) => draft[field] !== ''))
  return (
    <details open={isOpen} onToggle={event => setOpen(event.currentTarget.open)}>
      <summary className="text-sm font-medium select-none">DHCP options</summary>
      <div className="mt-3 grid gap-4 sm:grid-cols-2">
        {FIELDS.map(({ field, label, hint }) => (
          <Field key={field} label={label} hint={hint} name={field}>
            <Input mono value={draft[field]} onChange={event => onChange({ [field]: event.target.value })} />
          </Field>
        ))}
      </div>
    </details>
  )
}
