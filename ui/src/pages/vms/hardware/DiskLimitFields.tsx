import { isWithin, LIMITS } from '../../../../../mgmt/src/model/hardware/limits.rules.ts'
import { burstProblem } from '../../../../../mgmt/src/vms/hardware/hardware.rules.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { wholeNumber } from '../create/draft.ts'
import type { VmDisk } from '../vm-api.ts'

export type Limits = NonNullable<VmDisk['limits']>
type Texts = Partial<Record<keyof Limits, string>>

const FIELDS: { key: keyof Limits; label: string; unit: string; max: number }[] = [
  { key: 'iops', label: 'Operations', unit: 'IOPS', max: LIMITS.diskIops },
  { key: 'burstIops', label: 'Operations, burst', unit: 'IOPS', max: LIMITS.diskIops },
  { key: 'mibPerSecond', label: 'Throughput', unit: 'MiB/s', max: LIMITS.diskMibPerSecond },
  { key: 'burstMibPerSecond', label: 'Throughput, burst', unit: 'MiB/s', max: LIMITS.diskMibPerSecond },
]

export const textsOf = (limits: Limits = {}): Texts =>
  Object.fromEntries(Object.entries(limits).map(([key, value]) => [key, String(value)]))

export function limitsFrom(texts: Texts): { limits: Limits; problem: string | null } {
  const typed = FIELDS.filter(({ key }) => texts[key]?.trim())
  const wrong = typed.find(({ key, max }) => !isWithin(wholeNumber(texts[key] ?? ''), { min: 1, max }))
  const limits: Limits = Object.fromEntries(typed.map(({ key }) => [key, wholeNumber(texts[key] ?? '')]))
  const problem = wrong
    ? `${wrong.label}: use a whole number up to ${wrong.max.toLocaleString('en')}.`
    : (burstProblem(limits) ?? null)
  return { limits, problem }
}

export function DiskLimitFields({ texts, onChange }: { texts: Texts; onChange: (texts: Texts) => void }) {
  const { problem } = limitsFrom(texts)
  return (
    <>
      <div className="grid gap-4 sm:grid-cols-2">
        {FIELDS.map(({ key, label, unit }) => (
          <Field key={key} label={label}>
            <Input
              inputMode="numeric"
              suffix={unit}
              value={texts[key] ?? ''}
              onChange={event => onChange({ ...texts, [key]: event.target.value })}
            />
          </Field>
        ))}
      </div>
      {problem && <p className="text-xs text-bad">{problem}</p>}
    </>
  )
}
