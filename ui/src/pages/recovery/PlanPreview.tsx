import { useQuery } from '@tanstack/react-query'
import type { FailoverAddress, FailoverPreview, RecoveryPlan } from '../../../../mgmt/api-types.ts'
import { useProjects } from '../../api/access-queries.ts'
import { securityQueries } from '../../api/security-queries.ts'
import { Button } from '../../ui/Button.tsx'
import { Modal } from '../../ui/Modal.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'

const METHODS: Record<FailoverAddress['method'], string> = {
  'cloud-init': 'by cloud-init',
  dhcp: 'by DHCP',
  command: 'by the command',
  manual: 'change it in the guest',
}

const NOT_MAPPED = <StateBadge tone="bad" label="Not mapped" />

function Changes({ name, preview }: { name: string; preview: FailoverPreview }) {
  const { project, securityGroups, adapters = [], addresses, leftBehind } = preview
  const known = [...useProjects(), ...(useQuery(securityQueries.allGroups()).data ?? [])]
  const nameOf = (id: string | null) => known.find(each => each.id === id)?.name ?? 'None'
  const rows = [
    ...(preview.name && preview.name !== name ? [['Name', name, preview.name]] : []),
    ['Project', project.from, project.projectId === null ? NOT_MAPPED : nameOf(project.projectId)],
    ...securityGroups.map(each => [
      'Security group',
      each.from,
      each.isMapped ? nameOf(each.securityGroupId) : NOT_MAPPED,
    ]),
    ...adapters.map(({ mac, network, change }) =>
      change === 'omitted'
        ? [`Network adapter on ${network}`, mac, <StateBadge key={mac} tone="warn" label="Omitted" />]
        : [`Network adapter on ${network}`, 'Omitted', mac],
    ),
    ...(preview.losesPoints ? [['Earlier recovery points', 'Kept', 'Lost, unless you have the disks copied']] : []),
    ...addresses.map(({ mac, network, from, to, method }) => [
      `Address on ${network}`,
      from ?? `Unknown (${mac})`,
      `${to ?? 'Unknown'}, ${METHODS[method]}`,
    ]),
  ]
  return (
    <section className="flex flex-col gap-1">
      <h3 className="font-semibold">{name}</h3>
      <SimpleTable
        label={`Changes to ${name}`}
        head={['Setting', 'At the source', 'After a failover']}
        empty="No changes."
        rows={rows.map((cells, at) => ({ key: String(at), cells }))}
      />
      {leftBehind.length > 0 && <p className="text-ink-2">These stay at the source: {leftBehind.join(', ')}.</p>}
    </section>
  )
}

export function PlanPreview({ plan, onClose }: { plan: RecoveryPlan; onClose: () => void }) {
  const footer = <Button onClick={onClose}>Done</Button>
  return (
    <Modal open size="lg" title={`Preview of ${plan.name}`} onClose={onClose} footer={footer}>
      <div className="flex flex-col gap-5">
        {plan.state.vms.map(({ id, name, preview }) => preview && <Changes key={id} name={name} preview={preview} />)}
      </div>
    </Modal>
  )
}
