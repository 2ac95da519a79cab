import { useState } from 'react'
import { api } from '../../../api/client.ts'
import type { BackupTarget, StandbyVm } from '../../../api/types.ts'
import { useGuardedEdit } from '../../../api/useGuardedEdit.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { formatBytes } from '../../../util/units.ts'
import { nameProblem } from '../../names.ts'
import { optionOf } from '../backup-labels.ts'
import { type StandbyDraft, StandbyFields, whyIncomplete } from './StandbyFields.tsx'
import { STANDBY_KEYS } from './standby-queries.ts'

type Props = { standby: StandbyVm; targets: readonly BackupTarget[]; onClose: () => void }

export function EditStandby({ standby: { id, config, state, ...standby }, targets, onClose }: Props) {
  const { sourceVmId: _source, enabled: _enabled, ...settings } = config
  const [draft, setDraft] = useState<StandbyDraft & { name: string; backupTargetId: string }>({
    ...settings,
    name: standby.name,
  })
  const change = (part: Partial<typeof draft>) => setDraft({ ...draft, ...part })
  const title = `Edit ${standby.name}`
  const body = { ...draft, maxLagHours: draft.maxLagHours ?? undefined }
  const edit = useGuardedEdit('standby-vms', { ...standby, id, config })
  const save = useAction({
    title,
    quiet: true,
    run: () => edit(body, ifMatch => api('PATCH', '/standby-vms/{id}', { params: { id }, body, ifMatch })),
    refresh: STANDBY_KEYS,
    onSuccess: onClose,
  })
  const nameIssue = nameProblem(draft.name, new Set(), 'standby VM')
  return (
    <FormDialog
      title={title}
      action="Save"
      reason={nameIssue ?? whyIncomplete(draft, state.networks)}
      submit={save}
      onClose={onClose}
    >
      <Field label="Name" error={nameIssue}>
        <Input value={draft.name} onChange={event => change({ name: event.target.value.trim() })} />
      </Field>
      <Field label="Target">
        <Select
          options={targets.map(optionOf)}
          value={draft.backupTargetId}
          onChange={backupTargetId => change({ backupTargetId })}
        />
      </Field>
      <StandbyFields
        value={draft}
        hostId={state.hostId}
        disks={state.disks.map((disk, at) => ({
          id: disk.id,
          label: `disk ${at + 1} (${formatBytes(disk.sizeBytes)})`,
        }))}
        networks={state.networks}
        onChange={change}
      />
    </FormDialog>
  )
}
