import { useState } from 'react'
import type { BackupTarget } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { useAction } from '../../components/useAction.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'
import { optionOf } from './backup-labels.ts'
import { FormDialog } from './FormDialog.tsx'

type Props = {
  vm: { id: string; name: string }
  targets: readonly BackupTarget[]
  preferredId: string | undefined
  onClose: () => void
}

export function BackUpNow({ vm, targets, preferredId, onClose }: Props) {
  const [backupTargetId, setTargetId] = useState(preferredId ?? targets[0]?.id ?? '')
  const [quiesce, setQuiesce] = useState(true)
  const title = `Back up ${vm.name}`
  const start = useAction({
    title,
    quiet: true,
    run: () => api('POST', '/vms/{id}/actions/back-up', { params: { id: vm.id }, body: { backupTargetId, quiesce } }),
    refresh: [['tasks']],
    onSuccess: onClose,
  })
  return (
    <FormDialog
      size="sm"
      title={title}
      description="A manual backup is kept until you delete it."
      action="Back up"
      reason={null}
      busy={start.isPending}
      error={start.error}
      onSubmit={start.mutate}
      onClose={onClose}
    >
      <Field label="Target">
        <Select options={targets.map(optionOf)} value={backupTargetId} onChange={setTargetId} />
      </Field>
      <Checkbox
        label="Quiesce the file systems"
        hint="If the guest agent responds."
        checked={quiesce}
        onChange={setQuiesce}
      />
    </FormDialog>
  )
}
