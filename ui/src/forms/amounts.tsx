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

type Fields<Key extends string> = Record<Key, AmountField>
type Texts<Key extends string> = Record<NoInfer<Key>, string>

const keysOf = <Key extends string>(fields: Fields<Key>) => Object.keys(fields) as Key[]
const forEach = <Key extends string, Value>(fields: Fields<Key>, valueAt: (key: Key) => Value) =>
  Object.fromEntries(keysOf(fields).map(key => [key, valueAt(key)])) as Record<Key, Value>

/** Amounts as a draft has them. */
export const amountTexts = <Key extends string>(
  fields: Fields<Key>,
  amounts?: Record<NoInfer<Key>, number | null> | null,
) =>
  forEach(fields, key => {
    const amount = amounts?.[key] ?? null
    return amount === null ? '' : String(amount / (fields[key].scale ?? 1))
  })

/** Amounts as the API takes them. An empty one is null. */
export const amountsOf = <Key extends string>(fields: Fields<Key>, texts: Texts<Key>) =>
  forEach(fields, key => parse(texts[key].trim(), fields[key]))

export const whyNotAmounts = <Key extends string>(fields: Fields<Key>, texts: Texts<Key>) =>
  Object.values(amountsOf(fields, texts)).some(Number.isNaN) ? 'Correct the values first' : null

type Props<Key extends string> = { fields: Fields<Key>; value: Texts<Key>; onChange: (texts: Texts<Key>) => void }

/** A grid of optional numbers in a form. */
export function AmountFields<Key extends string>({ fields, value, onChange }: Props<Key>) {
  const amounts = amountsOf(fields, value)
  const fieldOf = (key: Key) => {
    const { label, hint, suffix, empty, isWhole } = fields[key]
    const error = Number.isNaN(amounts[key]) ? `Enter a number such as ${isWhole ? '1000' : '1.5'}.` : undefined
    return (
      <Field key={key} label={label} hint={hint} error={error}>
        <Input
          inputMode="decimal"
          suffix={suffix}
          placeholder={empty}
          value={value[key]}
          onChange={event => onChange({ ...value, [key]: event.target.value })}
        />
      </Field>
    )
  }
  return <div className="grid gap-4 sm:grid-cols-2">{keysOf(fields).map(fieldOf)}</div>
}
