import { useRef, useState } from 'react'
import { BACKUP_KEYS } from '../../../api/backup-queries.ts'
import { api } from '../../../api/client.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { ownZone } from '../../../components/schedule.ts'
import { useAction } from '../../../components/useAction.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { saveFile } from '../../../util/save-file.ts'
import { FormDialog, Section } from '../FormDialog.tsx'
import { finished } from './finished.ts'
import { LocationFields } from './LocationFields.tsx'
import { NewPassphrase } from './NewPassphrase.tsx'
import { newPassphrase, recoverySheet } from './recovery-sheet.ts'
import { EMPTY_LOCATION, locationOf, missingIn } from './target-draft.ts'
import { useSheetPool } from './useSheetPool.ts'

const TYPES = [
  { value: 's3', label: 'S3', description: 'Can be immutable.' },
  { value: 'nfs', label: 'NFS', description: 'An export of a file server.' },
  { value: 'smb', label: 'SMB', description: 'A Windows or NAS share.' },
  { value: 'pool', label: 'Storage pool', description: 'Such as a separate disk.' },
  { value: 'usb', label: 'USB drives', description: 'Swapped, and kept off-site.' },
] as const

const MODES = [
  { value: 'new', label: 'New repository', description: 'In an empty location.' },
  { value: 'existing', label: 'Existing repository', description: 'With the backups that it contains.' },
] as const

/** The passphrase is generated here, so that the API never has to return one. */
export function AddTarget({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState('')
  const [location, setLocation] = useState(EMPTY_LOCATION)
  const [existing, setExisting] = useState(false)
  const [readOnly, setReadOnly] = useState(false)
  const [generated] = useState(newPassphrase)
  const [typed, setTyped] = useState('')
  const [savedSheet, setSavedSheet] = useState<string>()
  const pool = useSheetPool(location.poolId)
  const taskId = useRef<string>(undefined)

  const add = useAction({
    title: 'Add the target',
    quiet: true,
    async run() {
      const body = {
        name,
        existing,
        location: locationOf(existing ? location : { ...location, asOf: '' }),
        passphrase: existing ? typed : generated,
        readOnly: existing && readOnly,
        maintenance: { time: '12:00', timeZone: ownZone() },
      }
      const { taskId: id } = await api('POST', '/backup-targets', { body })
      taskId.current = id
      await finished(id)
    },
    done: `${name.trim()} added`,
    refresh: BACKUP_KEYS,
    onSuccess: onClose,
  })
  const cancel = () => {
    const id = taskId.current
    // It is refused if the task has just ended, and the list then shows the target.
    if (add.isPending && id) api('POST', '/tasks/{id}/actions/cancel', { params: { id } }).catch(() => {})
    onClose()
  }
  const incomplete = name.trim() === '' ? 'Enter a name first' : missingIn(location)
  const isTyped = existing ? typed.trim() !== '' : typed.trim() === generated
  const sheet = recoverySheet(name, location, generated, pool)
  const saveSheet = () => {
    saveFile(new Blob([sheet], { type: 'text/plain' }), `recovery-sheet-${name.trim()}.txt`)
    setSavedSheet(sheet)
  }
  const outdated =
    existing || sheet === (savedSheet ?? sheet) ? null : 'The settings have changed. Download the recovery sheet again.'

  return (
    <FormDialog
      size="lg"
      title="Add backup target"
      action="Test and add"
      reason={incomplete ?? outdated ?? (isTyped ? null : 'Enter the passphrase first')}
      busy={add.isPending}
      error={add.error}
      onSubmit={add.mutate}
      onClose={cancel}
    >
      <Field label="Name" error={fieldErrors(add.error).name}>
        <Input value={name} maxLength={80} onChange={event => setName(event.target.value)} />
      </Field>
      <RadioCards
        label="Repository"
        cards={MODES}
        value={existing ? 'existing' : 'new'}
        onChange={mode => setExisting(mode === 'existing')}
      />
      <RadioCards
        label="Type"
        cards={TYPES}
        value={location.type}
        onChange={type => setLocation({ ...location, type })}
      />
      <LocationFields value={location} onChange={setLocation} error={add.error} />
      {existing ? (
        <>
          <Field label="Passphrase" hint="From the recovery sheet, with its dashes.">
            <Input
              type="password"
              autoComplete="new-password"
              value={typed}
              onChange={event => setTyped(event.target.value)}
            />
          </Field>
          <Checkbox
            label="Read-only"
            hint="Only for restores, such as from the repository of another site."
            checked={readOnly}
            onChange={setReadOnly}
          />
          {location.type === 's3' && (
            <Field
              label="As of"
              hint="Optional. Shows a versioned bucket as it was before backups were deleted, read-only."
            >
              <Input
                type="datetime-local"
                value={location.asOf}
                onChange={event => setLocation({ ...location, asOf: event.target.value })}
              />
            </Field>
          )}
        </>
      ) : (
        <Section title="Encryption">
          <NewPassphrase
            generated={generated}
            typed={typed}
            incomplete={incomplete}
            outdated={outdated}
            onType={setTyped}
            onSaveSheet={saveSheet}
          />
        </Section>
      )}
    </FormDialog>
  )
}
