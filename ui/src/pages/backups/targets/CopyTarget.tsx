import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { BackupTarget } from '../../../../../mgmt/api-types.ts'
import { backupQueries } from '../../../api/backup-queries.ts'
import { api } from '../../../api/client.ts'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { optionOf } from '../backup-labels.ts'
import { FormDialog } from '../FormDialog.tsx'

export function CopyTarget({ target: { id, name }, onClose }: { target: BackupTarget; onClose: () => void }) {
  const others = (useQuery(backupQueries.targets()).data ?? []).filter(each => each.id !== id && !each.config.readOnly)
  const [backupTargetId, setTargetId] = useState('')
  const title = `Copy all backups of ${name}`
  const copy = useAction({
    title,
    quiet: true,
    run: () => api('POST', '/backup-targets/{id}/actions/copy', { params: { id }, body: { backupTargetId } }),
    refresh: [['tasks']],
    onSuccess: onClose,
  })
  return (
    <FormDialog
      size="sm"
      title={title}
      action="Copy"
      reason={backupTargetId ? null : 'Choose a target first'}
      busy={copy.isPending}
      error={copy.error}
      onSubmit={copy.mutate}
      onClose={onClose}
    >
      <Field
        label="Copy to"
        hint={others.length === 0 ? 'Add another target first.' : 'Backups that are already there are skipped.'}
      >
        <Select
          placeholder="Choose a target"
          options={others.map(optionOf)}
          value={backupTargetId}
          onChange={setTargetId}
        />
      </Field>
    </FormDialog>
  )
}
