import { Ellipsis } from 'lucide-react'
import { useState } from 'react'
import type { BackupTarget, StandbyVm } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { Menu, MenuItem } from '../../../ui/Menu.tsx'
import { EditStandby } from './EditStandby.tsx'
import { FailOverDialog } from './FailOverDialog.tsx'
import { RecoveryPointsDialog } from './RecoveryPoints.tsx'
import { STANDBY_KEYS as refresh } from './standby-queries.ts'

export function StandbyActions({ standby, targets }: { standby: StandbyVm; targets: readonly BackupTarget[] }) {
  const { name, config, state } = standby
  const params = { id: standby.id }
  const denied = useDenied('backups:write')
  const [dialog, setDialog] = useState<'edit' | 'fail-over' | 'points'>()
  const close = () => setDialog(undefined)
  const isEmpty = state.backupTime === null ? 'Its first copy is not complete yet' : null
  const isBusy = state.taskId === null ? null : 'It is locked by a task'
  const toggleLabel = config.enabled ? 'Pause updates' : 'Resume updates'
  const update = useAction({
    title: `Update ${name}`,
    run: () => api('POST', '/standby-vms/{id}/actions/refresh', { params }),
    refresh,
  })
  const test = useAction({
    title: `Test ${name}`,
    run: () => api('POST', '/standby-vms/{id}/actions/test', { params, body: {} }),
    refresh,
  })
  const endTest = useAction({
    title: `End the test of ${name}`,
    run: () => api('POST', '/standby-vms/{id}/actions/end-test', { params }),
    refresh,
  })
  const toggle = useAction({
    title: toggleLabel,
    run: () => api('PATCH', '/standby-vms/{id}', { params, body: { enabled: !config.enabled }, ifMatch: '*' }),
    refresh,
  })
  const remove = useAction({
    title: `Delete ${name}`,
    run: () => api('DELETE', '/standby-vms/{id}', { params, ifMatch: '*' }),
    refresh,
  })
  const askToRemove = async () => {
    const effect = config.replication
      ? 'So are its recovery points. The source VM is no longer replicated.'
      : 'The source VM and its backups are not affected.'
    const message = `Its disks are deleted. ${effect}`
    if (await confirm({ title: `Delete ${name}?`, message, action: 'Delete', typeName: name })) remove.mutate()
  }
  return (
    <span className="flex justify-end gap-1">
      {state.testVmId === null ? (
        <Button
          size="sm"
          busy={test.isPending}
          disabledReason={denied ?? isEmpty ?? isBusy}
          onClick={() => test.mutate()}
        >
          Start test
        </Button>
      ) : (
        <Button size="sm" busy={endTest.isPending} disabledReason={denied} onClick={() => endTest.mutate()}>
          End test
        </Button>
      )}
      <Menu trigger={<IconButton size="sm" label={`Actions for ${name}`} icon={<Ellipsis />} />}>
        <MenuItem disabledReason={denied ?? isEmpty} onSelect={() => setDialog('fail-over')}>
          Fail over…
        </MenuItem>
        {config.replication && (
          <MenuItem disabledReason={isEmpty} onSelect={() => setDialog('points')}>
            Recovery points…
          </MenuItem>
        )}
        <MenuItem disabledReason={denied ?? isBusy} onSelect={update.mutate}>
          Update now
        </MenuItem>
        <MenuItem disabledReason={denied} onSelect={toggle.mutate}>
          {toggleLabel}
        </MenuItem>
        <MenuItem disabledReason={denied} onSelect={() => setDialog('edit')}>
          Edit…
        </MenuItem>
        <MenuItem danger disabledReason={denied} onSelect={() => void askToRemove()}>
          Delete…
        </MenuItem>
      </Menu>
      {dialog === 'edit' && <EditStandby standby={standby} targets={targets} onClose={close} />}
      {dialog === 'points' && <RecoveryPointsDialog standby={standby} whyNoTest={denied ?? isBusy} onClose={close} />}
      {dialog === 'fail-over' && <FailOverDialog standby={standby} onClose={close} />}
    </span>
  )
}
