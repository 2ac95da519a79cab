import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { toFailure } from '../../api/errors.ts'
import { maintenancePreview } from '../../api/placement-queries.ts'
import type { Host } from '../../api/types.ts'
import { Button } from '../../ui/Button.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Modal } from '../../ui/Modal.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { formatBytes, plural } from '../../util/units.ts'
import { vmsWarning } from './host-state.ts'
import { MaintenancePreview } from './MaintenancePreview.tsx'
import { enterLabel, planOf } from './maintenance-plan.ts'

/** The query of the request. */
export type EnterOptions = { moveVms?: true; copyDisks?: true; maxShutdowns?: number }

type Props = {
  host: Host
  /** Whether there are hosts that can take over its virtual machines. */
  hasOthers: boolean
  onClose: () => void
  onEnter: (options: EnterOptions) => void
}

const CHECKING = 'Checking which virtual machines can be migrated…'

/** Confirms entering maintenance mode, with a preview of what happens to the host's virtual machines. */
export function MaintenanceDialog({ host, hasOthers, onClose, onEnter }: Props) {
  const [wantsMoves, setMoves] = useState(true)
  const [copies, setCopies] = useState(false)
  const moves = hasOthers && wantsMoves
  const { data, error, isPlaceholderData, refetch } = useQuery({
    ...maintenancePreview(host.id, copies),
    enabled: moves,
  })
  const latest = moves && data !== undefined ? planOf(data.vms) : undefined
  const plan = isPlaceholderData ? undefined : latest
  const shutDown = moves ? (plan?.shutDown ?? 0) : host.state.vms.running
  const unchecked = error ? 'The check failed.' : CHECKING
  const enter = () => {
    // A host with an earlier version refuses options that it does not know.
    const limit = data?.shutdowns !== undefined && { maxShutdowns: shutDown }
    onEnter(moves ? { moveVms: true, ...(copies && { copyDisks: true }), ...limit } : {})
  }
  return (
    <Modal
      open
      role="alertdialog"
      onClose={onClose}
      title={`Put ${host.name} into maintenance mode?`}
      description="No virtual machine can be created or started on this host until it exits maintenance mode, even after a reboot. VMs that were shut down then start again."
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button
            variant={shutDown > 0 ? 'danger' : 'primary'}
            disabledReason={moves && plan === undefined ? unchecked : null}
            onClick={enter}
          >
            {enterLabel(shutDown)}
          </Button>
        </>
      }
    >
      <div className="flex flex-col gap-3">
        {hasOthers && (
          <Checkbox
            checked={wantsMoves}
            onChange={setMoves}
            label="Migrate virtual machines to other hosts"
            hint="By live migration where possible. You can migrate them back when you exit maintenance mode."
          />
        )}
        {moves && (copies || (latest?.local.vms ?? 0) > 0) && (
          <Checkbox
            checked={copies}
            onChange={setCopies}
            label="Copy local disks to other hosts"
            hint={
              latest &&
              `For ${plural(latest.local.vms, 'running VM')}, with ${formatBytes(latest.local.bytes)} in use. This takes longer; the disks are then deleted from this host.`
            }
          />
        )}
        {!moves && <p className="font-medium">{vmsWarning(host.state.vms.running)}</p>}
        {plan !== undefined && <MaintenancePreview plan={plan} />}
        {moves && plan === undefined && !error && <p role="status">{CHECKING}</p>}
        {moves && plan === undefined && error && (
          <Notice
            tone="bad"
            title="Could not check which virtual machines can be migrated"
            actions={
              <Button size="sm" onClick={() => void refetch()}>
                Check again
              </Button>
            }
          >
            {toFailure(error).message}
          </Notice>
        )}
      </div>
    </Modal>
  )
}
