import { useQuery } from '@tanstack/react-query'
import { ArrowRightLeft, Copy, Download, Expand, HardDrive, Pencil, Plus, Trash2, Unplug } from 'lucide-react'
import { useMemo, useState } from 'react'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import type { Vm, Volume } from '../../api/types.ts'
import { usePage } from '../../components/page.ts'
import { QueryError } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { DataTable } from '../../table/DataTable.tsx'
import { Button } from '../../ui/Button.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { RowButton } from '../../ui/RowButton.tsx'
import { EditDialog } from '../EditDialog.tsx'
import { ExportDialog } from '../exports/ExportDialog.tsx'
import { AttachVolume } from './AttachVolume.tsx'
import { CloneVolume } from './CloneVolume.tsx'
import { CreateVolume } from './CreateVolume.tsx'
import { GrowVolume } from './GrowVolume.tsx'
import { MoveVolume } from './MoveVolume.tsx'
import { PoolUsage } from './PoolUsage.tsx'
import { VolumeBulkActions } from './VolumeBulkActions.tsx'
import { volumeApi } from './volume-api.ts'
import { volumeColumns } from './volume-columns.tsx'
import { whyBusy, whyNotClone, whyNotDelete, whyNotExport, whyNotGrow, whyNotMove, whyTaken } from './volume-rules.ts'

type Panel = { kind: 'create' } | { kind: 'edit' | 'grow' | 'clone' | 'attach' | 'export' | 'move'; volume: Volume }

/** All volumes: the disks of VMs and unattached ones. */
export function VolumesPage() {
  usePage('Volumes')
  const query = useQuery(queries.volumes())
  const vms = useQuery(queries.vms()).data
  const pools = useQuery(queries.pools()).data
  const [panel, setPanel] = useState<Panel | null>(null)
  const denied = useDenied('storage:write')
  const vmsDenied = useDenied('vms:write')
  const { mutate } = useAction({
    title: (volume: Volume) => `Delete ${volume.name}`,
    run: (volume: Volume) => volumeApi.delete(volume.id),
    done: (_task, volume) => `Deleting ${volume.name}`,
    refresh: [['volumes'], ['pools'], ['tasks']],
  })
  const columns = useMemo(() => {
    const users = new Map<string | undefined, Vm>(vms?.map(vm => [vm.id, vm]))
    const askToConfirm = async (volume: Volume) => {
      const yes = await confirm({
        title: `Delete ${volume.name}?`,
        message: 'All data on it will be lost. This cannot be undone.',
        action: 'Delete',
        typeName: volume.name,
      })
      if (yes) mutate(volume)
    }
    return volumeColumns(pools ?? [], volume => (
      <span className="flex justify-end gap-0.5">
        <RowButton
          label={`Attach ${volume.name} to a VM`}
          icon={<Unplug />}
          disabledReason={vmsDenied ?? whyTaken(volume)}
          onClick={() => setPanel({ kind: 'attach', volume })}
        />
        <RowButton
          label={`Edit ${volume.name}`}
          icon={<Pencil />}
          disabledReason={denied ?? whyBusy(volume)}
          onClick={() => setPanel({ kind: 'edit', volume })}
        />
        <RowButton
          label={`Grow ${volume.name}`}
          icon={<Expand />}
          disabledReason={denied ?? whyNotGrow(volume, users.get(volume.state.attachedTo?.id))}
          onClick={() => setPanel({ kind: 'grow', volume })}
        />
        <RowButton
          label={`Clone ${volume.name}`}
          icon={<Copy />}
          disabledReason={denied ?? whyNotClone(volume, users.get(volume.state.attachedTo?.id))}
          onClick={() => setPanel({ kind: 'clone', volume })}
        />
        {(pools?.length ?? 0) > 1 && (
          <RowButton
            label={`Move ${volume.name} to another pool`}
            icon={<ArrowRightLeft />}
            disabledReason={denied ?? whyNotMove(volume, users.get(volume.state.attachedTo?.id))}
            onClick={() => setPanel({ kind: 'move', volume })}
          />
        )}
        <RowButton
          label={`Export ${volume.name}`}
          icon={<Download />}
          disabledReason={denied ?? whyNotExport(volume, users.get(volume.state.attachedTo?.id))}
          onClick={() => setPanel({ kind: 'export', volume })}
        />
        <RowButton
          label={`Delete ${volume.name}`}
          icon={<Trash2 />}
          disabledReason={denied ?? whyNotDelete(volume)}
          onClick={() => void askToConfirm(volume)}
        />
      </span>
    ))
  }, [denied, vmsDenied, mutate, vms, pools])
  if (query.isError && query.data === undefined) return <QueryError query={query} what="the volumes" page />
  const close = () => setPanel(null)
  const create = (
    <Button variant="primary" icon={<Plus />} disabledReason={denied} onClick={() => setPanel({ kind: 'create' })}>
      Create volume
    </Button>
  )
  return (
    <>
      <PageHeader title="Volumes" actions={create} />
      <PoolUsage />
      <DataTable<Volume>
        label="Volumes"
        columns={columns}
        rows={query.data}
        getRowId={volume => volume.id}
        rowLabel={volume => volume.name}
        initialSort={{ id: 'name', desc: false }}
        bulkActions={(selected, clear) => <VolumeBulkActions selected={selected} clear={clear} />}
        empty={
          <EmptyState icon={<HardDrive />} title="No volumes yet" actions={create}>
            Each disk of a VM is a volume. Create it together with the VM, or here.
          </EmptyState>
        }
      />
      {panel?.kind === 'create' && <CreateVolume onClose={close} />}
      {panel?.kind === 'edit' && (
        <EditDialog
          item={panel.volume}
          kind="volumes"
          others={query.data}
          save={change => volumeApi.update(panel.volume.id, change)}
          onClose={close}
        />
      )}
      {panel?.kind === 'grow' && <GrowVolume volume={panel.volume} onClose={close} />}
      {panel?.kind === 'clone' && <CloneVolume volume={panel.volume} onClose={close} />}
      {panel?.kind === 'export' && <ExportDialog of={panel.volume} kind="volumes" onClose={close} />}
      {panel?.kind === 'move' && <MoveVolume volume={panel.volume} onClose={close} />}
      {panel?.kind === 'attach' && <AttachVolume volume={panel.volume} onClose={close} />}
    </>
  )
}
