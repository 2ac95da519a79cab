import type { CephCluster, Pool } from '../../../../mgmt/api-types.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { hostsWarning, lossWarning } from './ceph-warnings.ts'
import { poolApi } from './pool-api.ts'
import { useCephWitness } from './useCephWitness.ts'

type CephHost = CephCluster['hosts'][number]
type Removal = { host: CephHost; name: string; acceptLoss: boolean }

/** Includes a host that has left the cluster: it cannot be asked to drain its disks. */
const isLost = ({ hostId, status }: CephHost) => hostId === null || status === 'missing'

const RETURNS = 'If the host comes back, it is no longer part of the pool. Erase its disks before you reuse them.'

function consequenceOf(host: CephHost, { monitors, disks, onlyMissingPercent }: CephCluster): string {
  if (!isLost(host))
    return 'The data on its disks is copied to the other hosts first, which can take hours. Then the disks are erased.'
  if (monitors.responding === 0)
    return 'The pool continues with the monitor and the data that remain. If the missing hosts kept running without this one, all that VMs wrote in that time is lost, and so is any data without a copy on the remaining disks. Power them off, and reinstall them before you connect them again.'
  if (disks.every(({ hostId }) => hostId !== host.hostId)) return 'It has no data. Its monitor is removed.'
  return onlyMissingPercent > 0
    ? `${lossWarning(onlyMissingPercent)} ${RETURNS}`
    : `The host is not responding. Remove it only if it is permanently lost: its data is rebuilt on the other disks. ${RETURNS}`
}

type Props = { pool: Pool; cluster: CephCluster; nameOf: (host: CephHost) => string; denied: string | null }

/** The hosts of a Ceph pool, and removing one, even if it is lost. */
export function CephHosts({ pool, cluster, nameOf, denied }: Props) {
  const { hosts, disks, onlyMissingPercent } = cluster
  const witness = useCephWitness()
  const isWitness = ({ hostId }: CephHost) => hostId === witness?.id
  const whyKept = (host: CephHost) => {
    if (isWitness(host) && !isLost(host)) return 'A witness keeps its monitor until it leaves the cluster'
    return hosts.length === 1 ? 'It is the only host. Remove the pool instead' : undefined
  }
  const remove = useAction({
    title: ({ name }: Removal) => `Remove ${name}`,
    run: ({ host, name, acceptLoss }: Removal) =>
      host.hostId === null || isLost(host)
        ? poolApi.removeLostHost(pool.id, { host: host.name, confirmName: name, acceptLoss })
        : poolApi.removeHost(pool.id, host.hostId),
    done: (_task, { name }) => `Removing ${name} from ${pool.name}`,
    refresh: [['pools'], ['tasks']],
  })
  const ask = async (host: CephHost) => {
    const name = nameOf(host)
    const acceptLoss = isLost(host) && onlyMissingPercent > 0
    const left = new Set(disks.map(({ hostId }) => hostId).filter(id => id !== host.hostId)).size
    const keepsWitness = witness !== undefined && !isWitness(host)
    const yes = await confirm({
      title: isLost(host) ? `Force removal of ${name}?` : `Remove all disks of ${name}?`,
      message: [consequenceOf(host, cluster), hostsWarning(left, cluster.copies, keepsWitness)]
        .filter(Boolean)
        .join(' '),
      action: 'Remove',
      ...(isLost(host) && { typeName: name }),
    })
    if (yes) remove.mutate({ host, name, acceptLoss })
  }
  return (
    <Card title="Hosts" padded={false}>
      <SimpleTable
        label="Hosts of the pool"
        head={['Host', 'Disks', 'Monitor', 'Status', '']}
        rows={hosts.map(host => ({
          key: host.name,
          cells: [
            nameOf(host),
            isWitness(host) ? 'Witness' : disks.filter(({ hostId }) => hostId === host.hostId).length || '–',
            host.hasMonitor ? 'Yes' : 'No',
            host.status === 'working' ? (
              <StateBadge key="s" tone="ok" label="Online" />
            ) : (
              <StateBadge key="s" tone="bad" label="Not responding" />
            ),
            <Button
              key="r"
              aria-label={`Remove ${nameOf(host)}…`}
              disabledReason={denied ?? whyKept(host)}
              onClick={() => void ask(host)}
            >
              Remove…
            </Button>,
          ],
        }))}
        empty="No hosts."
      />
    </Card>
  )
}
