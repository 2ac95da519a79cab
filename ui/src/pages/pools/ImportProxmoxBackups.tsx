import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Pool, ProxmoxBackup } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { readAll } from '../../api/query.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useNavigateTo } from '../../components/Link.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'
import { paths } from '../../util/paths.ts'
import { byName } from '../../util/sort.ts'
import { formatBytes } from '../../util/units.ts'
import { segmentOf } from '../networks/network-view.ts'

type ListProps = { backups: ProxmoxBackup[]; files: string[]; onChange: (files: string[]) => void }

function BackupList({ backups, files, onChange }: ListProps) {
  if (backups.length === 0)
    return <p>The folder “dump” of this export has no backups of VMs. Back them up to it in Proxmox VE.</p>
  const usable = backups.flatMap(({ file, problem, isImported }) => (problem || isImported ? [] : file))
  return (
    <fieldset
      aria-label="Backups"
      className="flex max-h-64 shrink-0 flex-col gap-2 overflow-y-auto rounded-md border p-3"
    >
      <Checkbox
        label="All VMs"
        checked={files.length > 0 && files.length === usable.length}
        onChange={isChecked => onChange(isChecked ? usable : [])}
      />
      {backups.map(({ file, name, vmid, time, problem, isImported }) => (
        <Checkbox
          key={file}
          label={`${name} (${vmid})`}
          hint={problem ?? (isImported ? 'Already imported' : `Backup of ${time}`)}
          disabled={!usable.includes(file)}
          checked={files.includes(file)}
          onChange={isChecked => onChange(isChecked ? [...files, file] : files.filter(each => each !== file))}
        />
      ))}
    </fieldset>
  )
}

export function ImportProxmoxBackups({ pool, onClose }: { pool: Pool; onClose: () => void }) {
  const query = useQuery({
    ...readAll(['proxmox-backups', pool.id], '/pools/{id}/proxmox-backups', { params: { id: pool.id } }),
    gcTime: 0,
    refetchOnWindowFocus: false,
  })
  const [files, setFiles] = useState<string[]>([])
  const [poolId, setPoolId] = useState('')
  const [networks, setNetworks] = useState<Record<string, string>>({})
  const [start, setStart] = useState(false)
  const go = useNavigateTo()
  const poolOptions = (useQuery(queries.pools()).data ?? [])
    .filter(({ state }) => state.content.includes('volumes'))
    .sort(byName)
    .map(({ id, name, state }) => ({ value: id, label: `${name} (${formatBytes(state.availableBytes)} free)` }))
  const networkOptions = (useQuery(queries.networks()).data ?? [])
    .filter(({ projectId }) => !projectId)
    .sort(byName)
    .map(network => ({ value: network.id, label: `${network.name} (${segmentOf(network)})` }))
  const bridges = [...new Set(query.data?.flatMap(backup => (files.includes(backup.file) ? backup.networks : [])))]
  const body = { sourcePoolId: pool.id, backups: files, poolId, networks, start }
  const submit = useAction({
    title: 'Import Proxmox backups',
    run: () => api('POST', '/vms/actions/import-proxmox-backups', { body }),
    onSuccess({ taskId }) {
      onClose()
      go(paths.task(taskId))
    },
    quiet: true,
  })
  const reason = [
    files.length === 0 && 'Select the VMs',
    poolId === '' && 'Choose a pool',
    bridges.some(bridge => !networks[bridge]) && 'Choose a network for each bridge',
  ].find(Boolean)

  return (
    <FormDialog
      title="Import Proxmox backups"
      description="The VMs are imported in the order in which you select them. Their backups are not changed."
      action="Import"
      reason={reason || null}
      submit={submit}
      onClose={onClose}
    >
      <QueryState query={query} what="the backups">
        {backups => <BackupList backups={backups} files={files} onChange={setFiles} />}
      </QueryState>
      <Field label="Pool for the disks">
        <Select placeholder="Choose a pool" options={poolOptions} value={poolId} onChange={setPoolId} />
      </Field>
      {bridges.map(bridge => (
        <Field key={bridge} label={`Network for ${bridge}`}>
          <Select
            placeholder="Choose a network"
            options={networkOptions}
            value={networks[bridge] ?? ''}
            onChange={id => setNetworks({ ...networks, [bridge]: id })}
          />
        </Field>
      ))}
      <Checkbox
        label="Start each VM after its import"
        hint="They keep their MAC addresses, so shut them down in Proxmox VE first."
        checked={start}
        onChange={setStart}
      />
    </FormDialog>
  )
}
