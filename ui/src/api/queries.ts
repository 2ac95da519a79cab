import { infiniteQueryOptions, keepPreviousData, queryOptions } from '@tanstack/react-query'
import type { Session, TaskStatus } from '../../../mgmt/api-types.ts'
import type { LogFilter } from '../../../mgmt/src/host/logs/log.schema.ts'
import { LIMITS } from '../../../mgmt/src/model/hardware/limits.rules.ts'
import { api, setCsrfToken } from './client.ts'
import { clusterQuery, firstPage, list, listOfAllProjects } from './list-queries.ts'
import { isOpenChange } from './pending-change.ts'
import { read, readAll, readItems, readTagged } from './query.ts'
import { queryClient } from './query-client.ts'
import { asVisitor } from './site-queries.ts'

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

/**
 * The journal of a host, newest entries first, page by page backwards. Later entries are followed, not fetched again.
 */
export const logPages = (hostId: string, filter: LogFilter) =>
  infiniteQueryOptions({
    queryKey: ['logs', hostId, filter],
    queryFn: ({ pageParam, signal }) =>
      api('GET', '/hosts/{id}/logs', {
        params: { id: hostId },
        query: { ...filter, limit: 200, pageToken: pageParam },
        signal,
      }),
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

/** Members of projects do not, so pages need not poll for them. */
export const seesHosts = (): boolean =>
  queryClient.getQueryData<Session>(['session'])?.permissions.includes('hosts:read') ?? true

export const queries = {
  setup: () => queryOptions({ queryKey: ['setup'], queryFn: () => api('GET', '/setup'), staleTime: 10_000 }),
  /** The current user; also stores the token that changes require. Fails with `unauthenticated` without a login. */
  session: () =>
    queryOptions({
      queryKey: ['session'],
      queryFn: async () => await asVisitor(storeToken(await api('GET', '/session'))),
      staleTime: Number.POSITIVE_INFINITY,
      retry: false,
    }),

  vms: () => list('vms'),
  allVms: () => listOfAllProjects('vms'),
  /** Without the list, which may be megabytes long. Events about single VMs of a long list do not refresh it. */
  vmCount: () =>
    queryOptions({ ...read(['vms', 'list', 'count'], '/vms', { query: { limit: 1 } }), refetchInterval: 60_000 }),
  vmSecureBoot: (id: string) => read(['vms', 'one', id, 'secure-boot'], '/vms/{id}/secure-boot', { params: { id } }),
  windowsSetup: (id: string) =>
    read(['vms', 'one', id, 'windows-setup'], '/vms/{id}/windows-setup', { params: { id } }),
  firstVms: () => firstPage('vms'),
  vm: (id: string) => readTagged(['vms', 'one', id], '/vms/{id}', { params: { id } }),
  folders: () => list('folders'),
  allFolders: () => listOfAllProjects('folders'),
  /** Custom cloud-config, for users who may change it. */
  userData: (id: string) =>
    queryOptions({
      queryKey: ['vms', 'user-data', id],
      queryFn: async ({ signal }) =>
        (await api('GET', '/vms/{id}/cloud-init/user-data', { params: { id }, signal })).userData,
      staleTime: 0,
    }),
  /** The system in a VM; its agent is only queried as often as a user would notice. */
  guest: (id: string) =>
    queryOptions({
      ...read(['vms', 'guest', id], '/vms/{id}/guest', { params: { id } }),
      refetchInterval: GUEST_INTERVAL_MS,
    }),
  /** SSH keys that this account uses for its guests. */
  sshKeys: () =>
    queryOptions({
      queryKey: ['account', 'ssh-keys'],
      queryFn: async ({ signal }) => (await api('GET', '/account/ssh-keys', { signal })).sshKeys,
    }),
  snapshots: (vmId: string) =>
    read(['vms', 'one', vmId, 'snapshots'], '/vms/{id}/snapshots', {
      params: { id: vmId },
      query: { limit: LIMITS.snapshots.max },
    }),
  snapshotSchedule: (vmId: string) =>
    readTagged(['vms', 'one', vmId, 'snapshot-schedule'], '/vms/{id}/snapshot-schedule', { params: { id: vmId } }),

  images: () => list('images'),
  image: (id: string) => readTagged(['images', 'one', id], '/images/{id}', { params: { id } }),
  volumes: () => list('volumes'),
  allVolumes: () => listOfAllProjects('volumes'),
  volume: (id: string) => readTagged(['volumes', 'one', id], '/volumes/{id}', { params: { id } }),
  pools: () => list('pools'),
  uploads: () => list('uploads'),
  /** Created and deleted without events: fetched when a page shows them. */
  exports: () =>
    queryOptions({
      ...readItems(['exports'], '/exports'),
      staleTime: 0,
    }),
  cloudImages: () =>
    queryOptions({
      ...readItems(['cloud-images'], '/cloud-images'),
      staleTime: Number.POSITIVE_INFINITY,
    }),
  deletedItems: () => list('deleted-items'),
  recycleBinSettings: () => readTagged(['settings', 'one', 'recycle-bin'], '/settings/recycle-bin'),
  memorySettings: () => readTagged(['settings', 'one', 'memory'], '/settings/memory'),
  downloadSettings: () => readTagged(['settings', 'one', 'downloads'], '/settings/downloads'),

  networks: () => list('networks'),
  allNetworks: () => listOfAllProjects('networks'),
  network: (id: string) => readTagged(['networks', 'one', id], '/networks/{id}', { params: { id } }),
  leases: (id: string) => readAll(['networks', 'one', id, 'leases'], '/networks/{id}/leases', { params: { id } }),

  /** The cluster that this host belongs to, and which of its members respond. */
  cluster: () =>
    queryOptions({
      ...clusterQuery(),
      enabled: seesHosts,
      refetchInterval: LOAD_INTERVAL_MS,
    }),
  /** Hosts that announce themselves on the network; fetched when a page shows them. */
  foundHosts: () =>
    queryOptions({
      ...readItems(['members', 'found'], '/cluster/found'),
      refetchInterval: FOUND_INTERVAL_MS,
    }),

  // Load changes all the time without events; pages that show it poll.
  hosts: () => queryOptions({ ...list('hosts'), enabled: seesHosts, refetchInterval: LOAD_INTERVAL_MS }),
  host: (id: string) =>
    queryOptions({
      ...readTagged(['hosts', 'one', id], '/hosts/{id}', { params: { id } }),
      refetchInterval: LOAD_INTERVAL_MS,
    }),
  managementNetwork: (id: string) =>
    readTagged(['hosts', 'one', id, 'management-network'], '/hosts/{id}/management-network', { params: { id } }),
  kernel: (id: string) => readTagged(['hosts', 'one', id, 'kernel'], '/hosts/{id}/kernel', { params: { id } }),
  interfaceTuning: (id: string) =>
    readTagged(['hosts', 'one', id, 'interface-tuning'], '/hosts/{id}/interface-tuning', { params: { id } }),
  firewall: (id: string) => readTagged(['hosts', 'one', id, 'firewall'], '/hosts/{id}/firewall', { params: { id } }),
  /** Pending changes. Meanwhile the host may be unreachable and send no event, so this polls. */
  changes: () =>
    queryOptions({
      ...readAll(['hosts', 'changes'], '/changes'),
      enabled: seesHosts,
      refetchInterval: query => (query.state.data?.some(isOpenChange) === true ? CHANGE_INTERVAL_MS : false),
    }),
  /** There is no event for an added disk, or for one that a task erases. */
  disks: (id: string) =>
    queryOptions({
      ...readItems(['hosts', 'one', id, 'disks'], '/hosts/{id}/disks', { params: { id } }),
      refetchInterval: DISKS_INTERVAL_MS,
    }),
  /** The members of a Ceph pool, which change without an event. */
  poolCluster: (id: string) =>
    queryOptions({
      ...read(['pools', 'one', id, 'cluster'], '/pools/{id}/cluster', { params: { id } }),
      refetchInterval: DISKS_INTERVAL_MS,
    }),
  volumeGroups: (id: string) =>
    queryOptions({
      ...readItems(['hosts', 'one', id, 'volume-groups'], '/hosts/{id}/volume-groups', { params: { id } }),
      refetchInterval: DISKS_INTERVAL_MS,
    }),
  /** Slow for the host (it queries the disks): only fetched when a page shows it. */
  hardware: (id: string) =>
    queryOptions({
      ...read(['hardware', id], '/hosts/{id}/hardware', { params: { id } }),
      staleTime: 60_000,
      refetchOnWindowFocus: false,
    }),
  hardwareHealth: (id: string) =>
    queryOptions({
      ...read(['hardware', id, 'health'], '/hosts/{id}/hardware/health', { params: { id } }),
      staleTime: 60_000,
      refetchInterval: 60_000,
    }),
  /** Reads the disks of the machine; during an installation, its progress. */
  installation: () =>
    queryOptions({
      ...read(['installation'], '/installation'),
      refetchInterval: ({ state }) =>
        state.data !== undefined && ['running', 'elsewhere'].includes(state.data.status.phase)
          ? INSTALLATION_INTERVAL_MS
          : false,
      staleTime: 0,
      refetchOnWindowFocus: false,
    }),
  security: (id: string) =>
    queryOptions({
      ...read(['hosts', 'one', id, 'security'], '/hosts/{id}/security', { params: { id } }),
      staleTime: 60_000,
    }),
  /** Paths are added and removed without an event. */
  storageAdapters: (id: string) =>
    queryOptions({
      ...read(['hosts', 'one', id, 'storage-adapters'], '/hosts/{id}/storage-adapters', { params: { id } }),
      refetchInterval: 10_000,
    }),
  iscsi: (id: string) =>
    queryOptions({
      ...read(['hosts', 'one', id, 'iscsi'], '/hosts/{id}/iscsi', { params: { id } }),
      refetchInterval: 10_000,
    }),
  /** There is an event for a removed disk, but not for an added one or the progress of a rebuild. */
  mirror: (id: string) =>
    queryOptions({
      ...read(['hosts', 'one', id, 'mirror'], '/hosts/{id}/mirror', { params: { id } }),
      refetchInterval: ({ state: { data } }) => {
        if (data?.state === 'rebuilding' || data?.taskId) return REBUILD_INTERVAL_MS
        return data?.state === 'degraded' ? DISKS_INTERVAL_MS : false
      },
    }),
  time: (id: string) =>
    queryOptions({
      ...readTagged(['hosts', 'one', id, 'time'], '/hosts/{id}/time', { params: { id } }),
      refetchInterval: LOAD_INTERVAL_MS,
    }),
  selfTest: (id: string) => read(['hosts', 'one', id, 'self-test'], '/hosts/{id}/self-test', { params: { id } }),
  ups: (id: string) => readTagged(['hosts', 'one', id, 'ups'], '/hosts/{id}/ups', { params: { id } }),
  guestShutdown: (id: string) =>
    readTagged(['hosts', 'one', id, 'guest-shutdown'], '/hosts/{id}/guest-shutdown', { params: { id } }),
  keyboard: (id: string) => readTagged(['hosts', 'one', id, 'keyboard'], '/hosts/{id}/keyboard', { params: { id } }),
  timeZones: (id: string) =>
    queryOptions({
      ...readItems(['time-zones', id], '/hosts/{id}/time-zones', { params: { id } }),
      staleTime: Number.POSITIVE_INFINITY,
    }),
  forward: (id: string) =>
    queryOptions({
      ...readTagged(['hosts', 'one', id, 'forward'], '/hosts/{id}/log-forwarding', { params: { id } }),
      refetchInterval: LOAD_INTERVAL_MS,
    }),
  update: (id: string) =>
    queryOptions({
      ...read(['hosts', 'one', id, 'update'], '/hosts/{id}/update', { params: { id } }),
      refetchInterval: query => (query.state.data?.isOnTrial === true ? UPDATE_INTERVAL_MS : false),
    }),
  extensions: (id: string) =>
    readItems(['hosts', 'one', id, 'extensions'], '/hosts/{id}/extensions', { params: { id } }),
  networkBoot: (id: string) =>
    readTagged(['hosts', 'one', id, 'network-boot'], '/hosts/{id}/network-boot', { params: { id } }),
  bootMachines: (id: string) =>
    readAll(['hosts', 'one', id, 'network-boot', 'machines'], '/hosts/{id}/network-boot/machines', { params: { id } }),
  supportBundles: (id: string) =>
    readItems(['hosts', 'one', id, 'support'], '/hosts/{id}/support-bundles', { params: { id } }),
  hostHealth: (id: string) => read(['hosts', 'one', id, 'health'], '/hosts/{id}/health', { params: { id } }),
  logSources: (id: string) => read(['logs', id, 'sources'], '/hosts/{id}/logs/sources', { params: { id } }),
  /** The load of a host or VM in the `seconds` before `end`, by default now. */
  metrics: (kind: 'hosts' | 'vms', id: string, { seconds, end }: { seconds: number; end?: number }) =>
    queryOptions({
      ...read(['metrics', kind, id, seconds, end], `/${kind}/{id}/metrics`, {
        params: { id },
        query: { seconds, end },
      }),
      refetchInterval: end === undefined && (seconds <= 3600 ? METRICS_INTERVAL_MS : OLD_METRICS_INTERVAL_MS),
      placeholderData: keepPreviousData,
    }),

  /** The newest tasks, optionally of one status or about one resource. */
  tasks: (filter: { status?: TaskStatus; target?: string; limit?: number } = {}) => {
    const { limit = 200, ...query } = filter
    return readItems(['tasks', 'list', query, limit], '/tasks', { query: { ...query, limit } })
  },
  task: (id: string) => read(['tasks', 'one', id], '/tasks/{id}', { params: { id } }),

  certificate: () => read(['settings', 'one', 'certificate'], '/certificate'),
  acme: () => readTagged(['settings', 'one', 'certificate', 'acme'], '/certificate/acme'),
}
