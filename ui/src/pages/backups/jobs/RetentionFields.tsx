import { useMemo } from 'react'
import type { BackupJob } from '../../../../../mgmt/api-types.ts'
import { previewRetention } from '../../../../../mgmt/src/backups/jobs/retention.rules.ts'
import { plural } from '../../../util/units.ts'
import { NumberField } from '../FormDialog.tsx'

type Config = BackupJob['config']
type Props = {
  value: Config['retention']
  schedule: Config['schedule']
  onChange: (value: Config['retention']) => void
}

const RULES = [
  { key: 'last', label: 'Last', max: 500 },
  { key: 'daily', label: 'Daily', max: 400 },
  { key: 'weekly', label: 'Weekly', max: 260 },
  { key: 'monthly', label: 'Monthly', max: 120 },
  { key: 'yearly', label: 'Yearly', max: 30 },
] as const

/** How many backups to keep, with a timeline of those that a VM ends up with. */
export function RetentionFields({ value, schedule, onChange }: Props) {
  const ages = useMemo(
    () => (RULES.every(({ key, max }) => value[key] <= max) ? previewRetention(schedule, value, Date.now()) : []),
    [schedule, value],
  )
  const oldest = ages.at(-1) ?? 0
  return (
    <>
      <div className="grid grid-cols-3 gap-3 sm:grid-cols-5">
        {RULES.map(({ key, label, max }) => (
          <NumberField
            key={key}
            label={label}
            max={max}
            value={value[key] || null}
            onChange={count => onChange({ ...value, [key]: count ?? 0 })}
          />
        ))}
      </div>
      {ages.length > 0 && (
        <div className="flex flex-col gap-1 text-xs text-ink-3">
          <svg aria-hidden="true" className="h-4 w-full rounded-xs bg-sunken fill-ok">
            {[...new Set(ages)].map(age => (
              <rect key={age} x={`${99.5 * (1 - age / Math.max(1, oldest))}%`} width="2" height="16" />
            ))}
          </svg>
          <p className="flex justify-between gap-3">
            <span>{oldest > 0 && `${plural(oldest, 'day')} ago`}</span>
            <span className="text-ink-2">Preview: about {plural(ages.length, 'backup')} of each VM</span>
            <span>Today</span>
          </p>
        </div>
      )}
    </>
  )
}
