import { useQuery } from '@tanstack/react-query'
import { Camera, Copy, HardDrive, History, Pencil, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { Snapshot, SnapshotList, Vm } from '../../../../../mgmt/api-types.ts'
import { LIMITS } from '../../../../../mgmt/src/model/hardware/limits.rules.ts'
import { whyNot } from '../../../../../mgmt/src/vms/vm.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { queries } from '../../../api/queries.ts'
import { Ago } from '../../../components/Ago.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { Badge } from '../../../ui/Badge.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { EmptyState } from '../../../ui/EmptyState.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { formatBytes } from '../../../util/units.ts'
import { CloneVm } from '../CloneVm.tsx'
import { Branches } from './Branches.tsx'
import { CloneDisk } from './CloneDisk.tsx'
import { EditSnapshot } from './EditSnapshot.tsx'
import { RevertSnapshot } from './RevertSnapshot.tsx'
import { ScheduleCard } from './ScheduleCard.tsx'
import { whyNoSnapshot } from './snapshot-draft.ts'
import { TakeSnapshot } from './TakeSnapshot.tsx'
import { treeLines, treeRows } from './tree.ts'
import { useDeleteSnapshot } from './useDeleteSnapshot.ts'

type Panel = { kind: 'take' } | { kind: 'edit' | 'revert' | 'clone' | 'disk'; snapshot: Snapshot }

const UNFINISHED = {
  creating: 'Being taken',
  deleting: 'Partially deleted',
} as const

function SnapshotRow({ vm, snapshot, onOpen }: { vm: Vm; snapshot: Snapshot; onOpen: (panel: Panel) => void }) {
  const denied = useDenied('vms:write')
  const deniedVolumes = useDenied('volumes:write')
  const { name, config, state } = snapshot
  const ask = useDeleteSnapshot({ id: snapshot.id, name, vmId: vm.id })
  const isReady = state.phase === 'ready'
  return (
    <>
      <div className="min-w-0 flex-1">
        <span className="font-medium">{name}</span>
        <span className="ml-2 inline-flex gap-1">
          {config.memory && <Badge>{state.memoryProblem ? 'Memory unavailable' : 'With memory'}</Badge>}
          {config.scheduled && <Badge>Scheduled</Badge>}
          {state.phase !== 'ready' && <Badge tone="warn">{UNFINISHED[state.phase]}</Badge>}
        </span>
        {config.description && <p className="text-pretty whitespace-pre-wrap text-ink-2">{config.description}</p>}
        <p className="text-xs text-ink-3">
          <Ago at={snapshot.createdAt} /> · {formatBytes(state.sizeBytes)}
          {config.expiresAt && (
            <>
              {' · expires '}
              <Ago at={config.expiresAt} />
            </>
          )}
        </p>
      </div>
      <IconButton
        size="sm"
        label={`Revert to ${name}`}
        icon={<History />}
        disabledReason={denied ?? whyNot('revert', vm) ?? (isReady ? null : 'The snapshot is incomplete')}
        onClick={() => onOpen({ kind: 'revert', snapshot })}
      />
      <IconButton
        size="sm"
        label={`Clone from ${name}`}
        icon={<Copy />}
        disabledReason={denied ?? whyNot('snapshot', vm) ?? (isReady ? null : 'The snapshot is incomplete')}
        onClick={() => onOpen({ kind: 'clone', snapshot })}
      />
      {state.diskCount > 0 && (
        <IconButton
          size="sm"
          label={`Clone a disk from ${name}`}
          icon={<HardDrive />}
          disabledReason={deniedVolumes ?? whyNot('snapshot', vm) ?? (isReady ? null : 'The snapshot is incomplete')}
          onClick={() => onOpen({ kind: 'disk', snapshot })}
        />
      )}
      <IconButton
        size="sm"
        label={`Edit ${name}`}
        icon={<Pencil />}
        disabledReason={denied}
        onClick={() => onOpen({ kind: 'edit', snapshot })}
      />
      <IconButton
        size="sm"
        label={`Delete ${name}`}
        icon={<Trash2 />}
        disabledReason={denied ?? whyNot('snapshot', vm)}
        onClick={ask}
      />
    </>
  )
}

function Tree({ vm, list, onOpen }: { vm: Vm; list: SnapshotList; onOpen: (panel: Panel) => void }) {
  const rows = treeRows(list.items, list.currentId)
  const lines = treeLines(rows, list.currentId)
  return (
    <ul aria-label="Snapshots" className="py-1">
      {rows.map(({ snapshot, depth }, index) => (
        <li
          key={snapshot?.id ?? 'now'}
          aria-current={snapshot === null ? 'step' : undefined}
          className="relative flex items-start gap-1 py-2.5 pr-3 hover:bg-hover"
          style={{ paddingLeft: `${2.5 + depth * 1.5}rem` }}
        >
          <Branches lines={lines[index]} isCurrent={snapshot === null} />
          {snapshot === null ? (
            <span className="font-medium text-accent">Current state</span>
          ) : (
            <SnapshotRow vm={vm} snapshot={snapshot} onOpen={onOpen} />
          )}
        </li>
      ))}
    </ul>
  )
}

/** Snapshots of the VM, and its current position among them. */
export function SnapshotsTab({ vm }: { vm: Vm }) {
  const [panel, setPanel] = useState<Panel | null>(null)
  const denied = useDenied('vms:write')
  const query = useQuery(queries.snapshots(vm.id))
  const close = () => setPanel(null)
  const take = (
    <Button icon={<Camera />} disabledReason={denied ?? whyNoSnapshot(vm)} onClick={() => setPanel({ kind: 'take' })}>
      Take snapshot
    </Button>
  )
  return (
    <div className="flex flex-col gap-4 p-5">
      <QueryState query={query} what="the snapshots">
        {list => (
          <>
            {list.items.length >= LIMITS.snapshots.many && (
              <Notice tone="warn" title={`${list.items.length} snapshots slow down the disks`}>
                Reads must pass through the whole snapshot chain. Delete the snapshots you no longer need.
              </Notice>
            )}
            {list.items.length === 0 ? (
              <EmptyState icon={<Camera />} title="No snapshots" actions={take}>
                Take one before an update or a risky change, and revert to it if something goes wrong. A snapshot is not
                a backup: it is lost if the VM’s storage fails.
              </EmptyState>
            ) : (
              <Card title="Snapshots" padded={false} actions={take}>
                <Tree vm={vm} list={list} onOpen={setPanel} />
              </Card>
            )}
          </>
        )}
      </QueryState>
      <ScheduleCard vm={vm} />
      {panel?.kind === 'take' && <TakeSnapshot vm={vm} onClose={close} />}
      {panel?.kind === 'edit' && <EditSnapshot vm={vm} snapshot={panel.snapshot} onClose={close} />}
      {panel?.kind === 'clone' && <CloneVm vm={vm} snapshot={panel.snapshot} onClose={close} />}
      {panel?.kind === 'disk' && <CloneDisk snapshot={panel.snapshot} onClose={close} />}
      {panel?.kind === 'revert' && <RevertSnapshot vm={vm} snapshot={panel.snapshot} onClose={close} />}
    </div>
  )
}
