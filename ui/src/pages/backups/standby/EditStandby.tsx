import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { BackupTarget, StandbyVm } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { useGuardedEdit } from '../../../api/useGuardedEdit.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { formatBytes } from '../../../util/units.ts'
import { nameProblem } from '../../names.ts'
import { optionOf } from '../backup-labels.ts'
import { SourceInstallation } from './SourceInstallation.tsx'
import { type StandbyDraft, StandbyFields, whyIncomplete } from './StandbyFields.tsx'
import { STANDBY_KEYS, standbyQueries } from './standby-queries.ts'

type Props = { standby: StandbyVm; targets: readonly BackupTarget[]; onClose: () => void }

export function EditStandby({ standby: { id, config, state, ...standby }, targets, onClose }: Props) {
  const { sourceVmId, replication, enabled: _enabled, ...settings } = config
  const [draft, setDraft] = useState<
    StandbyDraft & { name: string; backupTargetId: string; sourceInstallationId?: string | undefined }
  >({
    ...settings,
    name: standby.name,
  })
  const change = (part: Partial<typeof draft>) => setDraft({ ...draft, ...part })
  const sources = useQuery({ ...standbyQueries.sources(draft.backupTargetId), enabled: !replication })
  const source = sources.data?.find(({ vmId }) => vmId === sourceVmId)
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
      {!replication && (
        <Field label="Target">
          <Select
            options={targets.map(optionOf)}
            value={draft.backupTargetId}
            onChange={backupTargetId => change({ backupTargetId })}
          />
        </Field>
      )}
      <SourceInstallation
        label="Source installation"
        choices={source?.choices ?? []}
        value={draft.sourceInstallationId ?? state.installation?.id}
        onChange={sourceInstallationId => change({ sourceInstallationId })}
      />
      <StandbyFields
        value={draft}
        hostId={state.hostId}
        disks={state.disks.map((disk, at) => ({
          id: disk.id,
          label: `disk ${at + 1} (${formatBytes(disk.sizeBytes)})`,
        }))}
        isReplica={replication !== undefined}
        networks={state.networks}
        onChange={change}
      />
    </FormDialog>
  )
}
