import { useMutation, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { BackedUpVm, Backup, Vm, VmRestore } from '../../../../mgmt/api-types.ts'
import { nameProblem } from '../../../../mgmt/src/core/api/name.rules.ts'
import { isSameProject } from '../../../../mgmt/src/core/api/project-id.ts'
import { backupQueries, paramsOf } from '../../api/backup-queries.ts'
import { api } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { useComputeHosts } from '../../api/useComputeHosts.ts'
import { QueryError } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Modal } from '../../ui/Modal.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { Select } from '../../ui/Select.tsx'
import { formatDateTime } from '../../util/time.ts'
import { formatBytes, formatMiB, plural } from '../../util/units.ts'
import { freeName } from '../names.ts'
import { undoingAll, undoSentence, useUndoHours } from '../recycle-bin/undo.ts'
import { poolsOfHosts } from '../vms/vm-pools.ts'
import { poolOption } from '../volumes/PoolField.tsx'
import { optionOf, originOf } from './backup-labels.ts'
import { FormDialog, Section } from './FormDialog.tsx'
import { Differences, differencesOf, RestorePreview } from './RestorePreview.tsx'

type Props = {
  backup: Backup
  /** The only host that reaches the target. */
  onlyHostId: string | undefined
  onClose: () => void
}

const NO_ADAPTER = 'none'
const STARTS = [
  { value: 'off', label: 'Leave it off' },
  { value: 'after', label: 'Start when the restore has finished' },
  { value: 'instant', label: 'Start at once, and copy the disks in the background' },
] as const

const IDENTITIES = [
  { value: 'copy', label: 'Copy', description: 'With a new ID and new MAC addresses, such as for a rehearsal.' },
  { value: 'takeover', label: 'Takeover', description: 'Replaces the source VM, which must stay off for good.' },
] as const

export function RestoreDialog(props: Props) {
  const details = useQuery(backupQueries.details(props.backup))
  const vms = useQuery(queries.allVms()).data
  // The preset identity depends on the hosts, which members of projects do not see.
  const { isLoading } = useQuery(queries.hosts())
  if (details.data && vms && !isLoading) return <RestoreForm {...props} saved={details.data.vm} vms={vms} />
  return (
    <Modal open title={`Restore ${props.backup.vmName}`} onClose={props.onClose}>
      {details.isError ? <QueryError query={details} what="the backup" /> : <p role="status">Reading the backup…</p>}
    </Modal>
  )
}

function RestoreForm({ backup, onlyHostId, onClose, saved, vms }: Props & { saved: BackedUpVm; vms: readonly Vm[] }) {
  const source = vms.find(({ id }) => id === saved.id)
  const allHosts = useComputeHosts() ?? []
  const hosts = allHosts.filter(({ id, state }) => state.status === 'online' && id === (onlyHostId ?? id))
  // Only of its own VMs does an installation know that they are gone, unless their host has left with them.
  const isGone = backup.lineage === 'own' && backup.vmCreatedAt && allHosts.some(({ id }) => id === saved.hostId)
  const pools = useQuery(queries.pools()).data ?? []
  const networks = useQuery(queries.allNetworks()).data ?? []
  const taken = new Set(vms.filter(vm => isSameProject(vm, backup)).map(({ name }) => name.toLowerCase()))
  const [draft, setDraft] = useState({
    mode: 'new' as 'new' | 'replace',
    identity: (isGone ? 'takeover' : null) as 'copy' | 'takeover' | null,
    name: taken.has(saved.name.toLowerCase()) ? freeName(`${saved.name.slice(0, 54)}-restored`, taken) : saved.name,
    hostId: source?.state.hostId,
    poolId: '',
    diskPools: {} as Record<string, string>,
    diskIds: saved.disks.map(({ id }) => id),
    networks: Object.fromEntries(saved.nics.map(nic => [nic.id, nic.networkId ?? ''])),
    // Two guests with one static address would disturb each other.
    disconnected: source !== undefined,
    salvage: false,
    start: 'off' as (typeof STARTS)[number]['value'],
  })
  const change = (part: Partial<typeof draft>) => setDraft(before => ({ ...before, ...part }))
  const { name, poolId, diskIds } = draft
  const replaced = draft.mode === 'replace' ? source : undefined
  const identity = source ? 'copy' : draft.identity
  const isForeign = backup.lineage === 'other'
  const hostId = (hosts.find(({ id }) => id === draft.hostId) ?? hosts[0])?.id
  const isPartial = diskIds.length < saved.disks.length
  const nics = replaced && isPartial ? [] : saved.nics
  const title = `Restore ${saved.name}`

  const diskPools = diskIds.flatMap(id => (draft.diskPools[id] ? { id, poolId: draft.diskPools[id] } : []))
  const body: VmRestore = {
    ...(replaced
      ? { replaceVmId: replaced.id, ...(isForeign && { allowOtherInstallation: true }) }
      : { name, hostId, identity: identity ?? undefined }),
    ...(poolId && { poolId }),
    ...(diskPools.length > 0 && { diskPools }),
    ...(isPartial && { diskIds }),
    nics: nics.map(({ id }) => ({ id, networkId: networks.find(each => each.id === draft.networks[id])?.id ?? null })),
    disconnected: draft.disconnected && nics.length > 0,
    start: draft.start !== 'off',
    ...(draft.salvage && { salvage: true }),
    ...(draft.start === 'instant' && { instant: true }),
  }

  const undoHours = useUndoHours([source ?? {}]) ?? 0
  const restore = useAction({
    title,
    quiet: true,
    run: () =>
      api('POST', '/backup-targets/{id}/backups/{backupId}/actions/restore', { params: paramsOf(backup), body }),
    done: `Restoring ${replaced?.name ?? name}`,
    undo: started =>
      replaced !== undefined && undoHours > 0 && 'taskId' in started && undoingAll([{ ...started, id: replaced.id }]),
    refresh: [['tasks'], ['vms']],
    onSuccess: onClose,
  })
  const overwrite = useMutation({
    async mutationFn({ name }: Vm) {
      const effect = isForeign
        ? `This is a backup of the VM ${saved.name} at ${originOf(backup)}. It replaces all data on the selected disks.`
        : `Everything written to the selected disks since ${formatDateTime(backup.time)} is replaced.`
      const message = `${effect} ${undoSentence(undoHours)}`
      const details = <Differences lines={await differencesOf(backup, body)} />
      const question = {
        title: `Overwrite ${name}?`,
        message,
        details,
        action: 'Overwrite',
        typeName: undoHours > 0 ? undefined : name,
      }
      if (await confirm(question)) restore.mutate()
    },
  })
  const nameIssue = replaced ? null : nameProblem(name)
  const isChosen = (id: string | undefined) => id === NO_ADAPTER || networks.some(each => each.id === id)
  const noNetwork = nics.every(({ id }) => isChosen(draft.networks[id])) ? null : 'Choose a network for each adapter'
  const noIdentity = identity === null ? 'Choose a copy or a takeover first' : null
  const noDisk = isPartial && diskIds.length === 0 ? 'Select a disk first' : null
  const reason = noIdentity ?? nameIssue ?? noDisk ?? noNetwork
  const poolOptions = poolsOfHosts(pools, [replaced?.state.hostId ?? hostId ?? []].flat()).map(poolOption)

  return (
    <FormDialog
      requests={restore.mutate}
      title={title}
      description={`Backup of ${formatDateTime(backup.time)}: ${plural(saved.cpus, 'CPU')}, ${formatMiB(saved.memoryMiB)} of memory`}
      action="Restore"
      danger={replaced !== undefined}
      reason={reason}
      busy={restore.isPending || overwrite.isPending}
      error={overwrite.error ?? restore.error}
      onSubmit={() => (replaced ? overwrite.mutate(replaced) : restore.mutate())}
      onClose={onClose}
    >
      {backup.verification === 'damaged' && (
        <Notice tone="warn" title="This backup is damaged">
          {backup.damage} Choose another backup if you can.
        </Notice>
      )}
      {source && (
        <RadioCards
          label="Restore"
          value={draft.mode}
          onChange={mode => change({ mode, poolId: '', diskPools: {}, disconnected: mode === 'new', start: 'off' })}
          cards={[
            { value: 'new', label: 'As a new VM', description: 'With new MAC addresses.' },
            {
              value: 'replace',
              label: 'In place',
              description: `Overwrites ${source.name}.`,
              disabledReason: ['running', 'paused'].includes(source.state.power)
                ? `Shut down ${source.name} first.`
                : undefined,
            },
          ]}
        />
      )}
      {source && isForeign && (
        <Notice tone="warn" title={`This backup is from ${originOf(backup)}`}>
          It has the data of another VM with the same ID, not that of {source.name}.
        </Notice>
      )}
      {!source && (
        <RadioCards
          label="Identity"
          cards={IDENTITIES}
          value={identity}
          onChange={chosen => change({ identity: chosen, disconnected: chosen === 'copy' })}
        />
      )}
      {saved.excludedDisks && (
        <Notice tone="warn" title={`Not in this backup: ${saved.excludedDisks.map(disk => disk.name).join(', ')}`}>
          {replaced ? 'Excluded disks keep their current data.' : 'The new VM lacks the excluded disks.'}
        </Notice>
      )}
      {!replaced && (
        <>
          <Field label="Name" error={nameIssue}>
            <Input value={name} onChange={event => change({ name: event.target.value.trim() })} />
          </Field>
          {hosts.length > 1 && (
            <Field label="Host">
              <Select
                options={hosts.map(optionOf)}
                value={hostId ?? ''}
                onChange={id => change({ hostId: id, poolId: '', diskPools: {} })}
              />
            </Field>
          )}
        </>
      )}
      <Field label="Pool">
        <Select
          options={[{ value: '', label: 'As before' }, ...poolOptions]}
          value={poolId}
          onChange={id => change({ poolId: id })}
        />
      </Field>
      {saved.disks.length > 1 && (
        <Section title="Disks">
          {saved.disks.map(disk => (
            <div key={disk.id} className="grid items-center gap-2 sm:grid-cols-2">
              <Checkbox
                label={`${disk.name} (${formatBytes(disk.sizeBytes)})`}
                hint={disk.poolName && `Was in ${disk.poolName}.`}
                checked={diskIds.includes(disk.id)}
                onChange={isOn =>
                  change({ diskIds: isOn ? [...diskIds, disk.id] : diskIds.filter(id => id !== disk.id) })
                }
              />
              <Select
                aria-label={`Pool of ${disk.name}`}
                disabled={!diskIds.includes(disk.id)}
                options={[{ value: '', label: poolId ? 'The pool above' : 'As before' }, ...poolOptions]}
                value={draft.diskPools[disk.id] ?? ''}
                onChange={id => change({ diskPools: { ...draft.diskPools, [disk.id]: id } })}
              />
            </div>
          ))}
        </Section>
      )}
      {nics.map((nic, index) => (
        <Field key={nic.id} label={`Network adapter ${index + 1}`} hint={`Was connected to ${nic.networkName}.`}>
          <Select
            placeholder="Choose a network"
            options={[...networks.map(optionOf), { value: NO_ADAPTER, label: 'Omit this adapter' }]}
            value={draft.networks[nic.id] ?? ''}
            onChange={id => change({ networks: { ...draft.networks, [nic.id]: id } })}
          />
        </Field>
      ))}
      {nics.length > 0 && (
        <Checkbox
          label="Disconnect the network adapters"
          hint="Avoids address conflicts with the source VM."
          checked={draft.disconnected}
          onChange={disconnected => change({ disconnected })}
        />
      )}
      <Checkbox
        label="Restore what is readable"
        hint="Fills damaged blocks with zeros instead of failing. The log of the task lists them."
        checked={draft.salvage}
        onChange={salvage => change({ salvage, start: draft.start === 'instant' ? 'after' : draft.start })}
      />
      <Field label="Power">
        <Select
          options={STARTS.filter(({ value }) => value !== 'instant' || (!replaced && !draft.salvage))}
          value={draft.start}
          onChange={start => change({ start })}
        />
      </Field>
      <RestorePreview backup={backup} request={reason === null ? body : null} />
    </FormDialog>
  )
}
