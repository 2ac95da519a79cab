import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { BackupTarget, StandbyVm } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { useComputeHosts } from '../../../api/useComputeHosts.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { QueryError } from '../../../components/QueryState.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { formatBytes } from '../../../util/units.ts'
import { freeName, takenNames } from '../../names.ts'
import { optionOf } from '../backup-labels.ts'
import { Section } from '../FormDialog.tsx'
import { SourceInstallation } from './SourceInstallation.tsx'
import { type StandbyDraft, StandbyFields, whyIncomplete } from './StandbyFields.tsx'
import { STANDBY_KEYS, standbyQueries } from './standby-queries.ts'

type Props = { targets: readonly BackupTarget[]; standbys: readonly StandbyVm[]; onClose: () => void }

const PRESETS: StandbyDraft = {
  poolId: null,
  diskMappings: [],
  networkMappings: [],
  maxLagHours: 36,
  bandwidthMiBps: null,
}

export function CreateStandby({ targets, standbys, onClose }: Props) {
  // The target of another site is usually read-only.
  const [backupTargetId, setTargetId] = useState((targets.find(each => each.config.readOnly) ?? targets[0])?.id ?? '')
  const [wantedHostId, setHostId] = useState<string>()
  const [vmIds, setVmIds] = useState<readonly string[]>([])
  /** By VM. */
  const [installationIds, setInstallationIds] = useState<Readonly<Record<string, string>>>({})
  const [draft, setDraft] = useState(PRESETS)
  const onlyHostId = targets.find(({ id }) => id === backupTargetId)?.state.hostId
  const hosts = (useComputeHosts() ?? []).filter(
    ({ id, state }) => state.status === 'online' && id === (onlyHostId ?? id),
  )
  const hostId = (hosts.find(({ id }) => id === wantedHostId) ?? hosts[0])?.id
  const sources = useQuery(standbyQueries.sources(backupTargetId))
  const offered = sources.data?.filter(({ vmId }) => standbys.every(({ config }) => config.sourceVmId !== vmId)) ?? []
  const chosen = offered.filter(({ vmId }) => vmIds.includes(vmId))
  const choiceOf = (vmId: string) =>
    chosen.find(each => each.vmId === vmId)?.choices.find(each => each.installation?.id === installationIds[vmId])
  const details = useQuery(standbyQueries.vmsIn(chosen.map(newest => choiceOf(newest.vmId) ?? newest)))
  const vms = details.data ?? []
  const found = new Map(vms.flatMap(({ nics }) => nics.map(nic => [nic.networkName, nic.networkId])))
  const networks = [...found].map(([from, networkId]) => ({ from, networkId }))
  const disks = vms.length === 1 ? (vms[0]?.disks ?? []) : []

  const creations = () => {
    const names = takenNames(standbys)
    return vms.map(vm => {
      const name = freeName(vm.name, names)
      names.add(name.toLowerCase())
      return () =>
        api('POST', '/standby-vms', {
          query: { hostId },
          body: {
            ...draft,
            name,
            backupTargetId,
            sourceVmId: vm.id,
            sourceInstallationId: choiceOf(vm.id)?.installation?.id,
            maxLagHours: draft.maxLagHours ?? undefined,
            diskMappings: draft.diskMappings.filter(({ id }) => disks.some(disk => disk.id === id)),
          },
        })
    })
  }
  const create = useAction({
    title: 'Create standby VMs',
    quiet: true,
    async run() {
      for (const send of creations()) await send()
    },
    refresh: STANDBY_KEYS,
    onSuccess: onClose,
  })
  const nothing = chosen.length === 0 ? 'Select a VM first' : null
  const undecided = chosen.some(({ vmId, choices }) => choices.length > 1 && !choiceOf(vmId))
    ? 'Choose the source installation first'
    : null
  const unread = details.data === undefined ? 'The backups have not been read yet' : null

  return (
    <FormDialog
      requests={() => creations().map(send => send())}
      title="Create standby VMs"
      description="Each gets a copy of the newest backup now, and the changes of every later one."
      action="Create"
      reason={nothing ?? undecided ?? unread ?? whyIncomplete(draft, networks)}
      submit={create}
      onClose={onClose}
    >
      <Field label="Target">
        <Select options={targets.map(optionOf)} value={backupTargetId} onChange={setTargetId} />
      </Field>
      <Section title="Source VMs">
        {sources.isError && <QueryError query={sources} what="the backups" />}
        {sources.isPending && <p role="status">Reading the target…</p>}
        {sources.isSuccess && offered.length === 0 && (
          <p className="text-ink-2">This target has no backups of VMs without a standby.</p>
        )}
        {offered.length > 1 && (
          <Checkbox
            label="All"
            checked={chosen.length === offered.length}
            onChange={isOn => setVmIds(isOn ? offered.map(({ vmId }) => vmId) : [])}
          />
        )}
        <div className="flex max-h-48 flex-col gap-2 overflow-y-auto p-0.5 empty:hidden">
          {offered.map(({ vmId, vmName, sizeBytes }) => (
            <Checkbox
              key={vmId}
              label={`${vmName} (${formatBytes(sizeBytes)})`}
              checked={vmIds.includes(vmId)}
              onChange={isOn => setVmIds(isOn ? [...vmIds, vmId] : vmIds.filter(id => id !== vmId))}
            />
          ))}
        </div>
        {chosen.map(({ vmId, vmName, choices }) => (
          <SourceInstallation
            key={vmId}
            label={`Source installation of ${vmName}`}
            choices={choices}
            value={installationIds[vmId]}
            onChange={id => setInstallationIds({ ...installationIds, [vmId]: id })}
          />
        ))}
        {details.isError && <QueryError query={details} what="the backups" />}
      </Section>
      {hosts.length > 1 && (
        <Field label="Host">
          <Select
            options={hosts.map(optionOf)}
            value={hostId ?? ''}
            onChange={id => {
              setHostId(id)
              setDraft({ ...draft, poolId: null, diskMappings: [], networkMappings: [] })
            }}
          />
        </Field>
      )}
      <StandbyFields
        value={draft}
        hostId={hostId}
        disks={disks.map(({ id, name }) => ({ id, label: name }))}
        networks={networks}
        onChange={part => setDraft({ ...draft, ...part })}
      />
    </FormDialog>
  )
}
