import { useState } from 'react'
import type { BackupTarget } from '../../../../../mgmt/api-types.ts'
import { BACKUP_KEYS } from '../../../api/backup-queries.ts'
import { api } from '../../../api/client.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { useGuardedEdit } from '../../../api/useGuardedEdit.ts'
import { TIME_ZONES } from '../../../components/schedule.ts'
import { useAction } from '../../../components/useAction.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Combobox } from '../../../ui/Combobox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { FormDialog, NumberField } from '../FormDialog.tsx'
import { LocationFields } from './LocationFields.tsx'
import { draftOf, locationOf, missingIn } from './target-draft.ts'

export function EditTarget({ target, onClose }: { target: BackupTarget; onClose: () => void }) {
  const { location: stored, ...settings } = target.config
  const [draft, setDraft] = useState({ name: target.name, ...settings })
  const [location, setLocation] = useState(() => draftOf(stored))
  const [isMoving, setMoving] = useState(false)
  const change = (part: Partial<typeof draft>) => setDraft(before => ({ ...before, ...part }))
  const { maintenance } = draft
  const title = `Edit ${target.name}`
  const edit = useGuardedEdit('backup-targets', target)
  const save = useAction({
    title,
    quiet: true,
    run: () =>
      edit(draft, ifMatch =>
        api('PATCH', '/backup-targets/{id}', {
          params: { id: target.id },
          body: { ...draft, ...(isMoving && { location: locationOf(location) }) },
          ifMatch,
        }),
      ),
    refresh: BACKUP_KEYS,
    onSuccess: onClose,
  })
  return (
    <FormDialog
      size="lg"
      title={title}
      action="Save"
      reason={isMoving ? missingIn(location) : null}
      busy={save.isPending}
      error={save.error}
      onSubmit={save.mutate}
      onClose={onClose}
    >
      <Field label="Name" error={fieldErrors(save.error).name}>
        <Input value={draft.name} maxLength={80} onChange={event => change({ name: event.target.value })} />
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
          value={draft.quotaGiB}
          onChange={quotaGiB => change({ quotaGiB })}
        />
      </div>
      <Checkbox
        label="Read-only"
        hint="No backups are added or deleted, and Object Lock is not extended."
        checked={draft.readOnly}
        onChange={readOnly => change({ readOnly })}
      />
      {stored.type !== 'usb' && (
        <Checkbox
          label="Change the connection"
          hint="A new address or new keys for the same repository."
          checked={isMoving}
          onChange={setMoving}
        />
      )}
      {isMoving && <LocationFields value={location} onChange={setLocation} error={save.error} />}
    </FormDialog>
  )
}
