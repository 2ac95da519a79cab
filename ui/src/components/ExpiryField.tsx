import { useState } from 'react'
import { Field } from '../ui/Field.tsx'
import { Select } from '../ui/Select.tsx'
import { formatDateTime } from '../util/time.ts'

const DAY_MS = 24 * 3_600_000
const CHOICES = [
  { value: 'never', label: 'Never' },
  ...[1, 3, 7, 30].map(days => ({ value: String(days), label: days === 1 ? 'In a day' : `In ${days} days` })),
]

type Props = { hint: string; value: string | null; onChange: (expiresAt: string | null) => void }

/** Chooses when something expires. A time that it has already stays a choice. */
export function ExpiryField({ hint, value, onChange }: Props) {
  const [chosen, setChosen] = useState<{ choice: string; expiresAt: string | null }>()
  const choice = chosen?.expiresAt === value ? chosen.choice : (value ?? 'never')
  const choose = (next: string) => {
    if (next === value) return
    const expiresAt = next === 'never' ? null : new Date(Date.now() + Number(next) * DAY_MS).toISOString()
    setChosen({ choice: next, expiresAt })
    onChange(expiresAt)
  }
  const current = value !== null && choice === value ? [{ value, label: formatDateTime(value) }] : []
  return (
    <Field label="Expires" {...(value !== null && { hint })}>
      <Select options={[...current, ...CHOICES]} value={choice} onChange={choose} />
    </Field>
  )
}
