import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { StandbyVm, Vm } from '../../../../../mgmt/api-types.ts'
import { nameProblem } from '../../../../../mgmt/src/core/api/name.rules.ts'
import { api } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { formatDateTime } from '../../../util/time.ts'
import { TenancyFields } from '../../recovery/MappingFields.tsx'
import { usePointPicker } from './PointPicker.tsx'
import { NetworkFields, whyUnmapped } from './StandbyFields.tsx'
import { STANDBY_KEYS } from './standby-queries.ts'

function SourceNotice({ source, isReplaced }: { source: Vm | undefined; isReplaced: boolean }) {
  if (source && isReplaced)
    return (
      <Notice tone="warn" title={`${source.name} gets the disks of its replica, and loses its snapshots`}>
        Shut it down first, or make sure that its host is powered off. Its former disks stay as detached volumes.
      </Notice>
    )
  return source ? (
    <Notice tone="warn" title={`${source.name} still exists here`}>
      The new VM will be a copy, with new MAC addresses. To replace {source.name}, delete it first.
    </Notice>
  ) : (
    <Notice tone="warn" title="Make sure that the source VM is off, and stays off">
      Both have the same MAC and IP addresses.
    </Notice>
  )
}

export function FailOverDialog({ standby, onClose }: { standby: StandbyVm; onClose: () => void }) {
  const { id, config, state } = standby
  const vms = useQuery(queries.allVms()).data
  const source = vms?.find(vm => vm.id === config.sourceVmId)
  const isReplaced = source !== undefined && config.replication?.siteId === null
  const networks = config.replication ? state.networks : []
  // A paused standby may have been paused to keep a bad backup out.
  const [draft, setDraft] = useState({
    name: state.preview?.name ?? standby.name,
    update: state.status === 'ready',
    start: true,
    networkMappings: config.networkMappings,
    projectMappings: config.projectMappings,
    securityGroupMappings: config.securityGroupMappings,
  })
  const change = (part: Partial<typeof draft>) => setDraft({ ...draft, ...part })
  const point = usePointPicker(config.replication ? [id] : [], { canKeep: true, initialAt: state.lastTest?.pointAt })
  const body = { ...draft, ...point.choice, update: draft.update && !point.isEarlier }
  const title = `Fail over to ${standby.name}`
  const failOver = useAction({
    title,
    quiet: true,
    run: () => api('POST', '/standby-vms/{id}/actions/fail-over', { params: { id }, body }),
    done: `Failing over to ${standby.name}`,
    refresh: [...STANDBY_KEYS, ['vms']],
    onSuccess: onClose,
  })
  const nameIssue = isReplaced ? undefined : nameProblem(draft.name)
  return (
    <FormDialog
      title={title}
      description={
        point.keepsPoints
          ? 'An ordinary VM is created from the standby.'
          : 'The standby becomes an ordinary VM, and is no longer updated.'
      }
      action="Fail over"
      reason={nameIssue ?? point.reason ?? whyUnmapped(draft, networks)}
      submit={failOver}
      onClose={onClose}
    >
      <SourceNotice source={source} isReplaced={isReplaced} />
      {config.replication?.siteId && (
        <Notice tone="info">To lose no data, or to fail back without a full copy, use a recovery plan instead.</Notice>
      )}
      {state.isReady === false && state.problem && <Notice tone="warn">{state.problem}</Notice>}
      {state.excludedDisks && (
        <Notice tone="warn" title={`Not in the standby: ${state.excludedDisks.join(', ')}`}>
          The job of the source VM excludes these disks, so the new VM lacks them.
        </Notice>
      )}
      {!isReplaced && (
        <Field label="Name" error={nameIssue}>
          <Input value={draft.name} onChange={event => change({ name: event.target.value.trim() })} />
        </Field>
      )}
      {point.field}
      {!point.isEarlier && (
        <Checkbox
          label={config.replication ? 'Get the latest changes first' : 'Apply the newest backup first'}
          hint={`Needs the ${config.replication ? 'source' : 'target'}. Without it, the VM has the state of ${formatDateTime(state.backupTime ?? '')}.`}
          checked={draft.update}
          onChange={update => change({ update })}
        />
      )}
      <Checkbox label="Start the VM" checked={draft.start} onChange={start => change({ start })} />
      {networks.length > 0 && (
        <NetworkFields value={draft} hostId={state.hostId} networks={networks} onChange={change} />
      )}
      {!isReplaced && <TenancyFields value={draft} previews={[state.preview]} onChange={change} />}
    </FormDialog>
  )
}
