import { useQuery } from '@tanstack/react-query'
import type { Cluster, FailoverCapacity } from '../../../../mgmt/api-types.ts'
import { zonesOf } from '../../../../mgmt/src/cluster/zones/zone.rules.ts'
import { runsVms } from '../../../../mgmt/src/model/members/role.rules.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { failoverCapacity, highAvailability } from '../../api/failover-queries.ts'
import { useAction } from '../../components/useAction.ts'
import { Card } from '../../ui/Card.tsx'
import { Field } from '../../ui/Field.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { Select } from '../../ui/Select.tsx'
import { Switch } from '../../ui/Switch.tsx'
import { cx } from '../../util/cx.ts'
import { formatBytes } from '../../util/units.ts'

type Config = FailoverCapacity['config']

const MAX_FAILURES = 8

function Memory({ state }: { state: FailoverCapacity['state'] }) {
  const parts = [
    { label: 'Used by running VMs', mib: state.usedMiB, colour: 'bg-accent' },
    { label: 'Reserved for failover', mib: state.reservedMiB, colour: 'bg-warn' },
    { label: 'Available', mib: state.availableMiB, colour: 'bg-field' },
  ]
  return (
    <div className="flex flex-col gap-2">
      <div aria-hidden className="flex h-2 gap-px overflow-hidden rounded-full">
        {parts.map(({ label, mib, colour }) => (
          <span key={label} className={colour} style={{ flexGrow: mib }} />
        ))}
      </div>
      <dl className="flex flex-wrap gap-x-6 gap-y-1">
        {parts.map(({ label, mib, colour }) => (
          <div key={label} className="flex items-center gap-2">
            <dt className="flex items-center gap-2 text-ink-2">
              <span aria-hidden className={cx('size-2 rounded-full', colour)} />
              {label}
            </dt>
            <dd className="num font-medium">{formatBytes(mib * 1024 ** 2)}</dd>
          </div>
        ))}
      </dl>
    </div>
  )
}

/** The memory that is reserved for host failures, and admission control. */
export function FailoverCapacityCard({ cluster }: { cluster: Cluster }) {
  const denied = useDenied('settings:write') ?? cluster.readOnlyReason
  const enabled = useQuery(highAvailability()).data?.enabled === true
  const { data } = useQuery({ ...failoverCapacity(), enabled })
  const save = useAction<Partial<Config>>({
    title: 'Change the failover capacity',
    run: body => api('PATCH', '/cluster/failover-capacity', { body, ifMatch: '*' }),
    refresh: [['members']],
  })
  if (!enabled || data === undefined) return null
  const { hostFailures, admissionControl } = { ...data.config, ...(save.isPending ? save.variables : {}) }
  const hasZones = zonesOf(cluster.members.filter(runsVms)).length > 1
  const length = Math.max(hostFailures, Math.min(MAX_FAILURES, cluster.members.filter(runsVms).length - 1))
  return (
    <Card title="Failover capacity">
      <div className="flex flex-col gap-4">
        {data.state.problem !== null && (
          <Notice tone="warn" title="Insufficient failover capacity">
            {data.state.problem} Shut down VMs, add memory or hosts, or bring unavailable hosts back into service.
          </Notice>
        )}
        <Memory state={data.state} />
        <Field
          label="Host failures to tolerate"
          hint={`The cluster also has to keep its quorum.${hasZones ? ' Memory is also reserved for the loss of a whole zone.' : ''}`}
        >
          <Select
            className="max-w-32"
            options={Array.from({ length }, (_, index) => ({ value: String(index + 1), label: String(index + 1) }))}
            value={String(hostFailures)}
            disabled={denied !== null}
            onChange={value => save.mutate({ hostFailures: Number(value) })}
          />
        </Field>
        <Switch
          label="Admission control"
          hint="Refuses to start a virtual machine that would use the reserved memory. Without it, a shortage only raises an alert."
          checked={admissionControl}
          disabled={denied !== null || save.isPending}
          onChange={value => save.mutate({ admissionControl: value })}
        />
      </div>
    </Card>
  )
}
