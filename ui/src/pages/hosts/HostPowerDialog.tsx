import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { ClusterMember, Host } from '../../../../mgmt/api-types.ts'
import { spareVotes } from '../../../../mgmt/src/cluster/failover/report.rules.ts'
import type { HostAction } from '../../../../mgmt/src/host/overview/host.schema.ts'
import { runsVms } from '../../../../mgmt/src/model/members/role.rules.ts'
import { api } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { useAction } from '../../components/useAction.ts'
import { PlanDialog } from '../../plan/PlanDialog.tsx'
import { type Plan, vmStep } from '../../plan/plan.ts'
import { Button } from '../../ui/Button.tsx'
import { ForceCheckbox } from './ForceCheckbox.tsx'
import { HOST_QUESTIONS } from './host-state.ts'
import { MaintenanceDialog } from './MaintenanceDialog.tsx'
import { isUp, withShutdowns } from './maintenance-plan.ts'
import { useClearing, useCurrentVms } from './useClearing.ts'

const losesQuorum = (members: readonly ClusterMember[], hostId: string): boolean =>
  members.length > 1 &&
  spareVotes(members.map(each => (each.id === hostId ? { ...each, status: 'unreachable' } : each))) < 0

type Props = { host: Host; action: HostAction; onClose: () => void }

/** Reboots a host or powers it off, confirmed with its name. */
export function HostPowerDialog({ host, action, onClose }: Props) {
  const { title, after } = HOST_QUESTIONS[action]
  const [evacuates, setEvacuates] = useState(false)
  const [force, setForce] = useState(false)
  const check = useCurrentVms()
  const members = useQuery(queries.cluster()).data?.members ?? []
  const running = check.data?.filter(vm => vm.state.hostId === host.id && isUp(vm)) ?? []
  const those = (autostart: boolean) => running.filter(({ config }) => config.autostart === autostart)
  const plan: Plan = {
    steps: [
      vmStep(
        'restart',
        'is shut down, and starts with the host',
        'are shut down, and start with the host',
        those(true),
      ),
      vmStep('stop', 'is shut down, and stays off', 'are shut down, and stay off', those(false)),
    ],
    findings: [],
    warnings: losesQuorum(members, host.id)
      ? [`Without ${host.name}, the cluster has no quorum and is read-only.`]
      : [],
    empty: 'No virtual machines are running on it.',
  }
  const act = useAction({
    title: `${title} ${host.name}`,
    run: async () => {
      const request = { params: { id: host.id }, body: { confirmName: host.name, ...(force && { force }) } }
      const { taskId } = await api('POST', `/hosts/{id}/actions/${action}`, request)
      return { taskId, steps: plan.steps }
    },
    refresh: [['hosts'], ['tasks']],
    // Without VMs there is no progress to show.
    onSuccess: () => running.length === 0 && onClose(),
    quiet: true,
  })
  const started = useClearing(host.id, act.data)
  if (evacuates) return <MaintenanceDialog host={host} onClose={onClose} />
  return (
    <PlanDialog
      role="alertdialog"
      onClose={onClose}
      title={`${title} ${host.name}${started ? '' : '?'}`}
      description={after}
      check={check}
      plan={check.data && plan}
      typeName={host.name}
      action={withShutdowns(running.length, title)}
      danger
      secondary={
        running.length > 0 &&
        members.filter(runsVms).length > 1 && <Button onClick={() => setEvacuates(true)}>Migrate VMs first…</Button>
      }
      submit={act}
      started={started}
    >
      <ForceCheckbox checked={force} onChange={setForce} />
    </PlanDialog>
  )
}
