import { useState } from 'react'
import type { BackupTarget } from '../../../../../mgmt/api-types.ts'
import { BACKUP_KEYS } from '../../../api/backup-queries.ts'
import { api } from '../../../api/client.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { saveFile } from '../../../util/save-file.ts'
import { finished } from './finished.ts'
import { NewPassphrase } from './NewPassphrase.tsx'
import { newPassphrase, recoverySheet } from './recovery-sheet.ts'
import { draftOf } from './target-draft.ts'
import { useSheetPool } from './useSheetPool.ts'

function whyNoNewOne({ config, state }: BackupTarget): string | undefined {
  if (config.readOnly) return 'The target is read-only.'
  return state.formerPassphrase && 'The former passphrase has to be revoked first.'
}

export function ChangePassphrase({ target, onClose }: { target: BackupTarget; onClose: () => void }) {
  const { id, name } = target
  const location = draftOf(target.config.location)
  const [disabledReason] = useState(() => whyNoNewOne(target))
  const [existing, setExisting] = useState(disabledReason !== undefined)
  const [keepFormer, setKeepFormer] = useState(false)
  const [generated] = useState(newPassphrase)
  const [typed, setTyped] = useState('')
  const pool = useSheetPool(location.poolId)
  const title = `Change the passphrase of ${name}`
  const change = useAction({
    title,
    quiet: true,
    async run() {
      const body = existing ? { passphrase: typed, existing } : { passphrase: generated, keepFormer }
      const { taskId } = await api('POST', '/backup-targets/{id}/actions/change-passphrase', { params: { id }, body })
      await finished(taskId)
    },
    done: `${name} now uses the new passphrase`,
    refresh: BACKUP_KEYS,
    onSuccess: onClose,
  })
  const saveSheet = () =>
    saveFile(
      new Blob([recoverySheet(name, location, generated, pool)], { type: 'text/plain' }),
      `recovery-sheet-${name}.txt`,
    )
  const isTyped = existing ? typed.trim() !== '' : typed.trim() === generated

  return (
    <FormDialog
      size="lg"
      title={title}
      description="The backups are not encrypted again. Keep the old recovery sheet until the change has finished."
      action="Change passphrase"
      reason={isTyped ? null : 'Enter the passphrase first'}
      submit={change}
      onClose={onClose}
    >
      <RadioCards
        label="Change"
        value={existing ? 'existing' : 'new'}
        onChange={mode => setExisting(mode === 'existing')}
        cards={[
          {
            value: 'new',
            label: 'Set a new passphrase',
            description: 'It replaces the current one.',
            disabledReason,
          },
          { value: 'existing', label: 'Enter a changed passphrase', description: 'Another installation has set it.' },
        ]}
      />
      {existing ? (
        <Field label="Passphrase" hint="From the new recovery sheet, with its dashes.">
          <Input
            type="password"
            autoComplete="new-password"
            value={typed}
            onChange={event => setTyped(event.target.value)}
          />
        </Field>
      ) : (
        <>
          <NewPassphrase generated={generated} typed={typed} onType={setTyped} onSaveSheet={saveSheet} />
          <Checkbox
            label="Keep the former passphrase valid"
            hint="For other installations that use this repository. Revoke it when they have the new one."
            checked={keepFormer}
            onChange={setKeepFormer}
          />
        </>
      )}
    </FormDialog>
  )
}
