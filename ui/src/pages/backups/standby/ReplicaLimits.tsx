import type { StandbyVm } from '../../../../../mgmt/api-types.ts'
import { KEEP_ABANDONED_DAYS } from '../../../../../mgmt/src/disaster-recovery/standby/abandonment.rules.ts'
import { NumberField, Section } from '../FormDialog.tsx'

export type Limits = Pick<StandbyVm['config'], 'maxLagSeconds' | 'keepAbandonedDays'>

/** The settings of a replica that its source cannot change. */
export function ReplicaLimits({ value, onChange }: { value: Limits; onChange: (part: Limits) => void }) {
  const { maxLagSeconds = null, keepAbandonedDays = KEEP_ABANDONED_DAYS } = value
  return (
    <Section title="When the source stops sending">
      <NumberField
        label="Alert when behind by"
        hint="Until you set it, that of the replication applies. Another site can lower it, but not raise it."
        suffix="seconds"
        min={10}
        max={31_536_000}
        value={maxLagSeconds}
        onChange={seconds => onChange({ maxLagSeconds: seconds ?? undefined })}
      />
      <NumberField
        label="Keep when abandoned"
        hint="After its replication was deleted. Empty for no limit."
        suffix="days"
        min={0}
        max={3650}
        value={keepAbandonedDays}
        onChange={days => onChange({ keepAbandonedDays: days })}
      />
    </Section>
  )
}
