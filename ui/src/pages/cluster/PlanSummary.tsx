import type { JoinPlan } from '../../../../mgmt/api-types.ts'
import { Notice } from '../../ui/Notice.tsx'

const List = ({ items }: { items: readonly string[] }) => (
  <ul className="list-outside list-disc pl-4">
    {items.map(item => (
      <li key={item}>{item}</li>
    ))}
  </ul>
)

/** Preview of a join: the host's VMs and resources, what changes, and what prevents it. */
export function PlanSummary({ plan }: { plan: JoinPlan }) {
  const { host, changes, obstacles, warnings = [] } = plan
  const vms = host.vms === 0 ? 'no virtual machines' : host.vms === 1 ? 'one virtual machine' : `${host.vms} VMs`
  return (
    <>
      {obstacles.length > 0 && (
        <Notice tone="bad" title={`${host.name} cannot be added yet`}>
          <List items={obstacles} />
        </Notice>
      )}
      {warnings.map(warning => (
        <Notice key={warning} tone="warn">
          {warning}
        </Notice>
      ))}
      <p className="text-pretty">
        <strong className="font-medium">{host.name}</strong> runs version {host.version} and has {vms}.
      </p>
      {changes.length > 0 && (
        <div>
          <h3 className="mb-1 font-medium">What changes</h3>
          <List items={changes} />
        </div>
      )}
    </>
  )
}
