import { useQuery } from '@tanstack/react-query'
import type { BackupTarget, StandbyVm } from '../../../../../mgmt/api-types.ts'
import { nameProblem } from '../../../../../mgmt/src/core/api/name.rules.ts'
import { api } from '../../../api/client.ts'
import { byId } from '../../../api/current.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { formatBytes } from '../../../util/units.ts'
import { type Tenancy, TenancyFields } from '../../recovery/MappingFields.tsx'
import { optionOf } from '../backup-labels.ts'
import { type Retention, RetentionFields, whyNoRetention } from './RecoveryPoints.tsx'
import { type Limits, ReplicaLimits } from './ReplicaLimits.tsx'
import { SourceInstallation } from './SourceInstallation.tsx'
import { type StandbyDraft, StandbyFields, whyIncomplete } from './StandbyFields.tsx'
import { STANDBY_KEYS, standbyQueries } from './standby-queries.ts'

type Props = { standby: StandbyVm; targets: readonly BackupTarget[]; onClose: () => void }

type Draft = StandbyDraft &
  Limits &
  Retention &
  Tenancy & { name: string; backupTargetId: string; sourceInstallationId?: string | undefined }

function draftOf({ name, config }: StandbyVm): Draft {
  const { sourceVmId: _source, replication: _replication, enabled: _enabled, ...settings } = config
  return { ...settings, name }
}

export function EditStandby({ standby, targets, onClose }: Props) {
  const { state } = standby
  const { sourceVmId, replication } = standby.config
  const form = useForm({
    resource: standby,
    read: byId('/standby-vms/{id}'),
    toDraft: draftOf,
    save: (draft, { current, ifMatch }) =>
      api('PATCH', '/standby-vms/{id}', {
        params: { id: current.id },
        body: { ...draft, maxLagHours: draft.maxLagHours ?? undefined },
        ifMatch,
      }),
    refresh: STANDBY_KEYS,
    onSuccess: onClose,
  })
  const { draft, change } = form
  const sources = useQuery({ ...standbyQueries.sources(draft.backupTargetId), enabled: !replication })
  const source = sources.data?.find(({ vmId }) => vmId === sourceVmId)
  const title = `Edit ${standby.name}`
  const nameIssue = nameProblem(draft.name)
  return (
    <FormDialog
      title={title}
      action="Save"
      reason={nameIssue ?? whyIncomplete(draft, state.networks) ?? whyNoRetention(draft)}
      submit={form}
      onClose={onClose}
    >
      <Field label="Name" error={nameIssue}>
        <Input value={draft.name} onChange={event => change({ name: event.target.value.trim() })} />
      </Field>
      {!replication && (
        <Field label="Target">
          <Select options={targets.map(optionOf)} {...form.field('backupTargetId')} />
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
      {replication && <RetentionFields value={draft} onChange={change} />}
      {replication && <ReplicaLimits value={draft} onChange={change} />}
      {replication?.siteId !== null && <TenancyFields value={draft} previews={[state.preview]} onChange={change} />}
    </FormDialog>
  )
}
