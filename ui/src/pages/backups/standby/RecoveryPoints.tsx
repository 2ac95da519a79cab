import { useQuery } from '@tanstack/react-query'
import type { StandbyVm } from '../../../../../mgmt/api-types.ts'
import { DEFAULT_POINT_HOURS } from '../../../../../mgmt/src/disaster-recovery/standby/points.rules.ts'
import { api } from '../../../api/client.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Meter } from '../../../ui/Meter.tsx'
import { formatBytes } from '../../../util/units.ts'
import { NumberField, Section } from '../FormDialog.tsx'
import { usePointPicker } from './PointPicker.tsx'
import { STANDBY_KEYS, standbyQueries } from './standby-queries.ts'

const GIB = 1024 ** 3

type DialogProps = { standby: StandbyVm; whyNoTest: string | null; onClose: () => void }

export function RecoveryPointsDialog({ standby: { id, name, state }, whyNoTest, onClose }: DialogProps) {
  const { field, choice, reason } = usePointPicker([id], { isEarlier: true, initialAt: state.lastTest?.pointAt })
  const list = useQuery(standbyQueries.points(id)).data
  const test = useAction({
    title: `Test ${name}`,
    quiet: true,
    run: () => api('POST', '/standby-vms/{id}/actions/test', { params: { id }, body: choice }),
    refresh: STANDBY_KEYS,
    onSuccess: onClose,
  })
  return (
    <FormDialog
      title={`Recovery points of ${name}`}
      description="A test starts a temporary VM from a point, without network adapters. It changes no point, so you can try one after another."
      action="Start test"
      reason={whyNoTest ?? reason}
      submit={test}
      onClose={onClose}
    >
      {field}
      {list && list.hours > 0 && (
        <Meter
          label={`Space for ${list.hours} h of points`}
          value={list.usedBytes / list.maxBytes}
          detail={`${formatBytes(list.usedBytes)} of ${formatBytes(list.maxBytes)}`}
        />
      )}
    </FormDialog>
  )
}

export type Retention = Pick<StandbyVm['config'], 'recoveryPoints'>

export function RetentionFields({ value, onChange }: { value: Retention; onChange: (part: Retention) => void }) {
  const { hours = DEFAULT_POINT_HOURS, maxBytes = null } = value.recoveryPoints ?? {}
  return (
    <Section title="Recovery points">
      <NumberField
        label="Keep points for"
        hint="They are in the local storage of this host. With 0, only the newest state is kept."
        suffix="hours"
        min={0}
        max={720}
        value={Number.isNaN(hours) ? null : hours}
        onChange={next => onChange({ recoveryPoints: { hours: next ?? Number.NaN, maxBytes } })}
      />
      <NumberField
        label="Space for points"
        hint="Empty for twice the size of the disks. At this limit, replication stops and raises an alert."
        suffix="GiB"
        max={1_000_000}
        value={maxBytes && Math.ceil(maxBytes / GIB)}
        onChange={gib => onChange({ recoveryPoints: { hours, maxBytes: gib && gib * GIB } })}
      />
    </Section>
  )
}

export const whyNoRetention = ({ recoveryPoints }: Retention): string | null =>
  Number.isNaN(recoveryPoints?.hours) ? 'Enter the hours for which points are kept' : null
