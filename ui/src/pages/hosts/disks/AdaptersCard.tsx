import { useQuery } from '@tanstack/react-query'
import type { AdapterDisk, Host, StorageAdapter } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { useAction } from '../../../components/useAction.ts'
import type { Tone } from '../../../ui/Badge.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { CopyText } from '../../../ui/CopyText.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'

type Badge = { tone: Tone; label: string }

const TYPES: Record<StorageAdapter['type'], string> = { fc: 'Fibre Channel', sas: 'SAS' }
const LINKS: Record<StorageAdapter['status'], Badge> = {
  online: { tone: 'ok', label: 'Online' },
  offline: { tone: 'neutral', label: 'No link' },
}

function redundancyOf({ multipath, paths }: AdapterDisk): Badge {
  const online = paths.filter(path => path.online).length
  if (online === 0) return { tone: 'bad', label: 'Offline' }
  if (!multipath) return { tone: 'neutral', label: 'Single path in use' }
  return online > 1 && online === paths.length
    ? { tone: 'ok', label: 'Redundant' }
    : { tone: 'warn', label: 'Degraded' }
}

/** Fibre Channel and SAS; nothing on a host without such adapters. */
export function AdaptersCard({ host }: { host: Host }) {
  const denied = useDenied('settings:write')
  const { adapters = [], disks = [] } = useQuery(queries.storageAdapters(host.id)).data ?? {}
  const rescan = useAction({
    title: 'Rescan the storage adapters',
    run: () => api('POST', '/hosts/{id}/storage-adapters/actions/rescan', { params: { id: host.id } }),
    refresh: [['hosts', 'one', host.id], ['tasks']],
  })
  if (adapters.length === 0) return null
  const actions = (
    <Button size="sm" busy={rescan.isPending} disabledReason={denied} onClick={() => rescan.mutate()}>
      Rescan adapters
    </Button>
  )
  return (
    <Card title="Storage adapters" padded={false} actions={actions}>
      <SimpleTable
        label="Storage adapters"
        head={['Adapter', 'Type', 'Status', 'Speed', 'WWPN or SAS address', 'WWNN']}
        empty="No adapters found."
        rows={adapters.map(({ name, type, driver, status, speed, addresses, nodeName }) => ({
          key: name,
          cells: [
            `${name} (${driver})`,
            TYPES[type],
            <StateBadge key="status" {...LINKS[status]} />,
            speed ?? '–',
            <ul key="addresses">
              {addresses.map(address => (
                <li key={address}>
                  <CopyText text={address} label={`address of ${name}`} evident />
                </li>
              ))}
            </ul>,
            nodeName === null ? '–' : <CopyText key="node" text={nodeName} label={`WWNN of ${name}`} />,
          ],
        }))}
      />
      <div className="border-t">
        <SimpleTable
          label="Paths"
          head={['Disk', 'Status', 'Paths']}
          empty="No disks found. Allow these addresses on the switches and the storage system, then rescan."
          rows={disks.map(disk => ({
            key: disk.path,
            cells: [
              <span key="disk" className="font-mono text-xs">
                {disk.path}
              </span>,
              <StateBadge key="status" {...redundancyOf(disk)} />,
              <ul key="paths">
                {disk.paths.map(({ adapter, device, online }) => (
                  <li key={device} className={online ? undefined : 'text-ink-3'}>
                    {device} on {adapter}
                    {!online && ' (offline)'}
                  </li>
                ))}
              </ul>,
            ],
          }))}
        />
      </div>
    </Card>
  )
}
