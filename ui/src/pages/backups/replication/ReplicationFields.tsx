import type { Replication } from '../../../../../mgmt/api-types.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { NumberField } from '../FormDialog.tsx'

export type ReplicationDraft = Pick<Replication['config'], 'maxLagSeconds' | 'quiesce' | 'bandwidthMiBps'> & {
  intervalSeconds: number | null
}

export const settingsOf = (draft: ReplicationDraft) => ({
  ...draft,
  intervalSeconds: draft.intervalSeconds ?? undefined,
})

export function whyIncomplete({ intervalSeconds, maxLagSeconds }: ReplicationDraft): string | null {
  if (intervalSeconds === null) return 'Enter the interval'
  return maxLagSeconds !== null && maxLagSeconds < 2 * intervalSeconds
    ? 'Allow at least two intervals before an alert'
    : null
}

type Props = { value: ReplicationDraft; onChange: (draft: ReplicationDraft) => void }

export function ReplicationFields({ value, onChange }: Props) {
  return (
    <>
      <NumberField
        label="Interval"
        hint="An unplanned failover loses the writes since the last cycle."
        suffix="seconds"
        min={5}
        max={86_400}
        value={value.intervalSeconds}
        onChange={intervalSeconds => onChange({ ...value, intervalSeconds })}
      />
      <NumberField
        label="Alert when behind by"
        hint="Empty for three intervals, and at least five minutes."
        suffix="seconds"
        min={10}
        max={31_536_000}
        value={value.maxLagSeconds}
        onChange={maxLagSeconds => onChange({ ...value, maxLagSeconds })}
      />
      <NumberField
        label="Bandwidth limit"
        hint="For each VM. Empty for none."
        suffix="MiB/s"
        max={100_000}
        value={value.bandwidthMiBps}
        onChange={bandwidthMiBps => onChange({ ...value, bandwidthMiBps })}
      />
      <Checkbox
        label="Freeze the file systems for each cycle"
        hint="Needs the guest agent, and stalls the guest's writes for a moment. For long intervals."
        checked={value.quiesce}
        onChange={quiesce => onChange({ ...value, quiesce })}
      />
    </>
  )
}
