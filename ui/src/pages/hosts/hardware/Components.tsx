import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { BmcSensor, Host, MemoryErrors } from '../../../../../mgmt/api-types.ts'
import { judgeMemory, SENSOR_KINDS } from '../../../../../mgmt/src/host/hardware/inventory.rules.ts'
import { queries } from '../../../api/queries.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { Disks } from './Devices.tsx'

const BADGES = {
  ok: { tone: 'ok', label: 'Normal' },
  warning: { tone: 'warn', label: 'Warning' },
  critical: { tone: 'bad', label: 'Critical' },
} as const

/** A BMC can have a hundred sensors, so the list begins with the faults, power supplies and fans. */
function BmcSensors({ sensors }: { sensors: readonly BmcSensor[] }) {
  const [showsAll, setShowsAll] = useState(false)
  const shown = [
    ...sensors.filter(({ status }) => status !== 'ok'),
    ...sensors.filter(({ status, kind }) => status === 'ok' && (showsAll || kind === 'power' || kind === 'fan')),
  ]
  const toggle = <Checkbox label="Show all" checked={showsAll} onChange={() => setShowsAll(!showsAll)} />
  return (
    <Card title="BMC sensors" padded={false} actions={(showsAll || shown.length < sensors.length) && toggle}>
      <SimpleTable
        label="BMC sensors"
        head={['Sensor', 'Type', 'Reading', 'Status']}
        rows={shown.map(({ name, kind, reading, status }, index) => ({
          key: `${index} ${name}`,
          cells: [name, SENSOR_KINDS[kind], reading, <StateBadge key="status" {...BADGES[status]} />],
        }))}
        empty={sensors.length === 0 ? 'No BMC sensors found.' : 'No sensor reports a fault.'}
      />
    </Card>
  )
}

function EccErrors({ modules }: { modules: readonly MemoryErrors[] }) {
  return (
    <Card title="ECC errors" padded={false}>
      <SimpleTable
        label="ECC errors"
        head={['Module', 'Since the boot']}
        rows={modules
          .filter(({ corrected, uncorrected }) => corrected + uncorrected > 0)
          .map(module => ({
            key: module.label,
            cells: [module.label, <StateBadge key="errors" {...judgeMemory(module)} />],
          }))}
        empty={
          modules.length === 0
            ? 'This machine does not report memory errors to the kernel.'
            : 'No errors since the boot.'
        }
      />
    </Card>
  )
}

/** What the BMC, the memory controllers and RAID controllers report. */
export function Components({ host }: { host: Host }) {
  const health = useQuery(queries.hardwareHealth(host.id))
  return (
    <QueryState query={health} what="the sensors of this host">
      {({ bmcSensors, memoryErrors, raidDisks, unreadable }) => (
        <>
          {unreadable.map(({ source, reason }) => (
            <Notice key={source} tone="warn" title={`The ${source} cannot be read, and may be out of date`}>
              {reason}
            </Notice>
          ))}
          {raidDisks.length > 0 && <Disks title="Disks behind RAID controllers" disks={raidDisks} />}
          <div className="grid gap-4 xl:grid-cols-2">
            <BmcSensors sensors={bmcSensors} />
            <EccErrors modules={memoryErrors} />
          </div>
        </>
      )}
    </QueryState>
  )
}
