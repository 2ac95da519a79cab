import { useQuery } from '@tanstack/react-query'
import type { Cluster } from '../../../../mgmt/api-types.ts'
import { runsVms } from '../../../../mgmt/src/model/members/role.rules.ts'
import { api } from '../../api/client.ts'
import { useAction } from '../../components/useAction.ts'
import { askEach, FRESH, ifSupported } from '../../plan/check.ts'
import { PlanDialog } from '../../plan/PlanDialog.tsx'
import { type Plan, vmStep } from '../../plan/plan.ts'
import { plural } from '../../util/units.ts'

type Props = {
  cluster: Cluster
  /** Set when the cluster cannot fail over from every host. */
  warning: string | undefined
  onClose: () => void
}

/** Enables high availability, after a preview of which VMs it will protect. */
export function EnableFailoverDialog({ cluster, warning, onClose }: Props) {
  const hosts = cluster.members.filter(runsVms)
  const check = useQuery({
    ...FRESH,
    queryKey: ['plan', 'failover'],
    queryFn: ({ signal }) =>
      askEach(hosts, async ({ id, name, status }) => {
        const ask = () => ifSupported(api('GET', '/hosts/{id}/failover-preview', { params: { id }, signal }))
        return { name, vms: status === 'online' ? (await ask())?.vms : undefined }
      }),
  })
  const vms = check.data?.flatMap(host => host.vms ?? []) ?? []
  const unknown = check.data?.filter(host => host.vms === undefined).map(({ name }) => name) ?? []
  const covered = vms.filter(({ obstacles }) => obstacles.length === 0)
  const exposed = vms.filter(({ obstacles }) => obstacles.length > 0)
  const plan: Plan = {
    steps: [
      vmStep('protect', 'becomes protected', 'become protected', covered),
      vmStep('keep', 'is not protected', 'are not protected', exposed),
    ],
    findings: exposed.flatMap(({ name, obstacles }) =>
      obstacles.map(obstacle => ({ name, obstacle: { ...obstacle, effect: 'blocks' as const } })),
    ),
    warnings: [
      ...(warning === undefined ? [] : [warning]),
      ...(unknown.length > 0 ? [`The VMs of ${unknown.join(', ')} could not be checked.`] : []),
    ],
    empty: 'No virtual machines are running.',
  }
  const enable = useAction({
    title: 'Enable high availability',
    run: () => api('PATCH', '/cluster/high-availability', { body: { enabled: true } }),
    refresh: [['members'], ['vms']],
    onSuccess: onClose,
    quiet: true,
  })
  return (
    <PlanDialog
      onClose={onClose}
      title="Enable high availability?"
      description="Protected VMs restart on other hosts when their host fails. A host without quorum pauses them, so that no VM runs twice."
      check={check}
      plan={check.data && plan}
      action={exposed.length === 0 ? 'Enable' : `Enable for ${covered.length} of ${plural(vms.length, 'VM')}`}
      submit={enable}
    />
  )
}
