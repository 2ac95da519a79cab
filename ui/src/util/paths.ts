/** All URLs of the UI. */
export const paths = {
  dashboard: () => '/',
  alerts: (tab?: string) => (tab ? `/alerts?tab=${tab}` : '/alerts'),
  monitoring: () => '/monitoring',
  sites: () => '/sites',
  setup: () => '/setup',
  login: (next?: string) => (next && next !== '/' ? `/login?next=${encodeURIComponent(next)}` : '/login'),
  vms: () => '/vms',
  vmsIn: (folderId: string) => `/vms?folder=${encodeURIComponent(folderId)}`,
  /** The list beside a tree of hosts, pools or networks, optionally with only the VMs of one. */
  vmsBy: (tree: string, id?: string) => `/vms?tree=${tree}${id ? `&${tree}=${encodeURIComponent(id)}` : ''}`,
  vmsOn: (poolId: string) => `/vms?pool=${encodeURIComponent(poolId)}`,
  templates: () => '/vms?power=template',
  vmsThatAre: (power: string) => `/vms?power=${power}`,
  vmCreate: (folderId?: string) => `/vms/new${folderId ? `?folder=${encodeURIComponent(folderId)}` : ''}`,
  vm: (id: string, tab?: string) => `/vms/${encodeURIComponent(id)}${tab ? `?tab=${tab}` : ''}`,
  vmConsole: (id: string) => `/vms/${encodeURIComponent(id)}/console`,
  snapshots: () => '/snapshots',
  recycleBin: () => '/recycle-bin',
  backups: (tab?: string) => (tab ? `/backups?tab=${tab}` : '/backups'),
  backupsOf: (vmId: string) => `/backups?vm=${encodeURIComponent(vmId)}`,
  images: () => '/images',
  volumes: (name?: string) => `/volumes${name ? `?name=${encodeURIComponent(name)}` : ''}`,
  pools: () => '/pools',
  pool: (id: string) => `/pools/${encodeURIComponent(id)}`,
  networks: () => '/networks',
  network: (id: string) => `/networks/${encodeURIComponent(id)}`,
  networkTopology: () => '/networks/topology',
  routers: () => '/routers',
  router: (id: string) => `/routers/${encodeURIComponent(id)}`,
  schedules: () => '/schedules',
  resourcePools: () => '/resource-pools',
  vmware: () => '/vmware',
  wave: (id: string) => `/vmware/waves/${encodeURIComponent(id)}`,
  rvtools: () => '/vmware/rvtools',
  vmwareSource: (id: string, tab?: string) => `/vmware/${encodeURIComponent(id)}${tab ? `?tab=${tab}` : ''}`,
  securityGroups: () => '/security-groups',
  securityGroup: (id: string) => `/security-groups/${encodeURIComponent(id)}`,
  networkTrace: (adapterId?: string) => `/network-trace${adapterId ? `?from=${encodeURIComponent(adapterId)}` : ''}`,
  projects: () => '/projects',
  project: (id: string) => `/projects/${encodeURIComponent(id)}`,
  hosts: () => '/hosts',
  hostNetworks: (hostId?: string) => `/host-networks${hostId ? `?host=${encodeURIComponent(hostId)}` : ''}`,
  cluster: (tab?: string) => (tab ? `/cluster?tab=${tab}` : '/cluster'),
  host: (id: string, tab?: string) => `/hosts/${encodeURIComponent(id)}${tab ? `?tab=${tab}` : ''}`,
  usage: () => '/usage',
  tasks: () => '/tasks',
  task: (id: string) => `/tasks?task=${encodeURIComponent(id)}`,
  timeline: (filter: Record<string, string | undefined> = {}) => {
    const given = Object.entries(filter).flatMap(([name, value]) =>
      value ? `${name}=${encodeURIComponent(value)}` : [],
    )
    return given.length === 0 ? '/timeline' : `/timeline?${given.join('&')}`
  },
  audit: () => '/audit',
  install: () => '/install',
  help: (page?: string, section?: string) =>
    page ? `/help/${encodeURIComponent(page)}${section ? `#${encodeURIComponent(section)}` : ''}` : '/help',
  account: (tab?: string) => (tab ? `/account?tab=${tab}` : '/account'),
  settings: (tab?: string) => (tab ? `/settings?tab=${tab}` : '/settings'),
} as const

/** A list with this text in its filter. */
export const filtered = (list: string, text: string) => `${list}?q=${encodeURIComponent(text)}`

/** URL of a resource's page; undefined when it has none. */
export function pathOf(ref: { kind: string; id: string }): string | undefined {
  switch (ref.kind) {
    case 'vms':
      return paths.vm(ref.id)
    case 'folders':
      return paths.vmsIn(ref.id)
    case 'projects':
      return paths.project(ref.id)
    case 'hosts':
      return paths.host(ref.id)
    case 'members':
      return paths.cluster()
    case 'sites':
      return paths.sites()
    case 'networks':
      return paths.network(ref.id)
    case 'routers':
      return paths.router(ref.id)
    case 'import-waves':
      return paths.wave(ref.id)
    case 'vmware-sources':
      return paths.vmwareSource(ref.id)
    case 'security-groups':
      return paths.securityGroup(ref.id)
    case 'images':
    case 'uploads':
      return paths.images()
    case 'volumes':
      return paths.volumes()
    case 'pools':
      return paths.pool(ref.id)
    case 'backup-jobs':
      return paths.backups('jobs')
    case 'replications':
      return paths.backups('replication')
    case 'standby-vms':
      return paths.backups('standby')
    case 'backup-targets':
      return paths.backups('targets')
    case 'recovery-plans':
      return paths.backups('plans')
    case 'tokens':
      return paths.settings('tokens')
    case 'settings':
      return ref.id === 'memory' ? paths.settings('memory') : undefined
    case 'schedules':
      return paths.schedules()
    case 'placement-rules':
      return paths.cluster('balancing')
    default:
      return undefined
  }
}

/**
 * Page to return to after login, from the URL. Only accepts paths of this site, so that crafted links cannot redirect
 * elsewhere.
 */
export function safeNext(next: unknown): string {
  return typeof next === 'string' && /^\/(?![/\\])/.test(next) && !next.startsWith('/login') ? next : '/'
}

/** The UI of the host with this name or IP address. */
export const originOf = (address: string) => `https://${address.includes(':') ? `[${address}]` : address}`
