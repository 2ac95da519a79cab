import { useQuery } from '@tanstack/react-query'
import { Cable, ChevronRight, Database, EthernetPort, HardDrive, type LucideIcon, Network, Server } from 'lucide-react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { Link } from '../../../components/Link.tsx'
import { Card } from '../../../ui/Card.tsx'
import { cx } from '../../../util/cx.ts'
import { paths } from '../../../util/paths.ts'
import { formatBytes } from '../../../util/units.ts'
import { TYPE_LABELS as NETWORK_TYPES, STATUS_VIEWS } from '../../networks/network-view.ts'
import { TYPE_LABELS as POOL_TYPES, poolView } from '../../pools/pool-view.ts'
import type { VmDisk, VmNic } from '../vm-api.ts'

/** `trouble` is shown in place of the detail. */
type Stop = { icon: LucideIcon; name: string; href: string; detail?: string | undefined; trouble?: string | false }

function Path({ label, stops }: { label: string; stops: readonly (Stop | undefined)[] }) {
  return (
    <ol aria-label={label} className="grid gap-1 @[40rem]:grid-cols-3">
      {stops
        .filter(stop => stop !== undefined)
        .map(({ icon: Icon, name, href, detail, trouble }, index) => (
          <li key={href} className="flex min-w-0 items-center gap-1">
            {index > 0 && <ChevronRight aria-hidden className="size-3.5 shrink-0 text-ink-3" />}
            <Link
              href={href}
              className="flex h-8 min-w-0 flex-1 items-center gap-2 rounded-sm border px-2.5 hover:bg-hover pointer-coarse:h-10"
            >
              <Icon aria-hidden strokeWidth={1.75} className="size-3.5 shrink-0 text-ink-3" />
              <span className="truncate font-medium">{name}</span>
              <span className={cx('ml-auto shrink-0 text-xs', trouble ? 'text-warn' : 'text-ink-3')}>
                {trouble || detail}
              </span>
            </Link>
          </li>
        ))}
    </ol>
  )
}

function DiskPath({ vm, disk, number, isLost }: { vm: Vm; disk: VmDisk; number: number; isLost: boolean }) {
  // A host that is not responding cannot be asked for one volume, but the list has what is known of it.
  const own = useQuery({ ...queries.volume(disk.volumeId), enabled: !isLost }).data
  const listed = useQuery({ ...queries.allVolumes(), enabled: isLost }).data
  const volume = own ?? listed?.find(({ id }) => id === disk.volumeId)
  const pool = useQuery(queries.pools()).data?.find(({ id }) => id === volume?.config.poolId)
  const view = pool && poolView(pool)
  const { hostId, hostName } = vm.state
  return (
    <Path
      label={`Path of disk ${number}`}
      stops={[
        {
          icon: HardDrive,
          name: disk.name ?? volume?.name ?? `Disk ${number}`,
          href: paths.volumes(volume?.name),
          detail: volume && formatBytes(volume.config.sizeBytes),
        },
        pool && {
          icon: Database,
          name: pool.name,
          href: paths.pool(pool.id),
          detail: POOL_TYPES[pool.config.type],
          trouble: view !== undefined && view.tone !== 'ok' && view.label,
        },
        pool &&
          (pool.config.shared
            ? { icon: Server, name: 'All hosts', href: paths.hosts(), detail: 'Shared' }
            : {
                icon: Server,
                name: hostName,
                href: paths.host(hostId),
                detail: 'Local storage',
                trouble: isLost && 'Not responding',
              }),
      ]}
    />
  )
}

function AdapterPath({ vm, nic, number }: { vm: Vm; nic: VmNic; number: number }) {
  const network = useQuery(queries.allNetworks()).data?.find(({ id }) => id === nic.networkId)
  const config = network?.config
  return (
    <Path
      label={`Path of network adapter ${number}`}
      stops={[
        {
          icon: EthernetPort,
          name: `Adapter ${number}`,
          href: paths.vm(vm.id, 'hardware'),
          detail: nic.mac,
          trouble: nic.connected === false && 'Disconnected',
        },
        network && {
          icon: Network,
          name: network.name,
          href: paths.network(network.id),
          detail: NETWORK_TYPES[network.config.type],
          trouble: network.state.status !== 'active' && STATUS_VIEWS[network.state.status].label,
        },
        config?.type === 'bridged'
          ? {
              icon: Cable,
              name: config.uplink ?? 'Management uplink',
              href: paths.hostNetworks(vm.state.hostId),
              detail: config.vlan ? `VLAN ${config.vlan}` : undefined,
            }
          : undefined,
      ]}
    />
  )
}

/** What the VM depends on: each disk with its pool and host, and each adapter with its network and uplink. */
export function VmPaths({ vm, isLost }: { vm: Vm; isLost: boolean }) {
  const { disks, nics } = vm.config
  if (disks.length + nics.length === 0 || vm.state.phase !== 'ready') return null
  return (
    <Card title="Storage and networks">
      <div className="@container">
        <div className="flex flex-col gap-3 @[40rem]:gap-1.5">
          {disks.map((disk, index) => (
            <DiskPath key={disk.id} vm={vm} disk={disk} number={index + 1} isLost={isLost} />
          ))}
          {nics.map((nic, index) => (
            <AdapterPath key={nic.id} vm={vm} nic={nic} number={index + 1} />
          ))}
        </div>
      </div>
    </Card>
  )
}
