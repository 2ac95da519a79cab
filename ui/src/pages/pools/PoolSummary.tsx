import type { Pool } from '../../../../mgmt/api-types.ts'
import { isMirrored } from '../../../../mgmt/src/storage/encryption/source.rules.ts'
import { withApiName } from '../../api/shown-names.ts'
import { useComputeHosts } from '../../api/useComputeHosts.ts'
import { Ago } from '../../components/Ago.tsx'
import { TextLink } from '../../components/Link.tsx'
import { Card } from '../../ui/Card.tsx'
import { CopyText } from '../../ui/CopyText.tsx'
import { Meter } from '../../ui/Meter.tsx'
import { PropertiesTable } from '../../ui/PropertiesTable.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { formatBytes } from '../../util/units.ts'
import { PoolForecastCard } from '../monitoring/PoolForecastCard.tsx'
import { PoolMirrors } from './PoolMirrors.tsx'
import { PoolProblems } from './PoolProblems.tsx'

function Capacity({ pool: { state } }: { pool: Pool }) {
  const { usedBytes, availableBytes, capacityBytes, provisionedBytes = 0, recycleBinBytes } = state
  if (state.status !== 'online' || capacityBytes === 0)
    return <p className="text-ink-3">Not reported while it is offline.</p>
  return (
    <div className="flex flex-col gap-3 py-1">
      <Meter
        label="Used"
        value={usedBytes / capacityBytes}
        detail={`${formatBytes(availableBytes)} free of ${formatBytes(capacityBytes)}`}
      />
      <p className="text-pretty text-ink-2">
        {formatBytes(provisionedBytes)} is provisioned to volumes.
        {provisionedBytes > capacityBytes && ' That is more than its capacity: VMs pause if the pool fills up.'}
        {recycleBinBytes &&
          ` The recycle bin uses ${formatBytes(recycleBinBytes)} of the free space, until that is needed.`}
      </p>
    </div>
  )
}

/** The hosts that use the pool, and whether they reach it. */
function Hosts({ pool: { config, state } }: { pool: Pool }) {
  const hosts = (useComputeHosts() ?? []).filter(({ id }) => config.shared || id === config.hostId)
  return (
    <Card title="Hosts" padded={false}>
      <SimpleTable
        label="Hosts of this pool"
        head={['Host', 'Status of the pool']}
        empty="No host uses this pool."
        rows={hosts.map(host => {
          const { status, connecting } = state.hosts?.find(({ hostId }) => hostId === host.id) ?? state
          const view =
            host.state.status === 'offline'
              ? ({ tone: 'warn', label: 'Host is not responding' } as const)
              : status === 'online'
                ? ({ tone: 'ok', label: 'Online' } as const)
                : connecting
                  ? ({ tone: 'info', label: 'Connecting' } as const)
                  : ({ tone: 'bad', label: 'Offline' } as const)
          return {
            key: host.id,
            cells: [
              <TextLink key="host" href={paths.host(host.id)}>
                {host.name}
              </TextLink>,
              <StateBadge key="status" {...view} />,
            ],
          }
        })}
      />
    </Card>
  )
}

/** A pool at a glance. */
export function PoolSummary({ pool }: { pool: Pool }) {
  const { config, state } = pool
  const { source } = config
  const apiName = withApiName(pool).name
  return (
    <div className="flex flex-col gap-4 p-5">
      <PoolProblems pool={pool} />
      <div className="grid gap-4 xl:grid-cols-3">
        <Card title="Capacity">
          <Capacity pool={pool} />
        </Card>
        <Card title="Properties" className="xl:col-span-2">
          <PropertiesTable
            columns={2}
            items={[
              { label: 'Access', value: config.shared ? 'Shared by all hosts' : 'Local storage of one host' },
              {
                label: 'Stores',
                value: <span className="block first-letter:uppercase">{state.content.join(' and ')}</span>,
              },
              source?.type === 'nfs'
                ? { label: 'Export', value: [source.server, source.path].filter(Boolean).join(':') }
                : null,
              source?.type === 'ceph' && source.disks
                ? { label: 'Network', value: source.network ?? 'Management network' }
                : null,
              { label: 'Encrypted', value: state.encrypted ? 'Yes' : 'No' },
              { label: 'Created', value: <Ago at={pool.createdAt} /> },
              apiName === pool.name
                ? null
                : { label: 'Name in the API', value: <CopyText text={apiName} label="pool name" /> },
              { label: 'ID', value: <CopyText text={pool.id} label="pool ID" /> },
              config.description ? { label: 'Description', value: config.description } : null,
            ]}
          />
        </Card>
      </div>
      {isMirrored(source) && <PoolMirrors pool={pool} />}
      <Hosts pool={pool} />
      <PoolForecastCard pool={pool} />
    </div>
  )
}
