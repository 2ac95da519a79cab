import { Ellipsis } from 'lucide-react'
import { useState } from 'react'
import type { BackupTarget } from '../../../../../mgmt/api-types.ts'
import { BACKUP_KEYS } from '../../../api/backup-queries.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { Ago } from '../../../components/Ago.tsx'
import { confirmDeletion } from '../../../components/confirm-deletion.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Badge } from '../../../ui/Badge.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { Menu, MenuItem } from '../../../ui/Menu.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { saveFile } from '../../../util/save-file.ts'
import { formatDateTime } from '../../../util/time.ts'
import { formatBytes, plural } from '../../../util/units.ts'
import { TARGET_STATUS } from '../backup-labels.ts'
import { RestoreSettings } from '../RestoreSettings.tsx'
import { ChangePassphrase } from './ChangePassphrase.tsx'
import { CopyTarget } from './CopyTarget.tsx'
import { DrivesDialog } from './DrivesDialog.tsx'
import { EditTarget } from './EditTarget.tsx'
import { finished } from './finished.ts'

const ACTIONS = [
  { verb: 'rescan', label: 'Rescan', writes: false },
  { verb: 'verify', label: 'Verify all data', writes: false },
  { verb: 'maintain', label: 'Run maintenance', writes: true },
  { verb: 'repair', label: 'Repair', writes: true },
] as const

function Actions({ target }: { target: BackupTarget }) {
  const { id, name, config, state } = target
  const denied = useDenied('backups:write')
  const [isEditing, setEditing] = useState(false)
  const [isCopying, setCopying] = useState(false)
  const [isRestoring, setRestoring] = useState(false)
  const [isChangingPassphrase, setChangingPassphrase] = useState(false)
  const [showsDrives, setShowsDrives] = useState(false)
  const drive = state.drives?.find(({ isInUse }) => isInUse)
  const eject = useAction<string>({
    title: driveName => `Eject ${driveName}`,
    run: async () => finished((await api('POST', '/backup-targets/{id}/actions/eject', { params: { id } })).taskId),
    done: (_, driveName) => `You can unplug ${driveName}`,
    refresh: BACKUP_KEYS,
  })
  const start = useAction<(typeof ACTIONS)[number]>({
    title: ({ label }) => label,
    run: ({ verb }) => api('POST', `/backup-targets/{id}/actions/${verb}`, { params: { id } }),
    refresh: [['tasks']],
  })
  const revoke = useAction({
    title: 'Revoke former passphrase',
    run: () => api('POST', '/backup-targets/{id}/actions/revoke-passphrase', { params: { id } }),
    refresh: [['tasks']],
  })
  const askToRevoke = async () => {
    const message = 'Installations that do not have the new passphrase lose their access until you enter it there.'
    if (await confirm({ title: `Revoke the former passphrase of ${name}?`, message, action: 'Revoke' })) revoke.mutate()
  }
  const askToStart = async (action: (typeof ACTIONS)[number]) => {
    const message =
      'Damaged data is discarded, and missing backups are accepted as lost. If you can still recover files on the server, do that first.'
    if (action.verb !== 'repair' || (await confirm({ title: `Repair ${name}?`, message, action: 'Repair' })))
      start.mutate(action)
  }
  const download = useAction({
    title: 'Download settings report',
    run: () => api('GET', '/backup-targets/{id}/settings', { params: { id } }),
    onSuccess: report => saveFile(new Blob([JSON.stringify(report, null, 2)]), `settings-${name}.json`),
  })
  const remove = useAction({
    title: `Remove ${name}`,
    run: () => api('DELETE', '/backup-targets/{id}', { params: { id }, ifMatch: '*' }),
    refresh: BACKUP_KEYS,
  })
  const askToRemove = async () => {
    const message =
      'Its backups are kept, but the hosts discard its passphrase. You need the recovery sheet to read them again.'
    if (await confirmDeletion('backup-targets', target, { message, action: 'Remove', typeName: name })) remove.mutate()
  }
  return (
    <span className="flex justify-end gap-1">
      {drive && (
        <Button size="sm" disabledReason={denied} busy={eject.isPending} onClick={() => eject.mutate(drive.name)}>
          Eject
        </Button>
      )}
      <Menu trigger={<IconButton size="sm" label={`Actions for ${name}`} icon={<Ellipsis />} />}>
        <MenuItem disabledReason={denied} onSelect={() => setEditing(true)}>
          Edit…
        </MenuItem>
        <MenuItem disabledReason={denied} onSelect={() => setChangingPassphrase(true)}>
          Change passphrase…
        </MenuItem>
        {state.formerPassphrase && (
          <MenuItem disabledReason={denied} onSelect={() => void askToRevoke()}>
            Revoke former passphrase…
          </MenuItem>
        )}
        {state.drives && (
          <MenuItem disabledReason={denied} onSelect={() => setShowsDrives(true)}>
            USB drives…
          </MenuItem>
        )}
        {ACTIONS.filter(({ verb }) => verb !== 'repair' || state.status !== 'healthy').map(action => (
          <MenuItem
            key={action.verb}
            disabledReason={denied ?? (action.writes && config.readOnly ? 'The target is read-only' : null)}
            onSelect={() => void askToStart(action)}
          >
            {action.label}
          </MenuItem>
        ))}
        <MenuItem disabledReason={denied} onSelect={() => setRestoring(true)}>
          Restore settings…
        </MenuItem>
        <MenuItem disabledReason={denied} onSelect={download.mutate}>
          Download settings report
        </MenuItem>
        <MenuItem disabledReason={denied} onSelect={() => setCopying(true)}>
          Copy all backups…
        </MenuItem>
        <MenuItem danger disabledReason={denied} onSelect={() => void askToRemove()}>
          Remove…
        </MenuItem>
      </Menu>
      {showsDrives && <DrivesDialog target={target} onClose={() => setShowsDrives(false)} />}
      {isChangingPassphrase && <ChangePassphrase target={target} onClose={() => setChangingPassphrase(false)} />}
      {isCopying && <CopyTarget target={target} onClose={() => setCopying(false)} />}
      {isRestoring && <RestoreSettings target={target} onClose={() => setRestoring(false)} />}
      {isEditing && <EditTarget target={target} onClose={() => setEditing(false)} />}
    </span>
  )
}

function cellsOf(target: BackupTarget) {
  const { name, config, state } = target
  const drive = state.drives?.find(({ isInUse }) => isInUse)
  const s3 = config.location.type === 's3' ? config.location : undefined
  return [
    <span key="name" className="flex max-w-60 flex-col py-2 2xl:max-w-90">
      <span className="flex flex-wrap items-center gap-x-2 font-medium wrap-anywhere whitespace-normal">
        {name}
        {drive && <Badge>{drive.name}</Badge>}
        {config.readOnly && <Badge>{s3?.asOf ? `As of ${formatDateTime(s3.asOf)}` : 'Read-only'}</Badge>}
      </span>
      <span className="truncate text-xs text-ink-3" title={state.address}>
        {state.address}
      </span>
    </span>,
    <span key="status" className="flex max-w-52 flex-col gap-1 py-2 whitespace-normal 2xl:max-w-80">
      <StateBadge {...TARGET_STATUS[state.status]} />
      {state.problem && <span className="text-xs break-words text-ink-2">{state.problem}</span>}
    </span>,
    <span key="used" className="flex flex-col py-2">
      {formatBytes(state.usage?.usedBytes)}
      {typeof state.usage?.freeBytes === 'number' && (
        <span className="text-xs text-ink-3">{formatBytes(state.usage.freeBytes)} free</span>
      )}
    </span>,
    s3?.lockDays ? plural(s3.lockDays, 'day') : 'No',
    state.verifiedAt ? <Ago key="verified" at={state.verifiedAt} /> : 'Never',
    <Actions key="actions" target={target} />,
  ]
}

export function TargetsTab({ targets }: { targets: readonly BackupTarget[] }) {
  return (
    <Card padded={false}>
      <SimpleTable
        label="Backup targets"
        head={['Name', 'Status', 'Used', 'Immutable', 'Last verified', '']}
        empty="No targets."
        rows={targets.map(target => ({ key: target.id, cells: cellsOf(target) }))}
      />
    </Card>
  )
}
