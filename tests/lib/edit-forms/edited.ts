import type { Snapshot, Vm } from '../../../mgmt/api-types.ts'
import { simFingerprint } from '../../../mgmt/src/vmware/sources/source.driver.sim.ts'
import type { ApiClient } from '../api.ts'
import { taskDone } from '../tasks.ts'

export const SCHEDULE = { every: 'day', time: '03:00', keep: 3 }

async function createAll(api: ApiClient, resources: [string, object][]) {
  for (const [kind, body] of resources) {
    const { taskId } = await api.post<{ taskId?: string }>(`/api/v1/${kind}`, body)
    if (taskId) await taskDone(api, { taskId })
  }
}

/** Creates a resource of most kinds, on a simulated host. */
export async function createResources(api: ApiClient) {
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
  await createAll(api, resources)
  await api.change('PUT', '/api/v1/vms/web/snapshot-schedule', SCHEDULE)
}

/** Creates what the forms of resources edit. Returns the ids that their rows name. */
export async function createEdited(api: ApiClient) {
  const address = 'vcenter.example'
  await createResources(api)
  await createAll(api, [
    ['vms', { name: 'mail', memoryMiB: 256, disks: [{ sizeGiB: 1 }], nics: [{ networkId: 'front' }] }],
    ['vms', { name: 'ledger', memoryMiB: 256, disks: [{ sizeGiB: 1 }], nics: [] }],
    ['vms/ledger/actions/back-up', { backupTargetId: 'near' }],
    ['vms/redis/snapshots', { name: 'before' }],
    [
      'vmware-sources',
      { name: 'vcenter', address, fingerprint: simFingerprint(address), user: 'import', password: 'secret' },
    ],
    ['import-waves', { name: 'first', vmwareSourceId: 'vcenter', vms: ['shop-web-01', 'shop-web-02'] }],
  ])
  const { id: sourceVmId } = await api.get<Vm>('/api/v1/vms/ledger')
  await api.post('/api/v1/standby-vms', { name: 'spare', backupTargetId: 'near', sourceVmId, enabled: false })
  const { disks, nics } = (await api.get<Vm>('/api/v1/vms/mail')).config
  const { items } = await api.get<{ items: Snapshot[] }>('/api/v1/vms/redis/snapshots')
  return { disk: disks[0]?.id, nic: nics[0]?.id, snapshot: items[0]?.id }
}
