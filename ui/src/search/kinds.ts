import type { QueryKey, UseQueryOptions } from '@tanstack/react-query'
import {
  Archive,
  Bell,
  Boxes,
  BriefcaseBusiness,
  CalendarClock,
  ChartPie,
  Database,
  Disc3,
  Folder,
  Globe,
  HardDrive,
  Import,
  KeyRound,
  type LucideIcon,
  Network,
  Router,
  Scale,
  Server,
  ShieldCheck,
  UserRound,
  UsersRound,
} from 'lucide-react'
import type { Permission } from '../../../mgmt/src/core/api/permissions.ts'
import { readPages } from '../api/client.ts'
import type { ItemOf, PagedPath } from '../api/operations.ts'
import { queries } from '../api/queries.ts'
import type { PaletteItem } from '../layouts/palette-items.ts'
import { filtered, paths } from '../util/paths.ts'
import { commonWords, hostWords, networkWords, vmWords } from './words.ts'

type Named = { id?: string; name: string }

type Details<Item> = {
  words?: (item: Item) => string
  /** The page with a table of them, for more results than the palette can show. */
  list?: string
  /** The query of other pages, if those read the whole list anyway. */
  shared?: () => { queryKey: QueryKey }
  /** The permission in one project is enough. */
  inProjects?: true
}

function kind<P extends PagedPath>(
  path: P,
  group: string,
  icon: LucideIcon,
  permission: Permission,
  page: string | ((item: ItemOf<P>) => string),
  { words, shared, ...details }: Details<ItemOf<P>> = {},
) {
  const itemOf = (resource: Named): PaletteItem => {
    const { name, id = name } = resource
    const item = resource as ItemOf<P>
    const href = typeof page === 'string' ? page : page(item)
    return {
      id,
      resourceId: id,
      group,
      label: name,
      icon,
      words: [commonWords(resource), words?.(item)].join(' '),
      run: { href },
    }
  }
  const own: UseQueryOptions<Named[]> = {
    queryKey: ['search', path],
    queryFn: ({ signal }) => readPages(path, { signal }),
    staleTime: 0,
  }
  const query = { ...((shared?.() ?? own) as typeof own), select: (all: Named[]) => all.map(itemOf) }
  return { path, group, permission, query, ...details }
}

/** Everything that has a name, in the order of the palette's results. */
export const KINDS = [
  kind('/vms', 'Virtual machines', Boxes, 'vms:read', ({ id }) => paths.vm(id), {
    words: vmWords,
    list: paths.vms(),
    shared: queries.vms,
    inProjects: true,
  }),
  kind('/folders', 'Folders', Folder, 'vms:read', ({ id }) => paths.vmsIn(id), {
    shared: queries.folders,
    inProjects: true,
  }),
  kind('/hosts', 'Hosts', Server, 'hosts:read', ({ id }) => paths.host(id), {
    words: hostWords,
    shared: queries.hosts,
  }),
  kind('/images', 'Images', Disc3, 'storage:read', ({ name }) => filtered(paths.images(), name), {
    shared: queries.images,
    inProjects: true,
  }),
  kind('/volumes', 'Volumes', HardDrive, 'storage:read', ({ name }) => paths.volumes(name), {
    list: paths.volumes(),
    shared: queries.volumes,
    inProjects: true,
  }),
  kind('/pools', 'Storage pools', Database, 'storage:read', ({ id }) => paths.pool(id), {
    shared: queries.pools,
    inProjects: true,
  }),
  kind('/networks', 'Networks', Network, 'networks:read', ({ id }) => paths.network(id), {
    words: networkWords,
    list: paths.networks(),
    shared: queries.networks,
    inProjects: true,
  }),
  kind('/routers', 'Routers', Router, 'networks:read', ({ id }) => paths.router(id), {
    words: ({ config }) =>
      [
        config.uplink?.address,
        ...config.floatingIps.map(({ address }) => address),
        ...config.loadBalancers.map(({ name }) => name),
      ].join(' '),
  }),
  kind('/vpns', 'VPNs', Router, 'networks:read', ({ config }) => paths.router(config.routerId), {
    words: ({ config }) => [config.subnet, ...config.peers.map(({ name }) => name)].join(' '),
  }),
  kind('/security-groups', 'Security groups', ShieldCheck, 'networks:read', ({ id }) => paths.securityGroup(id), {
    inProjects: true,
  }),
  kind('/projects', 'Projects', BriefcaseBusiness, 'projects:read', ({ id }) => paths.project(id), {
    inProjects: true,
  }),
  kind('/schedules', 'Schedules', CalendarClock, 'vms:read', paths.schedules()),
  kind('/resource-pools', 'Resource pools', ChartPie, 'hosts:read', paths.resourcePools()),
  kind('/cluster/placement-rules', 'Affinity rules', Scale, 'hosts:read', paths.cluster('balancing')),
  kind('/sites', 'Sites', Globe, 'hosts:read', paths.sites()),
  kind('/backup-jobs', 'Backup jobs', Archive, 'backups:read', paths.backups('jobs')),
  kind('/backup-targets', 'Backup targets', Archive, 'backups:read', paths.backups('targets')),
  kind('/replications', 'Replications', Archive, 'backups:read', paths.backups('replication')),
  kind('/standby-vms', 'Standby VMs', Archive, 'backups:read', paths.backups('standby')),
  kind('/recovery-plans', 'Recovery plans', Archive, 'backups:read', paths.backups('plans')),
  kind('/alert-rules', 'Alert rules', Bell, 'hosts:read', paths.alerts('rules')),
  kind('/silences', 'Silences', Bell, 'hosts:read', paths.alerts('silences')),
  kind('/notification-channels', 'Notification channels', Bell, 'settings:read', paths.alerts('notifications')),
  kind('/users', 'Users', UserRound, 'settings:read', paths.settings('users'), { words: user => user.fullName }),
  kind('/user-groups', 'Groups', UsersRound, 'settings:read', paths.settings('permissions')),
  kind('/roles', 'Roles', KeyRound, 'settings:read', paths.settings('permissions')),
  kind('/tokens', 'API tokens', KeyRound, 'settings:read', paths.settings('tokens')),
  kind('/vmware-sources', 'VMware sources', Import, 'settings:read', ({ id }) => paths.vmwareSource(id)),
  kind('/import-waves', 'Waves', Import, 'settings:read', ({ id }) => paths.wave(id)),
  kind(
    '/nvme-subsystems',
    'NVMe subsystems',
    HardDrive,
    'hosts:read',
    ({
      state: {
        hosts: [first],
      },
    }) => (first ? paths.host(first.hostId, 'disks') : paths.hosts()),
  ),
]
