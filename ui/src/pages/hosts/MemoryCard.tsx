import type { Host } from '../../../../mgmt/api-types.ts'
import { useMayEverywhere } from '../../api/can.ts'
import { Ago } from '../../components/Ago.tsx'
import { TextLink } from '../../components/Link.tsx'
import { Card } from '../../ui/Card.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PropertiesTable } from '../../ui/PropertiesTable.tsx'
import { paths } from '../../util/paths.ts'
import { formatBytes } from '../../util/units.ts'

const size = (mib: number) => formatBytes(mib * 2 ** 20)

/** What a host has promised to its VMs, what it uses, and what it may promise. */
export function MemoryCard({ host: { state } }: { host: Host }) {
  const seesSettings = useMayEverywhere('settings:read')
  if (state.memory === undefined) return null
  const { promisedMiB, budgetMiB, limitPercent, reservedMiB, cephMiB, killedVms } = state.memory
  const { ksmMiB = 0, balloonsMiB = 0 } = state.usage.memoryReclaimed ?? {}
  const limit = limitPercent === null ? 'None' : `${limitPercent} %`
  const share = Math.round((100 * promisedMiB) / Math.max(1, budgetMiB))
  return (
    <Card title="Memory budget" className="xl:col-span-3">
      <div className="flex flex-col gap-3">
        {promisedMiB > budgetMiB && (
          <Notice tone="warn">
            This host exceeds its budget by {size(promisedMiB - budgetMiB)}. If the guests use all their memory, the
            kernel will kill VMs.
          </Notice>
        )}
        {killedVms.map(({ vmId, name, at }) => (
          <Notice key={vmId} tone="bad">
            The kernel killed <TextLink href={paths.vm(vmId)}>{name}</TextLink> for lack of memory <Ago at={at} />.
          </Notice>
        ))}
        <PropertiesTable
          columns={2}
          items={[
            { label: 'Promised', value: `${size(promisedMiB)}, ${share} % of the budget` },
            { label: 'Budget', value: size(budgetMiB) },
            {
              label: 'Used',
              value: `${formatBytes(state.usage.memoryUsedBytes)} of ${formatBytes(state.memoryBytes)}`,
            },
            {
              label: 'Limit',
              value: seesSettings ? <TextLink href={paths.settings('memory')}>{limit}</TextLink> : limit,
            },
            { label: 'Host reserve', value: size(reservedMiB - cephMiB) },
            cephMiB > 0 ? { label: 'Ceph reserve', value: size(cephMiB) } : null,
            ksmMiB > 0 ? { label: 'Saved by KSM', value: size(ksmMiB) } : null,
            balloonsMiB > 0 ? { label: 'In balloons', value: size(balloonsMiB) } : null,
          ]}
        />
      </div>
    </Card>
  )
}
