import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { VmLoad } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'
import { TextLink } from '../../components/Link.tsx'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { paths } from '../../util/paths.ts'
import { formatMilliseconds, formatPercent, plural } from '../../util/units.ts'
import { CauseBadge } from '../vms/diagnosis/CauseBadge.tsx'
import { highest } from './ranking.ts'

const PAGE = 10

/** The VMs that something holds back, the worst first. Their pages have the remedies. */
export function SlowVms({ loads }: { loads: readonly VmLoad[] }) {
  const [count, setCount] = useState(PAGE)
  const hosts = useQuery(queries.hosts()).data
  const slow = loads.filter(({ cause }) => cause !== null)
  const rows = highest(slow, ({ pressure }) => pressure, count).map(({ load }) => ({
    key: load.id,
    cells: [
      <TextLink key="vm" href={paths.vm(load.id)}>
        {load.name}
      </TextLink>,
      <CauseBadge key="cause" load={load} />,
      formatPercent(load.pressure),
      formatPercent(load.cpuWaitPercent),
      formatMilliseconds(load.diskLatencyMs),
      <TextLink key="host" href={paths.host(load.hostId)}>
        {hosts?.find(({ id }) => id === load.hostId)?.name ?? 'Host'}
      </TextLink>,
    ],
  }))
  return (
    <Card
      title="Slow VMs"
      padded={false}
      actions={
        slow.length > count && (
          <Button size="sm" onClick={() => setCount(count + PAGE)}>
            Show more of {slow.length}
          </Button>
        )
      }
    >
      <SimpleTable
        label="Slow VMs"
        head={['VM', 'Cause', 'Pressure', 'CPU wait', 'Disk latency', 'Host']}
        rows={rows}
        empty={
          loads.length === 0
            ? 'No VM is being measured. A VM appears here about 15 seconds after it starts.'
            : `No bottleneck found in ${plural(loads.length, 'running VM')}.`
        }
      />
    </Card>
  )
}
