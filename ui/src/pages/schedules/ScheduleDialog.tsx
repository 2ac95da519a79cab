import { useQuery } from '@tanstack/react-query'
import type { VmSchedule } from '../../../../mgmt/api-types.ts'
import { selectsNothing } from '../../../../mgmt/src/backups/jobs/selection.rules.ts'
import { SUPPORTED_LEVEL } from '../../../../mgmt/src/core/level/level.rules.ts'
import { closedToProjects } from '../../../../mgmt/src/model/projects/tag-projects.rules.ts'
import { api } from '../../api/client.ts'
import { byId } from '../../api/current.ts'
import { queries } from '../../api/queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { ScheduleField } from '../../components/ScheduleField.tsx'
import { ownZone } from '../../components/schedule.ts'
import { useForm } from '../../forms/useForm.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'
import { SelectionFields } from '../backups/jobs/SelectionFields.tsx'
import { ACTIONS } from './schedules.ts'

type Config = VmSchedule['config']

const NEW: Config = {
  enabled: true,
  action: 'snapshot',
  schedule: {
    every: 'day',
    time: '02:00',
    weekdays: ['sunday'],
    timeZone: ownZone(),
  },
  vmIds: [],
  tags: [],
  folderIds: [],
  excludedVmIds: [],
  keep: 7,
  quiesce: false,
}
const OPTIONS = (Object.keys(ACTIONS) as Config['action'][]).map(value => ({ value, label: ACTIONS[value].label }))

function toDraft(existing: VmSchedule | undefined) {
  const config = existing?.config ?? NEW
  return { ...config, name: existing?.name ?? '', keep: String(config.keep) }
}
const bodyOf = (draft: ReturnType<typeof toDraft>) => ({ ...draft, keep: Number(draft.keep) })

export function ScheduleDialog({ existing, onClose }: { existing?: VmSchedule; onClose: () => void }) {
  const form = useForm({
    resource: existing,
    read: byId('/schedules/{id}'),
    toDraft,
    create: draft => api('POST', '/schedules', { body: bodyOf(draft) }),
    save: (draft, { current: { id }, ifMatch }) =>
      api('PATCH', '/schedules/{id}', { params: { id }, body: bodyOf(draft), ifMatch }),
    done: ({ name }) => `${name} ${existing ? 'saved' : 'created'}`,
    refresh: [['schedules']],
    onSuccess: onClose,
  })
  const { draft, errors } = form
  const level = useQuery(queries.cluster()).data?.level.current ?? SUPPORTED_LEVEL
  const selection = { ...(existing ? draft : closedToProjects(level, draft)), allVms: false }
  // The service refuses the settings of snapshots for any other action.
  const setAction = (action: Config['action']) => {
    const { keep, quiesce } = toDraft(existing)
    form.change({ action, ...(action !== 'snapshot' && { keep, quiesce }) })
  }
  const timeErrors = Object.fromEntries(
    Object.entries(errors).map(([path, message]) => [path.replace('schedule.', ''), message]),
  )
  return (
    <FormDialog
      size="lg"
      title={existing ? `Edit ${existing.name}` : 'Create schedule'}
      action={existing ? 'Save' : 'Create'}
      reason={
        draft.name.trim() === '' ? 'Enter a name' : selectsNothing(selection) ? 'Select VMs, tags or folders' : null
      }
      submit={form}
      onClose={onClose}
    >
      <div className="grid items-start gap-3 sm:grid-cols-2">
        <Field label="Name" required error={errors.name}>
          <Input {...form.text('name')} />
        </Field>
        <Field label="Action" hint={ACTIONS[draft.action].hint}>
          <Select options={OPTIONS} {...form.field('action')} onChange={setAction} />
        </Field>
      </div>
      <div className="grid items-start gap-3 sm:grid-cols-3 [&>fieldset]:col-span-full">
        <ScheduleField withOnce errors={timeErrors} {...form.field('schedule')} />
      </div>
      <SelectionFields onlySome value={selection} onlyHostIds={[]} onChange={form.change} />
      {draft.action === 'snapshot' && (
        <>
          <Field
            label="Snapshots to keep"
            error={errors.keep && 'Use a whole number from 1 to 50.'}
            className="max-w-50"
          >
            <Input inputMode="numeric" {...form.text('keep')} />
          </Field>
          <Checkbox label="Quiesce file systems" hint="Needs the guest agent." {...form.toggle('quiesce')} />
        </>
      )}
      <Checkbox label="Enabled" {...form.toggle('enabled')} />
    </FormDialog>
  )
}
