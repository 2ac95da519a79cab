import type { BackupTarget } from '../../../../../mgmt/api-types.ts'
import { BACKUP_KEYS } from '../../../api/backup-queries.ts'
import { api } from '../../../api/client.ts'
import { byId } from '../../../api/current.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { TIME_ZONES } from '../../../components/schedule.ts'
import { useForm } from '../../../forms/useForm.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Combobox } from '../../../ui/Combobox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { NumberField } from '../FormDialog.tsx'
import { LocationFields } from './LocationFields.tsx'
import { draftOf, locationOf, missingIn } from './target-draft.ts'

export function EditTarget({ target, onClose }: { target: BackupTarget; onClose: () => void }) {
  const form = useForm({
    resource: target,
    read: byId('/backup-targets/{id}'),
    toDraft: ({ name, config }) => ({ name, ...config, location: draftOf(config.location), isMoving: false }),
    save: ({ location, isMoving, ...settings }, { current, ifMatch }) =>
      api('PATCH', '/backup-targets/{id}', {
        params: { id: current.id },
        body: { ...settings, ...(isMoving && { location: locationOf(location) }) },
        ifMatch,
      }),
    refresh: BACKUP_KEYS,
    onSuccess: onClose,
  })
  const { draft, change } = form
  const { maintenance, location, isMoving } = draft
  return (
    <FormDialog
      size="lg"
      title={`Edit ${target.name}`}
      action="Save"
      reason={isMoving ? missingIn(location) : null}
      submit={form}
      onClose={onClose}
    >
      <Field label="Name" error={form.errors.name}>
        <Input maxLength={80} {...form.text('name')} />
      </Field>
      <div className="grid gap-3 sm:grid-cols-2">
        <Field label="Daily maintenance" hint="Verifies data and deletes expired backups. Jobs wait for it.">
          <Input
            type="time"
            required
            value={maintenance.time}
            onChange={event => change({ maintenance: { ...maintenance, time: event.target.value } })}
          />
        </Field>
        <Field label="Time zone">
          <Combobox
            items={TIME_ZONES}
            value={maintenance.timeZone}
            onChange={timeZone => timeZone && change({ maintenance: { ...maintenance, timeZone } })}
          />
        </Field>
        <NumberField
          label="Verify all data every"
          hint="A part is read back each day. If empty, no data is read, so a damaged backup may replace an intact one."
          suffix="days"
          max={256}
          value={draft.verifyDays || null}
          onChange={days => change({ verifyDays: days ?? 0 })}
        />
        <NumberField
          label="Quota"
          hint="Optional. Raises an alert at 85 %; backups continue."
          suffix="GiB"
          max={1e9}
          {...form.field('quotaGiB')}
        />
      </div>
      <Checkbox
        label="Read-only"
        hint="No backups are added or deleted, and Object Lock is not extended."
        {...form.toggle('readOnly')}
      />
      {target.config.location.type !== 'usb' && (
        <Checkbox
          label="Change the connection"
          hint="A new address, keys or password for the same repository."
          {...form.toggle('isMoving')}
        />
      )}
      {isMoving && <LocationFields {...form.field('location')} error={form.error} />}
    </FormDialog>
  )
}
