import type { ApiClient } from './api.ts'
import { taskDone } from './tasks.ts'

/** An edit form of the UI, with a change by its user and another one by a colleague. */
export interface EditForm {
  /** The page, and then the buttons or menu entries that open the form. `{host}` stands for the id of the host. */
  open: [page: string, ...controls: (string | RegExp)[]]
  /** The label of a field, what the user enters, and what the API then has. */
  mine: [label: string, text: string, stored: object]
  /** The colleague's request. Its body is what the API has afterwards, unless the user's `stored` names the same field. */
  theirs: [method: 'PATCH' | 'PUT', path: string, body: object]
}

const NAME: EditForm['mine'] = ['Name', 'mine', { name: 'mine' }]
const DESCRIPTION: EditForm['mine'] = ['Description', 'mine', { description: 'mine' }]
const describes = (path: string): EditForm['theirs'] => ['PATCH', path, { description: 'theirs' }]
const SCHEDULE = { every: 'day', time: '03:00', keep: 3 }

export const EDIT_FORMS: Record<string, EditForm> = {
  'the settings of a VM': {
    open: ['/vms/web?tab=settings'],
    mine: DESCRIPTION,
    theirs: ['PATCH', '/vms/web', { tags: ['theirs'] }],
  },
  'the memory of a VM': {
    open: ['/vms/web?tab=hardware', 'Edit Memory'],
    mine: ['Maximum', '8', { maxMemoryMiB: 8192 }],
    theirs: ['PATCH', '/vms/web', { memoryMiB: 2048 }],
  },
  'cloud-init': {
    open: ['/vms/web?tab=guest', /^(Edit|Change)/],
    mine: ['Password', 'a guest password', { cloudInit: { hasPassword: true, packages: ['git'] } }],
    theirs: ['PATCH', '/vms/web', { cloudInit: { packages: ['git'] } }],
  },
  'a snapshot schedule': {
    open: ['/vms/web?tab=snapshots', 'Edit schedule'],
    mine: ['Snapshots to keep', '30', { keep: 30 }],
    theirs: ['PUT', '/vms/web/snapshot-schedule', { ...SCHEDULE, time: '04:00' }],
  },
  'a network': {
    open: ['/networks/dmz', 'Edit'],
    mine: ['Description', 'mine', { config: { description: 'mine', vlan: 220 } }],
    theirs: ['PATCH', '/networks/dmz', { config: { type: 'bridged', vlan: 220 } }],
  },
  'a VPN': { open: ['/routers/edge', 'Edit VPN'], mine: NAME, theirs: ['PATCH', '/vpns/office', { port: 51000 }] },
  'a router': { open: ['/routers/edge', 'Edit'], mine: NAME, theirs: describes('/routers/edge') },
  'a security group': {
    open: ['/security-groups/shop', 'Edit'],
    mine: DESCRIPTION,
    theirs: ['PATCH', '/security-groups/shop', { mode: 'log' }],
  },
  'a volume': {
    open: ['/volumes', 'Actions for web-disk-1', 'Edit…'],
    mine: NAME,
    theirs: describes('/volumes/web-disk-1'),
  },
  'a pool': { open: ['/pools', 'Edit local'], mine: NAME, theirs: describes('/pools/local') },
  'a backup job': {
    open: ['/backups?tab=jobs', 'Actions for nightly', 'Edit…'],
    mine: ['Last', '5', { retention: { last: 5, daily: 9 } }],
    theirs: ['PATCH', '/backup-jobs/nightly', { retention: { last: 3, daily: 9 } }],
  },
  'a backup target': {
    open: ['/backups?tab=targets', 'Actions for near', 'Edit…'],
    mine: NAME,
    theirs: ['PATCH', '/backup-targets/near', { quotaGiB: 50 }],
  },
  'an alert rule': {
    open: ['/alerts?tab=rules', 'Edit busy'],
    mine: DESCRIPTION,
    theirs: ['PATCH', '/alert-rules/busy', { threshold: 70 }],
  },
  'a silence': {
    open: ['/alerts?tab=silences', 'Edit quiet'],
    mine: NAME,
    theirs: ['PATCH', '/silences/quiet', { tags: ['theirs'] }],
  },
  'a quota': {
    open: ['/projects/acme?tab=quota', 'Edit quota'],
    mine: ['VMs', '7', { vms: 7 }],
    theirs: ['PUT', '/projects/acme/quota', { cpus: 9 }],
  },
  'a project': { open: ['/projects/acme', 'Edit'], mine: NAME, theirs: describes('/projects/acme') },
  'the prices': {
    open: ['/usage', 'Edit prices'],
    mine: ['CPU', '2', { cpu: 2 }],
    theirs: ['PUT', '/prices', { currency: 'CHF', memory: 3 }],
  },
  'a resource pool': {
    open: ['/resource-pools', 'Edit gold'],
    mine: DESCRIPTION,
    theirs: ['PATCH', '/resource-pools/gold', { cpuShares: 300 }],
  },
  'a user': {
    open: ['/settings?tab=users', 'Edit ada'],
    mine: ['Full name', 'Ada', { fullName: 'Ada' }],
    theirs: ['PATCH', '/users/ada', { role: 'operator' }],
  },
  'a group': {
    open: ['/settings?tab=permissions', 'Edit team'],
    mine: DESCRIPTION,
    theirs: ['PATCH', '/user-groups/team', { users: ['ada'] }],
  },
  'a role': { open: ['/settings?tab=permissions', 'Edit watcher'], mine: NAME, theirs: describes('/roles/watcher') },
  'the update feed': {
    open: ['/settings?tab=downloads'],
    mine: ['Feed URL', 'https://localhost/feed', { url: 'https://localhost/feed' }],
    theirs: ['PUT', '/settings/update-feed', { enabled: false, url: null }],
  },
  'the time': {
    open: ['/hosts/{host}?tab=time'],
    mine: ['Time servers', 'localhost', { ntpServers: ['localhost'] }],
    theirs: ['PUT', '/hosts/{host}/time', { timeZone: 'Europe/Zurich', ntpServers: [] }],
  },
  'a UPS': {
    open: ['/hosts/{host}', 'Configure UPS'],
    mine: ['Time on battery', '17', { batteryMinutes: 17 }],
    theirs: ['PUT', '/hosts/{host}/ups', { devices: [], batteryPercent: 44 }],
  },
  'log forwarding': {
    open: ['/hosts/{host}?tab=logs', 'Forward logs'],
    mine: ['Server', 'localhost', { server: 'localhost' }],
    theirs: ['PUT', '/hosts/{host}/log-forwarding', { enabled: false, server: '', port: 6515, priority: 3, ca: null }],
  },
}

/** Creates what these forms edit, on a simulated host. */
export async function createEdited(api: ApiClient): Promise<void> {
  const location = { type: 's3', endpoint: 's3.example', bucket: 'near', accessKeyId: 'id', secretAccessKey: 'key' }
  const uplink = { networkId: 'lan', address: '192.0.2.10/24', gateway: '192.0.2.1' }
  const resources: [string, object][] = [
    ['networks', { name: 'dmz', config: { type: 'bridged', vlan: 210 } }],
    ['networks', { name: 'lan', config: { type: 'bridged', vlan: 10 } }],
    ['networks', { name: 'front', config: { type: 'overlay', subnet: '10.90.0.0/24' } }],
    [
      'vms',
      {
        name: 'web',
        memoryMiB: 512,
        maxMemoryMiB: 4096,
        disks: [{ sizeGiB: 1 }],
        nics: [{ networkId: 'front' }],
        cloudInit: {},
      },
    ],
    ['vms', { name: 'redis', memoryMiB: 256, disks: [{ sizeGiB: 1 }], nics: [{ networkId: 'lan' }], start: true }],
    ['routers', { name: 'edge', networkIds: ['front'], uplink }],
    ['vpns', { name: 'office', routerId: 'edge', subnet: '10.250.0.0/24' }],
    ['security-groups', { name: 'shop', rules: [{ direction: 'inbound', protocol: 'tcp', ports: '8000' }] }],
    ['backup-targets', { name: 'near', location, passphrase: 'a passphrase for the tests' }],
    [
      'backup-jobs',
      {
        name: 'nightly',
        enabled: false,
        backupTargetId: 'near',
        allVms: true,
        schedule: { every: 'day', time: '02:00' },
        retention: { last: 3 },
      },
    ],
    ['alert-rules', { name: 'busy', target: 'vms', metric: 'cpuPercent', threshold: 90 }],
    ['silences', { name: 'quiet', endsAt: new Date(Date.now() + 7_200_000).toISOString() }],
    ['projects', { name: 'acme' }],
    ['resource-pools', { name: 'gold' }],
    ['users', { name: 'ada', role: 'viewer', password: 'a password for the tests' }],
    ['user-groups', { name: 'team' }],
    ['roles', { name: 'watcher', permissions: ['vms:read'] }],
  ]
  for (const [kind, body] of resources) {
    const { taskId } = await api.post<{ taskId?: string }>(`/api/v1/${kind}`, body)
    if (taskId) await taskDone(api, { taskId })
  }
  await api.change('PUT', '/api/v1/vms/web/snapshot-schedule', SCHEDULE)
}
