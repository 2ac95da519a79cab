import { useQuery } from '@tanstack/react-query'
import type { Cluster, PoolFencing } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { highAvailability, storageFencing } from '../../api/failover-queries.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Badge } from '../../ui/Badge.tsx'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'

const METHODS = {
  'scsi-reservation': {
    name: 'SCSI reservations',
    effect: 'Its other VMs in this pool pause until it is back. Only hosts of this cluster can write to the disk.',
  },
  'ceph-blocklist': { name: 'Ceph blocklist', effect: 'Its other VMs keep running.' },
}

function Status({ pool: { enabled, hosts } }: { pool: PoolFencing }) {
  if (!enabled) return <span className="text-ink-3">Disabled</span>
  const affected = hosts.filter(({ fenced, problem }) => fenced || problem !== null)
  if (affected.length === 0) return <Badge tone="ok">Ready</Badge>
  return (
    <ul className="max-w-100 py-1 whitespace-normal">
      {affected.map(({ id, name, fenced, problem }) => (
        <li key={id}>
          <span className="font-medium">{name}:</span> {fenced ? 'Fenced until it is back.' : problem}
        </li>
      ))}
    </ul>
  )
}

function Toggle({ pool, denied }: { pool: PoolFencing; denied: string | null }) {
  const action = pool.enabled ? 'Disable' : 'Enable'
  const title = `${action} storage fencing for ${pool.poolName}`
  const change = useAction({
    title,
    run: () => api('PUT', '/pools/{id}/fencing', { params: { id: pool.poolId }, body: { enabled: !pool.enabled } }),
    refresh: [['members']],
  })
  const ask = async () => {
    const message = pool.enabled
      ? 'A failover of VMs in this pool then waits for the BMC or the watchdog of their host.'
      : `A host without quorum pauses its protected VMs after 7 seconds, and loses them after 8 if it is unreachable. ${METHODS[pool.method].effect}`
    if (await confirm({ title: `${title}?`, message, action, danger: false })) change.mutate()
  }
  return (
    <span className="flex justify-end">
      <Button size="sm" aria-label={title} disabledReason={denied} busy={change.isPending} onClick={() => void ask()}>
        {action}
      </Button>
    </span>
  )
}

/** The pools to which a failed host loses its access. */
export function StorageFencingCard({ cluster }: { cluster: Cluster }) {
  const denied = useDenied('settings:write') ?? cluster.readOnlyReason
  const pools = useQuery(storageFencing()).data?.items
  const isEnabled = useQuery(highAvailability()).data?.enabled
  if (pools === undefined || !(isEnabled || pools.some(({ enabled }) => enabled))) return null
  return (
    <Card title="Storage fencing" padded={false}>
      <p className="border-b px-4 py-3 text-ink-2">
        Optional. The storage rejects the writes of a host that stops responding for 8 seconds, so that its VMs restart
        without waiting for its watchdog. This applies to a host whose protected VMs have all their disks in such pools.
      </p>
      <SimpleTable
        label="Pools for storage fencing"
        head={['Pool', 'Method', 'Status', '']}
        empty="There are no shared disk or Ceph pools."
        rows={pools.map(pool => ({
          key: pool.poolId,
          cells: [
            <span key="name" className="font-medium">
              {pool.poolName}
            </span>,
            METHODS[pool.method].name,
            <Status key="status" pool={pool} />,
            <Toggle key="toggle" pool={pool} denied={denied} />,
          ],
        }))}
      />
    </Card>
  )
}
