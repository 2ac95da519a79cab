import type { SnapshotScheduleView, Vm } from '../../../../../mgmt/api-types.ts'
import { api, getTagged, type Tagged } from '../../../api/client.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { ScheduleField } from '../../../components/ScheduleField.tsx'
import { useAction } from '../../../components/useAction.ts'
import { useForm } from '../../../forms/useForm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { newSchedule } from './schedule.ts'

/** When snapshots of a VM are taken automatically, and how many are kept. */
export function EditSchedule({
  vm,
  current,
  onClose,
}: {
  vm: Vm
  current: Tagged<SnapshotScheduleView>
  onClose: () => void
}) {
  const shared = { refresh: [['vms']], onSuccess: onClose }
  const form = useForm({
    resource: current,
    read: () => getTagged('/vms/{id}/snapshot-schedule', { params: { id: vm.id } }),
    toDraft: ({ config }) => {
      const schedule = config ?? newSchedule()
      return { ...schedule, keep: String(schedule.keep) }
    },
    save: (draft, { ifMatch }) =>
      api('PUT', '/vms/{id}/snapshot-schedule', {
        params: { id: vm.id },
        body: { ...draft, enabled: true, keep: Number(draft.keep) },
        ifMatch,
      }),
    done: 'Schedule saved',
    ...shared,
  })
  const remove = useAction({
    ...shared,
    quiet: true,
    title: 'Remove the schedule',
    done: 'Schedule removed',
    run: () => api('DELETE', '/vms/{id}/snapshot-schedule', { params: { id: vm.id }, ifMatch: '*' }),
  })
  const { draft, change, errors } = form
  const { every, time, weekday, timeZone } = draft
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title={`Snapshot schedule of ${vm.name}`}
      description="Snapshots are taken on schedule, even while the VM is running. If any were missed while the host was off, one is taken as soon as it is back."
      action="Save"
      secondary={
        current.config !== null && (
          <Button variant="danger" busy={remove.isPending} onClick={() => remove.mutate()}>
            Remove schedule
          </Button>
        )
      }
      noValidate
      submit={{ ...form, error: form.error ?? remove.error }}
    >
      <ScheduleField
        oneWeekday
        value={{ every, time, timeZone, weekdays: [weekday] }}
        onChange={next => {
          if (next.every !== 'once')
            change({
              every: next.every,
              time: next.time,
              timeZone: next.timeZone,
              weekday: next.weekdays[0] ?? weekday,
            })
        }}
        errors={errors}
      />
      <Field
        label="Snapshots to keep"
        hint="Older scheduled snapshots are deleted. Each one uses space for the data changed since it was taken."
        error={errors.keep && 'Keep 1 to 50 snapshots.'}
      >
        <Input type="number" min={1} max={50} {...form.text('keep')} />
      </Field>
      <Checkbox
        label="Quiesce the file systems"
        hint="The guest agent flushes all data to disk first. Requires qemu-guest-agent in the guest."
        {...form.toggle('quiesce')}
      />
    </FormDialog>
  )
}
