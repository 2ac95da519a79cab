import { infiniteQueryOptions, keepPreviousData, queryOptions } from '@tanstack/react-query'
import { LIMITS } from '../../../mgmt/src/vms/hardware/limits.rules.ts'
import { api, getTagged, listAll, listSome, setCsrfToken } from './client.ts'
import { firstPage, list } from './list-queries.ts'
import { isOpenChange } from './pending-change.ts'
import type {
  Acme,
  ApiToken,
  AuditRecord,
  CephCluster,
  Certificate,
  Change,
  CloudImage,
  Cluster,
  DownloadSettings,
  Export,
  Firewall,
  Folder,
  Forward,
  FoundHost,
  Guest,
  GuestShutdown,
  Host,
  HostDisk,
  HostExtensions,
  HostIscsi,
  HostKeyboard,
  HostMirror,
  HostSecurity,
  HostTime,
  HostUpdate,
  HostVolumeGroup,
  Image,
  Installation,
  Inventory,
  Lease,
  LogFilter,
  LogPage,
  LogSources,
  Machine,
  ManagementNetwork,
  Metrics,
  Network,
  NetworkBoot,
  Pool,
  Session,
  SetupStatus,
  SnapshotList,
  SnapshotScheduleView,
  SupportBundle,
  Task,
  TaskStatus,
  Upload,
  Vm,
  Volume,
} from './types.ts'

/*
 * Every query of the UI. Keys begin with the resource kind of the event stream (`vms`, `images`, …), so that an
 * event about a kind reaches all of its queries and nothing else.
 */

/** Interval at which charts request new points; similar to that of the host's samples. */
const METRICS_INTERVAL_MS = 3000
/** Beyond an hour, points are averages of at least five minutes. */
const OLD_METRICS_INTERVAL_MS = 60_000

/** Interval for the system in a VM while it is shown. */
const GUEST_INTERVAL_MS = 15_000

/** Interval for the load of hosts while it is shown. */
const LOAD_INTERVAL_MS = 5000

/** How soon a host that was connected to the network appears. */
const FOUND_INTERVAL_MS = 2000

/** Interval for pending changes. */
const CHANGE_INTERVAL_MS = 1500

/** Interval for an unconfirmed version: there is no event when it becomes healthy. */
const UPDATE_INTERVAL_MS = 5000

/** Interval for a running installation. */
const INSTALLATION_INTERVAL_MS = 1000

/** Interval for a rebuild, and how soon an added disk appears. */
const REBUILD_INTERVAL_MS = 2000
const DISKS_INTERVAL_MS = 10_000

const one = <T extends object>(kind: string, id: string) =>
  queryOptions({ queryKey: [kind, 'one', id], queryFn: ({ signal }) => getTagged<T>(`/${kind}/${id}`, { signal }) })

/**
 * The journal of a host, newest entries first, page by page backwards. Later entries are followed, not fetched again.
 */
export const logPages = (hostId: string, filter: LogFilter) =>
  infiniteQueryOptions({
    queryKey: ['logs', hostId, filter],
    queryFn: ({ pageParam, signal }) =>
      api<LogPage>('GET', `/hosts/${hostId}/logs`, { query: { ...filter, limit: 200, pageToken: pageParam }, signal }),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: page => page.nextPage,
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
    refetchOnWindowFocus: false,
  })

/** Stores the token that every change of this session requires. */
export function storeToken(session: Session): Session {
  setCsrfToken(session.csrfToken)
  return session
}

export const queries = {
  setup: () =>
    queryOptions({ queryKey: ['setup'], queryFn: () => api<SetupStatus>('GET', '/setup'), staleTime: 10_000 }),
  /** The current user; also stores the token that changes require. Fails with `unauthenticated` without a login. */
  session: () =>
    queryOptions({
      queryKey: ['session'],
      queryFn: async () => storeToken(await api<Session>('GET', '/session')),
      staleTime: Number.POSITIVE_INFINITY,
      retry: false,
    }),

  vms: () => list<Vm>('vms'),
  firstVms: () => firstPage<Vm>('vms'),
  vm: (id: string) => one<Vm>('vms', id),
  folders: () => list<Folder>('folders'),
  /** Custom cloud-config, for users who may change it. */
  userData: (id: string) =>
    queryOptions({
      queryKey: ['vms', 'user-data', id],
      queryFn: async ({ signal }) =>
        (await api<{ userData: string }>('GET', `/vms/${id}/cloud-init/user-data`, { signal })).userData,
      staleTime: 0,
    }),
  /** The system in a VM; its agent is only queried as often as a user would notice. */
  guest: (id: string) =>
    queryOptions({
      queryKey: ['vms', 'guest', id],
      queryFn: ({ signal }) => api<Guest>('GET', `/vms/${id}/guest`, { signal }),
      refetchInterval: GUEST_INTERVAL_MS,
    }),
  /** SSH keys that this account uses for its guests. */
  sshKeys: () =>
    queryOptions({
      queryKey: ['account', 'ssh-keys'],
      queryFn: async ({ signal }) => (await api<{ sshKeys: string[] }>('GET', '/account/ssh-keys', { signal })).sshKeys,
    }),
  snapshots: (vmId: string) =>
    queryOptions({
      queryKey: ['vms', 'one', vmId, 'snapshots'],
      queryFn: ({ signal }) =>
        api<SnapshotList>('GET', `/vms/${vmId}/snapshots`, { query: { limit: LIMITS.snapshots.max }, signal }),
    }),
  snapshotSchedule: (vmId: string) =>
    queryOptions({
      queryKey: ['vms', 'one', vmId, 'snapshot-schedule'],
      queryFn: ({ signal }) => getTagged<SnapshotScheduleView>(`/vms/${vmId}/snapshot-schedule`, { signal }),
    }),

  images: () => list<Image>('images'),
  image: (id: string) => one<Image>('images', id),
  volumes: () => list<Volume>('volumes'),
  volume: (id: string) => one<Volume>('volumes', id),
  pools: () => list<Pool>('pools'),
  uploads: () => list<Upload>('uploads'),
  /** Created and deleted without events: fetched when a page shows them. */
  exports: () =>
    queryOptions({
      queryKey: ['exports'],
      queryFn: async () => (await api<{ items: Export[] }>('GET', '/exports')).items,
      staleTime: 0,
    }),
  cloudImages: () =>
    queryOptions({
      queryKey: ['cloud-images'],
      queryFn: async () => (await api<{ items: CloudImage[] }>('GET', '/cloud-images')).items,
      staleTime: Number.POSITIVE_INFINITY,
    }),
  downloadSettings: () =>
    queryOptions({
      queryKey: ['settings', 'one', 'downloads'],
      queryFn: () => getTagged<DownloadSettings>('/settings/downloads'),
    }),

  networks: () => list<Network>('networks'),
  network: (id: string) => one<Network>('networks', id),
  leases: (id: string) =>
    queryOptions({
      queryKey: ['networks', 'one', id, 'leases'],
      queryFn: ({ signal }) => listAll<Lease>(`/networks/${id}/leases`, { signal }),
    }),

  /** The cluster that this host belongs to, and which of its members respond. */
  cluster: () =>
    queryOptions({
      queryKey: ['members', 'list'],
      queryFn: ({ signal }) => api<Cluster>('GET', '/cluster', { signal }),
      refetchInterval: LOAD_INTERVAL_MS,
    }),
  /** Hosts that announce themselves on the network; fetched when a page shows them. */
  foundHosts: () =>
    queryOptions({
      queryKey: ['members', 'found'],
      queryFn: async ({ signal }) => (await api<{ items: FoundHost[] }>('GET', '/cluster/found', { signal })).items,
      refetchInterval: FOUND_INTERVAL_MS,
    }),

  // Load changes all the time without events; pages that show it poll.
  hosts: () => queryOptions({ ...list<Host>('hosts'), refetchInterval: LOAD_INTERVAL_MS }),
  host: (id: string) => queryOptions({ ...one<Host>('hosts', id), refetchInterval: LOAD_INTERVAL_MS }),
  managementNetwork: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'management-network'],
      queryFn: ({ signal }) => getTagged<ManagementNetwork>(`/hosts/${id}/management-network`, { signal }),
    }),
  firewall: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'firewall'],
      queryFn: ({ signal }) => getTagged<Firewall>(`/hosts/${id}/firewall`, { signal }),
    }),
  /** Pending changes. Meanwhile the host may be unreachable and send no event, so this polls. */
  changes: () =>
    queryOptions({
      queryKey: ['hosts', 'changes'],
      queryFn: ({ signal }) => listAll<Change>('/changes', { signal }),
      refetchInterval: query => (query.state.data?.some(isOpenChange) === true ? CHANGE_INTERVAL_MS : false),
    }),
  /** There is no event for an added disk, or for one that a task erases. */
  disks: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'disks'],
      queryFn: async ({ signal }) => (await api<{ items: HostDisk[] }>('GET', `/hosts/${id}/disks`, { signal })).items,
      refetchInterval: DISKS_INTERVAL_MS,
    }),
  /** The members of a Ceph pool, which change without an event. */
  poolCluster: (id: string) =>
    queryOptions({
      queryKey: ['pools', 'one', id, 'cluster'],
      queryFn: ({ signal }) => api<CephCluster>('GET', `/pools/${id}/cluster`, { signal }),
      refetchInterval: DISKS_INTERVAL_MS,
    }),
  volumeGroups: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'volume-groups'],
      queryFn: async ({ signal }) =>
        (await api<{ items: HostVolumeGroup[] }>('GET', `/hosts/${id}/volume-groups`, { signal })).items,
      refetchInterval: DISKS_INTERVAL_MS,
    }),
  /** Slow for the host (it queries the disks): only fetched when a page shows it. */
  hardware: (id: string) =>
    queryOptions({
      queryKey: ['hardware', id],
      queryFn: ({ signal }) => api<Inventory>('GET', `/hosts/${id}/hardware`, { signal }),
      staleTime: 60_000,
      refetchOnWindowFocus: false,
    }),
  /** Reads the disks of the machine; during an installation, its progress. */
  installation: () =>
    queryOptions({
      queryKey: ['installation'],
      queryFn: ({ signal }) => api<Installation>('GET', '/installation', { signal }),
      refetchInterval: ({ state }) =>
        state.data !== undefined && ['running', 'elsewhere'].includes(state.data.status.phase)
          ? INSTALLATION_INTERVAL_MS
          : false,
      staleTime: 0,
      refetchOnWindowFocus: false,
    }),
  security: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'security'],
      queryFn: ({ signal }) => api<HostSecurity>('GET', `/hosts/${id}/security`, { signal }),
      staleTime: 60_000,
    }),
  /** Paths are added and removed without an event. */
  iscsi: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'iscsi'],
      queryFn: ({ signal }) => api<HostIscsi>('GET', `/hosts/${id}/iscsi`, { signal }),
      refetchInterval: 10_000,
    }),
  /** There is an event for a removed disk, but not for an added one or the progress of a rebuild. */
  mirror: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'mirror'],
      queryFn: ({ signal }) => api<HostMirror>('GET', `/hosts/${id}/mirror`, { signal }),
      refetchInterval: ({ state: { data } }) => {
        if (data?.state === 'rebuilding' || data?.taskId) return REBUILD_INTERVAL_MS
        return data?.state === 'degraded' ? DISKS_INTERVAL_MS : false
      },
    }),
  time: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'time'],
      queryFn: ({ signal }) => getTagged<HostTime>(`/hosts/${id}/time`, { signal }),
      refetchInterval: LOAD_INTERVAL_MS,
    }),
  guestShutdown: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'guest-shutdown'],
      queryFn: ({ signal }) => getTagged<GuestShutdown>(`/hosts/${id}/guest-shutdown`, { signal }),
    }),
  keyboard: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'keyboard'],
      queryFn: ({ signal }) => getTagged<HostKeyboard>(`/hosts/${id}/keyboard`, { signal }),
    }),
  timeZones: (id: string) =>
    queryOptions({
      queryKey: ['time-zones', id],
      queryFn: async ({ signal }) =>
        (await api<{ items: string[] }>('GET', `/hosts/${id}/time-zones`, { signal })).items,
      staleTime: Number.POSITIVE_INFINITY,
    }),
  forward: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'forward'],
      queryFn: ({ signal }) => getTagged<Forward>(`/hosts/${id}/log-forwarding`, { signal }),
      refetchInterval: LOAD_INTERVAL_MS,
    }),
  update: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'update'],
      queryFn: ({ signal }) => api<HostUpdate>('GET', `/hosts/${id}/update`, { signal }),
      refetchInterval: query => (query.state.data?.isOnTrial === true ? UPDATE_INTERVAL_MS : false),
    }),
  extensions: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'extensions'],
      queryFn: async ({ signal }) => (await api<HostExtensions>('GET', `/hosts/${id}/extensions`, { signal })).items,
    }),
  networkBoot: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'network-boot'],
      queryFn: ({ signal }) => getTagged<NetworkBoot>(`/hosts/${id}/network-boot`, { signal }),
    }),
  bootMachines: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'network-boot', 'machines'],
      queryFn: ({ signal }) => listAll<Machine>(`/hosts/${id}/network-boot/machines`, { signal }),
    }),
  supportBundles: (id: string) =>
    queryOptions({
      queryKey: ['hosts', 'one', id, 'support'],
      queryFn: async ({ signal }) =>
        (await api<{ items: SupportBundle[] }>('GET', `/hosts/${id}/support-bundles`, { signal })).items,
    }),
  logSources: (id: string) =>
    queryOptions({
      queryKey: ['logs', id, 'sources'],
      queryFn: ({ signal }) => api<LogSources>('GET', `/hosts/${id}/logs/sources`, { signal }),
    }),
  /** The load of a host or VM in the `seconds` before `end`, by default now. */
  metrics: (kind: 'hosts' | 'vms', id: string, { seconds, end }: { seconds: number; end?: number }) =>
    queryOptions({
      queryKey: ['metrics', kind, id, seconds, end],
      queryFn: ({ signal }) => api<Metrics>('GET', `/${kind}/${id}/metrics`, { query: { seconds, end }, signal }),
      refetchInterval: end === undefined && (seconds <= 3600 ? METRICS_INTERVAL_MS : OLD_METRICS_INTERVAL_MS),
      placeholderData: keepPreviousData,
    }),

  /** The newest tasks, optionally of one status or about one resource. */
  tasks: (filter: { status?: TaskStatus; target?: string; limit?: number } = {}) => {
    const { limit = 200, ...query } = filter
    return queryOptions({
      queryKey: ['tasks', 'list', query, limit],
      queryFn: async ({ signal }) => (await listSome<Task>('/tasks', limit, { query, signal })).items,
    })
  },
  task: (id: string) =>
    queryOptions({
      queryKey: ['tasks', 'one', id],
      queryFn: ({ signal }) => api<Task>('GET', `/tasks/${id}`, { signal }),
    }),

  audit: (limit = 500) =>
    queryOptions({
      queryKey: ['audit', limit],
      queryFn: async ({ signal }) => (await listSome<AuditRecord>('/audit', limit, { signal })).items,
    }),
  tokens: () => list<ApiToken>('tokens'),
  certificate: () =>
    queryOptions({
      queryKey: ['settings', 'one', 'certificate'],
      queryFn: () => api<Certificate>('GET', '/certificate'),
    }),
  acme: () =>
    queryOptions({
      queryKey: ['settings', 'one', 'certificate', 'acme'],
      queryFn: ({ signal }) => getTagged<Acme>('/certificate/acme', { signal }),
    }),
}
