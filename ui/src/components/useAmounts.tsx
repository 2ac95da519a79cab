import { useState } from 'react'
import { Field } from '../ui/Field.tsx'
import { Input } from '../ui/Input.tsx'

export type AmountField = {
  label: string
  /** What an empty field means. */
  empty: string
  hint?: string
  suffix?: string
  /** The API's whole units in one that is typed: 1024 for MiB that are shown as GiB. */
  scale?: number
  isWhole?: boolean
}

/** NaN for anything but a number. "1,000" is refused, because it means 1 in half of the world. */
function parse(text: string, { scale, isWhole }: AmountField): number | null {
  if (text === '') return null
  const value = /^[1-9]\d*,\d{3}$/.test(text) ? Number.NaN : Number(text.replace(',', '.'))
  if (!Number.isFinite(value) || value < 0 || (isWhole && !Number.isInteger(value))) return Number.NaN
  return scale ? Math.round(value * scale) : value
}

/** A grid of optional numbers in a form. An empty one is null. */
export function useAmounts<Key extends string>(
  fields: Record<Key, AmountField>,
  initial?: Record<NoInfer<Key>, number | null>,
) {
  const [edits, setEdits] = useState<Partial<Record<Key, string>>>({})
  const rows = (Object.keys(fields) as Key[]).map(key => {
    const [field, before] = [fields[key], initial?.[key] ?? null]
    const text = edits[key] ?? (before === null ? '' : String(before / (field.scale ?? 1)))
    return { ...field, key, text, value: parse(text.trim(), field) }
  })
  return {
    values: Object.fromEntries(rows.map(({ key, value }) => [key, value])) as Record<Key, number | null>,
    reason: rows.some(({ value }) => Number.isNaN(value)) ? 'Correct the values first' : null,
    inputs: (
      <div className="grid gap-4 sm:grid-cols-2">
        {rows.map(({ key, label, hint, suffix, empty, isWhole, text, value }) => (
          <Field
            key={key}
            label={label}
            hint={hint}
            error={Number.isNaN(value) ? `Enter a number such as ${isWhole ? '1000' : '1.5'}.` : undefined}
          >
            <Input
              inputMode="decimal"
              suffix={suffix}
              placeholder={empty}
              value={text}
              onChange={event => setEdits({ ...edits, [key]: event.target.value })}
            />
          </Field>
        ))}
      </div>
    ),
  }
}
