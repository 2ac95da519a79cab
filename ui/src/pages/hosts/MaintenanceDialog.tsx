import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Host } from '../../../../mgmt/api-types.ts'
import { runsVms } from '../../../../mgmt/src/model/members/role.rules.ts'
import { api } from '../../api/client.ts'
import { maintenancePreview } from '../../api/placement-queries.ts'
import { queries } from '../../api/queries.ts'
import { useAction } from '../../components/useAction.ts'
import { PlanDialog } from '../../plan/PlanDialog.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { formatBytes, plural } from '../../util/units.ts'
import { ForceCheckbox } from './ForceCheckbox.tsx'
import { evacuationPlan, localBytesOf, shutDownAll, shutdownsOf, withShutdowns } from './maintenance-plan.ts'
import { useClearing } from './useClearing.ts'

const UNTIL = 'the host exits maintenance mode'

/** Enters maintenance mode, after a preview of what happens to the host's virtual machines. */
export function MaintenanceDialog({ host, onClose }: { host: Host; onClose: () => void }) {
  const [wantsMoves, setMoves] = useState(true)
  const [copies, setCopies] = useState(false)
  const [force, setForce] = useState(false)
  const [isSent, setSent] = useState(false)
  const members = useQuery(queries.cluster()).data?.members
  const hasOthers = runsVms(host.state) && (members?.filter(runsVms).length ?? 0) > 1
  const moves = hasOthers && wantsMoves
  const check = useQuery({ ...maintenancePreview(host.id, copies), enabled: !isSent })
  const vms = check.data?.vms ?? []
  const isChecked = members !== undefined && check.data !== undefined && !check.isPlaceholderData
  const plan = moves ? evacuationPlan(vms, UNTIL, copies) : shutDownAll(vms, UNTIL)
  const shutdowns = !isChecked ? 0 : moves ? shutdownsOf(vms) : vms.length
  const local = vms.filter(({ localDiskBytes }) => localDiskBytes !== null)
  const enter = useAction({
    title: `Enter maintenance mode on ${host.name}`,
    run: async () => {
      // A host with an earlier version refuses `force`.
      const query = { moveVms: moves, copyDisks: moves && copies, maxShutdowns: shutdowns, ...(force && { force }) }
      const { taskId } = await api('POST', '/hosts/{id}/actions/enter-maintenance', { params: { id: host.id }, query })
      return { taskId, steps: plan.steps }
    },
    refresh: [['hosts', 'list'], ['tasks']],
    onSuccess: () => setSent(true),
    quiet: true,
  })
  const started = useClearing(host.id, enter.data)
  return (
    <PlanDialog
      role="alertdialog"
      onClose={onClose}
      title={started ? `Maintenance mode on ${host.name}` : `Put ${host.name} into maintenance mode?`}
      description="No virtual machine can be created or started on this host until it exits maintenance mode, even after a reboot. VMs that were shut down then start again."
      check={check}
      plan={isChecked ? plan : undefined}
      action={withShutdowns(shutdowns, 'Enter maintenance mode')}
      danger={shutdowns > 0}
      submit={enter}
      started={started}
    >
      {hasOthers && (
        <Checkbox
          checked={wantsMoves}
          onChange={setMoves}
          label="Migrate virtual machines to other hosts"
          hint="By live migration where possible. VMs that are off follow if their disks are shared. You can migrate them back when you exit maintenance mode."
        />
      )}
      {moves && (copies || local.length > 0) && (
        <Checkbox
          checked={copies}
          onChange={setCopies}
          label="Copy local disks to other hosts"
          hint={`For ${plural(local.length, 'running VM')}, with ${formatBytes(localBytesOf(local))} in use. This takes longer; the disks are then deleted from this host.`}
        />
      )}
      {shutdowns > 0 && <ForceCheckbox checked={force} onChange={setForce} />}
    </PlanDialog>
  )
}
