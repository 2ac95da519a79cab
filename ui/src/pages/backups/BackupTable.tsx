import { Ellipsis } from 'lucide-react'
import { useState } from 'react'
import type { Backup, BackupJob, BackupTarget } from '../../../../mgmt/api-types.ts'
import { paramsOf } from '../../api/backup-queries.ts'
import { useDenied } from '../../api/can.ts'
import { api, apiUrl } from '../../api/client.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { Menu, MenuItem } from '../../ui/Menu.tsx'
import { Modal } from '../../ui/Modal.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { formatDateTime } from '../../util/time.ts'
import { formatBytes, plural } from '../../util/units.ts'
import { BackupBadges } from './BackupBadges.tsx'
import { BOOT_TEST, CONSISTENCY, VERIFICATION } from './backup-labels.ts'
import { BrowseDialog } from './files/BrowseDialog.tsx'
import { HoldDialog } from './HoldDialog.tsx'
import { RestoreDialog } from './RestoreDialog.tsx'

const SHOWN = 30

function BootTestDialog({ backup, onClose }: { backup: Backup; onClose: () => void }) {
  const maySee = useDenied('vms:console') === null
  const src = apiUrl('/backup-targets/{id}/backups/{backupId}/screenshot', { params: paramsOf(backup) })
  return (
    <Modal
      open
      size="lg"
      title={`Boot test of ${backup.vmName}`}
      description={backup.bootTest?.message}
      onClose={onClose}
    >
      {maySee && backup.bootTest?.hasScreenshot && (
        <img src={src} alt="The screen at the end of the test" className="w-full rounded-sm" />
      )}
    </Modal>
  )
}

function Verification({ backup: { verification = 'unverified', verifiedAt, damage } }: { backup: Backup }) {
  const detail = damage ?? (verifiedAt && formatDateTime(verifiedAt))
  return (
    <span className="flex max-w-60 flex-col py-1.5 whitespace-normal">
      <StateBadge {...VERIFICATION[verification]} />
      {detail && <span className="text-xs text-ink-3">{detail}</span>}
    </span>
  )
}

type Props = {
  backups: readonly Backup[]
  targets: readonly BackupTarget[]
  /** Undefined for members of projects, who do not see them. */
  jobs?: readonly BackupJob[] | undefined
}

/** The backups of one VM, newest first. */
export function BackupTable({ backups, targets, jobs }: Props) {
  const denied = useDenied('backups:write')
  const restoreDenied = useDenied('backups:restore')
  const [restored, setRestored] = useState<Backup>()
  const [browsed, setBrowsed] = useState<Backup>()
  const [tested, setTested] = useState<Backup>()
  const [held, setHeld] = useState<Backup>()
  const [showsAll, setShowsAll] = useState(false)
  const test = useAction<Backup>({
    title: 'Boot test',
    run: backup =>
      api('POST', '/backup-targets/{id}/backups/{backupId}/actions/boot-test', { params: paramsOf(backup), body: {} }),
    refresh: [['tasks']],
  })
  const remove = useAction<{ id: string; backupIds: string[] }>({
    title: 'Delete backups',
    run: ({ id, backupIds }) =>
      api('POST', '/backup-targets/{id}/actions/delete-backups', { params: { id }, body: { backupIds } }),
    refresh: [['tasks']],
  })
  const madeBy = ({ backupJobId }: Backup) => {
    if (backupJobId === null) return 'manual'
    const job = jobs?.find(({ id }) => id === backupJobId)
    return job ? `job ${job.name}` : jobs ? 'a job that is not here' : 'a job'
  }
  const askToRemove = async (backup: Backup, doomed: readonly Backup[]) => {
    const { backupTargetId: id, vmName, time } = backup
    const older = backup.backupJobId === null ? 'older manual ones' : 'older ones of the same job'
    const title = `Delete ${plural(doomed.length, 'backup')} of ${vmName}?`
    const which = `The backup of ${formatDateTime(time)} (${madeBy(backup)})${doomed.length > 1 ? ` and the ${older} that are not on hold` : ''}`
    const message = `${which} will be deleted from this target. This cannot be undone.`
    if (await confirm({ title, message, action: 'Delete', typeName: vmName }))
      remove.mutate({ id, backupIds: doomed.map(each => each.id) })
  }

  const cellsOf = (backup: Backup) => {
    const target = targets.find(({ id }) => id === backup.backupTargetId)
    const readOnly = denied ?? (target?.config.readOnly ? 'The target is read-only' : null)
    const keptBecause = readOnly ?? (backup.hold ? 'The backup is on hold' : null)
    const isOfSameVm = (each: Backup) =>
      backup.lineage === 'other' ? each.installation?.id === backup.installation?.id : each.lineage !== 'other'
    const withOlder = () =>
      backups
        .filter(each => each.backupTargetId === target?.id && each.backupJobId === backup.backupJobId)
        .filter(each => each.time <= backup.time && !each.hold && isOfSameVm(each))
    const time = formatDateTime(backup.time)
    return [
      <span key="time" className="flex flex-col py-1.5">
        <span className="num font-medium">{time}</span>
        <span className="max-w-64 text-xs wrap-anywhere whitespace-normal text-ink-3">
          {CONSISTENCY[backup.consistency]}, {madeBy(backup)}
        </span>
        <BackupBadges backup={backup} />
      </span>,
      <span key="target" className="block max-w-40 truncate" title={target?.name}>
        {target?.name}
      </span>,
      formatBytes(backup.addedBytes),
      <Verification key="verification" backup={backup} />,
      backup.bootTest && (
        <button key="test" type="button" className="hover:underline" onClick={() => setTested(backup)}>
          <StateBadge {...BOOT_TEST[backup.bootTest.status]} />
        </button>
      ),
      <span key="actions" className="flex justify-end gap-1">
        <Button size="sm" disabledReason={denied} onClick={() => setBrowsed(backup)}>
          Files…
        </Button>
        <Button size="sm" disabledReason={restoreDenied} onClick={() => setRestored(backup)}>
          Restore…
        </Button>
        <Menu trigger={<IconButton size="sm" label={`Actions for the backup of ${time}`} icon={<Ellipsis />} />}>
          <MenuItem disabledReason={denied} onSelect={() => test.mutate(backup)}>
            Run boot test
          </MenuItem>
          <MenuItem disabledReason={readOnly} onSelect={() => setHeld(backup)}>
            {backup.hold ? 'Release hold…' : 'Hold…'}
          </MenuItem>
          <MenuItem danger disabledReason={keptBecause} onSelect={() => void askToRemove(backup, [backup])}>
            Delete…
          </MenuItem>
          <MenuItem danger disabledReason={keptBecause} onSelect={() => void askToRemove(backup, withOlder())}>
            Delete this and older…
          </MenuItem>
        </Menu>
      </span>,
    ]
  }
  const shown = showsAll ? backups : backups.slice(0, SHOWN)
  return (
    <Card padded={false}>
      <SimpleTable
        label="Backups"
        head={['Time', 'Target', 'Data added', 'Status', 'Boot test', '']}
        empty="No backups yet."
        rows={shown.map(backup => ({ key: `${backup.backupTargetId} ${backup.id}`, cells: cellsOf(backup) }))}
      />
      {shown.length < backups.length && (
        <Button variant="ghost" className="m-2" onClick={() => setShowsAll(true)}>
          Show all {backups.length}
        </Button>
      )}
      {restored && (
        <RestoreDialog
          backup={restored}
          onlyHostId={targets.find(({ id }) => id === restored.backupTargetId)?.state.hostId ?? undefined}
          onClose={() => setRestored(undefined)}
        />
      )}
      {browsed && <BrowseDialog backup={browsed} onClose={() => setBrowsed(undefined)} />}
      {held && <HoldDialog backup={held} onClose={() => setHeld(undefined)} />}
      {tested && <BootTestDialog backup={tested} onClose={() => setTested(undefined)} />}
    </Card>
  )
}
