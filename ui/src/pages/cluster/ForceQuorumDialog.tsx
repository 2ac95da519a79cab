import { useQuery } from '@tanstack/react-query'
import type { Cluster, ForceQuorumPreview } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { useAction } from '../../components/useAction.ts'
import { FRESH, ifSupported } from '../../plan/check.ts'
import { PlanDialog } from '../../plan/PlanDialog.tsx'
import { type Plan, plainObstacle, vmStep } from '../../plan/plan.ts'

function planOf({ problem, hosts, warnings }: ForceQuorumPreview): Plan {
  const missing = hosts.filter(({ responds }) => !responds)
  const vms = missing.flatMap(host => host.vms.map(vm => ({ ...vm, detail: host.name })))
  return {
    steps: [
      { kind: 'keep', title: 'The cluster continues with', items: hosts.filter(({ responds }) => responds) },
      { kind: 'stop', title: 'These hosts must be powered off', items: missing },
      vmStep('stop', 'waits until you recover it', 'wait until you recover them', vms),
    ],
    findings: problem === null ? [] : [{ obstacle: plainObstacle(problem) }],
    warnings,
  }
}

export function ForceQuorumDialog({ cluster, onClose }: { cluster: Cluster; onClose: () => void }) {
  const preview = useQuery({
    ...FRESH,
    queryKey: ['plan', 'force-quorum', cluster.members.map(({ status }) => status)],
    queryFn: async ({ signal }) =>
      (await ifSupported(api('GET', '/cluster/force-quorum-preview', { signal }))) ?? {
        problem: null,
        hosts: [],
        warnings: [],
      },
  })
  const force = useAction({
    title: 'Force quorum',
    run: () => api('POST', '/cluster/actions/continue-alone', { body: { confirmName: cluster.name } }),
    refresh: [['members'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  return (
    <PlanDialog
      role="alertdialog"
      onClose={onClose}
      title="Force quorum without the other hosts?"
      description="The cluster continues with the configuration on this host. Hosts that return rejoin it automatically, with the VMs that you have not recovered."
      check={preview}
      plan={preview.data && planOf(preview.data)}
      typeName={cluster.name}
      action="Force quorum"
      danger
      reason={preview.data?.problem ?? null}
      submit={force}
    />
  )
}
