import { useQuery } from '@tanstack/react-query'
import type { CephCluster, Pool } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import type { Tone } from '../../ui/Badge.tsx'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Meter } from '../../ui/Meter.tsx'
import { SidePanel } from '../../ui/SidePanel.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { formatBytes } from '../../util/units.ts'
import { CephCopies } from './CephCopies.tsx'
import { CephHosts } from './CephHosts.tsx'
import { CephProblems } from './CephProblems.tsx'
import { TOLERANCE } from './ceph-choices.ts'
import { lossWarning } from './ceph-warnings.ts'
import { poolApi } from './pool-api.ts'
import { whyBusy } from './pool-view.ts'

type CephDisk = CephCluster['disks'][number]
type Removal = { disk: CephDisk; acceptLoss: boolean }

const STATUS: Record<CephDisk['status'], { tone: Tone; label: string }> = {
  working: { tone: 'ok', label: 'Online' },
  missing: { tone: 'bad', label: 'Not responding' },
  leaving: { tone: 'info', label: 'Draining' },
}

const DRAINED = 'Its data is copied to the other disks first, which can take hours. Then it is erased.'
const FAILED = 'All of its data is also on other disks. It is erased if it still responds. Afterwards, add a new disk.'

/** Health and disks of a Ceph pool, and removing a disk. */
export function CephPanel({ pool, onClose }: { pool: Pool; onClose: () => void }) {
  const query = useQuery(queries.poolCluster(pool.id))
  const hosts = useQuery(queries.hosts()).data ?? []
  const denied = useDenied('storage:write') ?? whyBusy(pool)
  const remove = useAction({
    title: ({ disk }: Removal) => `Remove disk ${disk.number}`,
    run: ({ disk, acceptLoss }: Removal) => poolApi.removeDisk(pool.id, disk, acceptLoss),
    done: (_task, { disk }: Removal) => `Removing disk ${disk.number}`,
    refresh: [['pools'], ['tasks']],
  })
  const askToRemove = async (disk: CephDisk, { onlyMissingPercent }: CephCluster) => {
    const hasFailed = disk.status === 'missing'
    const acceptLoss = hasFailed && onlyMissingPercent > 0
    const yes = await confirm({
      title: `Remove disk ${disk.number}?`,
      message: acceptLoss ? lossWarning(onlyMissingPercent) : hasFailed ? FAILED : DRAINED,
      action: 'Remove',
      ...(acceptLoss && { typeName: pool.name }),
    })
    if (yes) remove.mutate({ disk, acceptLoss })
  }
  const nameOf = (id: string | null) => hosts.find(host => host.id === id)?.name ?? '–'
  const whyNotDisk = (disk: CephDisk, cluster: CephCluster) => {
    const isAway = cluster.hosts.every(({ hostId, status }) => hostId !== disk.hostId || status === 'missing')
    return isAway ? 'Its host is not responding. If it is lost, remove the host' : undefined
  }
  return (
    <SidePanel open onClose={onClose} title={`Ceph: ${pool.name}`} size="lg">
      <QueryState query={query} what="the state of Ceph">
        {(cluster: CephCluster) => {
          const { copies, completePercent, disks, monitors, tolerates } = cluster
          return (
            <div className="flex flex-col gap-4">
              <CephProblems pool={pool} cluster={cluster} denied={denied} />
              <p className="text-ink-2">
                {copies === 1 ? 'One copy' : `${copies} copies`} of all data. {monitors.responding} of {monitors.total}{' '}
                {monitors.total === 1 ? 'monitor' : 'monitors'} in quorum.
                {tolerates && ` When it is healthy, the pool ${TOLERANCE[tolerates]}.`}
              </p>
              <CephCopies pool={pool} cluster={cluster} denied={denied} />
              {completePercent < 100 && monitors.responding > 0 && (
                <Meter label="Fully replicated data" value={completePercent / 100} warnAt={2} badAt={2} />
              )}
              <Card title="Disks" padded={false}>
                <SimpleTable
                  label="Disks of the pool"
                  head={['Disk', 'Host', 'Size', 'In use', 'Status', '']}
                  rows={disks.map(disk => ({
                    key: String(disk.number),
                    cells: [
                      <div key="d" className="max-w-48 py-1 whitespace-normal">
                        {disk.number}
                        {disk.device && <p className="font-mono text-xs wrap-anywhere text-ink-2">{disk.device}</p>}
                      </div>,
                      nameOf(disk.hostId),
                      // Only a Ceph manager reports them, and the active one may have failed.
                      ...[disk.sizeBytes, disk.usedBytes].map(bytes =>
                        formatBytes(disk.sizeBytes === 0 ? null : bytes),
                      ),
                      <StateBadge key="s" {...STATUS[disk.status]} />,
                      <Button
                        key="r"
                        aria-label={`Remove disk ${disk.number}…`}
                        disabledReason={denied ?? whyNotDisk(disk, cluster)}
                        onClick={() => void askToRemove(disk, cluster)}
                      >
                        Remove…
                      </Button>,
                    ],
                  }))}
                  empty="No disks are reported."
                />
              </Card>
              <CephHosts
                pool={pool}
                cluster={cluster}
                nameOf={({ hostId, name }) => (hostId === null ? name : nameOf(hostId))}
                denied={denied}
              />
            </div>
          )
        }}
      </QueryState>
    </SidePanel>
  )
}
