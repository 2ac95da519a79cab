import { expect } from 'vitest'
import type { Router } from '../../mgmt/src/network/routers/router.schema.ts'
import type { Vm } from '../../mgmt/src/vms/vm.schema.ts'
import type { ApiClient } from '../lib/api.ts'
import { backupsOf } from './populate-level-2.ts'
import { finished, idOf, SSH_KEY } from './site.ts'

interface Request {
  method: string
  path: string
  body: object
  /** It cannot succeed here: it needs another machine, or changes something that is in use. */
  onlyRefused?: true
}

const post = (path: string, body: object) => ({ method: 'POST', path, body })
const put = (path: string, body: object) => ({ method: 'PUT', path, body })
const patch = (path: string, body: object) => ({ method: 'PATCH', path, body })

/** One request for each place where a setting of feature level 2 can be given. They change the VM `vmName`. */
async function requestsOfLevel2(api: ApiClient, vmName: string): Promise<Request[]> {
  const vm = `/vms/${await idOf(api, '/vms', vmName)}`
  type Devices = Record<'disks' | 'nics', { id: string }[]>
  const { disks, nics } = (await api.get<{ config: Devices }>(`/api/v1${vm}`)).config
  const networkId = await idOf(api, '/networks', 'uplink')
  const hostId = await idOf(api, '/hosts', 'alpha')
  const create = (name: string, body: object) => post('/vms', { name, hostId, memoryMiB: 512, ...body })
  const sshKeys = [`restrict ${SSH_KEY}`]
  const target = { target: 'Storage_1', portals: ['192.0.2.9'] }
  const trunk = { type: 'bridged', description: '', trunk: '10,20' }
  return [
    create('with-uuid', { biosUuid: '564d1c2a-7f3b-09e4-d1a0-5c6b7e8f9a0b' }),
    create('with-serial', { serialNumber: 'A-1' }),
    create('with-template', { cloudInit: { userData: '## template: jinja\n#cloud-config\npackages: [git]\n' } }),
    create('with-threads', { ioThreads: 2 }),
    patch(vm, { cpuModel: 'cluster' }),
    post(`${vm}/disks`, { sizeGiB: 1, bus: 'nvme' }),
    patch(`${vm}/disks/${disks[1]?.id}`, { bus: 'pvscsi' }),
    post(`${vm}/nics`, { networkId, model: 'vmxnet3' }),
    patch(`${vm}/nics/${nics[0]?.id}`, { model: 'e1000' }),
    patch(vm, { cloudInit: { sshKeys } }),
    post(`${vm}/actions/clone`, { name: 'with-options', access: { sshKeys } }),
    post('/networks', { name: 'some-vlans', config: trunk }),
    ...[
      patch(`/networks/${await idOf(api, '/networks', 'old-vlan')}`, { config: trunk }),
      post(`/hosts/${hostId}/iscsi/targets`, target),
      post('/cluster/iscsi/targets', target),
      post('/cluster/iscsi/targets', {
        ...target,
        target: 'iqn.2026-12.example:disks',
        chap: { user: 'host', password: 'one', mutual: { user: 'array', password: 'another' } },
      }),
      post('/cluster/members', { address: '127.0.0.1:1', code: 'AAAA-AAAA', role: 'witness' }),
    ].map((request): Request => ({ ...request, onlyRefused: true })),
  ]
}

/** The same for feature level 3. They change what `populateLevel2` has stored with the prefix `old`. */
async function requestsOfLevel3(api: ApiClient, vmName: string): Promise<Request[]> {
  // Only the current version names the installation of a backup.
  await finished(api, api.post('/api/v1/vms/old-app/actions/back-up', { backupTargetId: 'old-vault' }))
  const backups = await backupsOf({ api, prefix: 'old' })
  const sourceInstallationId = backups.find(({ installation }) => installation !== undefined)?.installation?.id
  const backup = backups.find(({ installation }) => installation === undefined)
  const { disks } = (await api.get<Vm>(`/api/v1/vms/${vmName}`)).config
  const [nic] = (await api.get<Vm>('/api/v1/vms/old-app')).config.nics
  // Placement could choose a host of the release, which refuses unknown fields in its own words.
  const hostId = await idOf(api, '/hosts', 'alpha')
  const site = { name: 'branch', publicKey: Buffer.alloc(32, 9).toString('base64'), subnets: ['10.99.0.0/24'] }
  const { uplink, loadBalancers } = (await api.get<Router>('/api/v1/routers/old-edge')).config
  const overlay = (name: string, config: object) => post('/networks', { name, config: { type: 'overlay', ...config } })
  const routes = [{ destination: '10.231.0.0/24', gateway: '10.230.0.1' }]
  const san = { name: 'routed', purposes: ['storage'], subnet: '10.230.0.0/24', hosts: [], routes }
  return [
    overlay('with-gateway', { subnet: '10.232.0.0/24', gateway: '10.232.0.254' }),
    overlay('with-domain', { subnet: '10.233.0.0/24', domain: 'corp.example' }),
    overlay('public', { subnet: '198.18.0.0/24' }),
    patch('/routers/old-edge', { uplink: { ...uplink, nat: false } }),
    patch('/routers/old-edge', { portForwards: [{ port: 5000, lastPort: 5100, vmId: 'old-app' }] }),
    patch('/routers/old-edge', { loadBalancers: loadBalancers.map(each => ({ ...each, sessionAffinity: true })) }),
    { ...put('/cluster/host-networks', { config: { networks: [san] } }), onlyRefused: true },
    post('/security-groups', { name: 'provider', mandatory: { projectIds: [] } }),
    patch('/security-groups/old-web', { rules: [{ direction: 'inbound', action: 'deny' }] }),
    patch('/security-groups/old-web', { rules: [{ direction: 'inbound', protocol: 'vrrp' }] }),
    patch(`/vms/old-app/nics/${nic?.id}`, { addresses: ['10.244.1.0/24'] }),
    {
      ...patch('/routers/old-edge', { floatingIps: [{ address: '203.0.113.99', targetAddress: '10.244.1.1' }] }),
      onlyRefused: true,
    },
    post('/networks', { name: 'plain', config: { type: 'layer2' } }),
    { ...patch('/vpns/old-office', { peers: [{ ...site, endpoint: 'branch.invalid:51820' }] }), onlyRefused: true },
    patch('/vpns/old-office', { peers: [{ ...site, presharedKey: Buffer.alloc(32, 8).toString('base64') }] }),
    patch('/notification-channels/old-hook', { headers: 'X-Site: north' }),
    put('/hosts/alpha/log-forwarding', { enabled: false, server: '', protocol: 'udp' }),
    {
      ...post('/vms', { name: 'unattended', hostId, windows: { version: 'server-2025', password: 'Level three 3' } }),
      onlyRefused: true,
    },
    post('/projects', { name: 'limited', diskLimits: { iops: 500 } }),
    post('/vms', { name: 'raw', hostId, cloudInit: { userData: 'any text', rawUserData: true } }),
    post('/vms', { name: 'ignited', hostId, cloudInit: { userData: '{"ignition": {"version": "3.4.0"}}' } }),
    post('/projects', { name: 'trusted', membersRaiseLimits: true }),
    put(`/hosts/${hostId}/ups`, { devices: [] }),
    patch('/backup-jobs/old-nightly', { retries: 1 }),
    { method: 'PUT', path: '/settings/update-feed', body: { enabled: false } },
    patch('/backup-jobs/old-nightly', { excludedDisks: [{ vmId: vmName, id: disks[1]?.id }] }),
    patch('/backup-jobs/old-nightly', { reportChannelIds: ['old-hook'] }),
    patch('/standby-vms/old-standby', { sourceInstallationId }),
    post('/recovery-plans', { name: 'shop', groups: [{ standbyVmIds: ['old-standby'] }] }),
    post(`/backup-targets/old-vault/backups/${backup?.id}/actions/hold`, { reason: 'Audit' }),
    post('/backup-targets/old-vault/actions/change-passphrase', { passphrase: 'a passphrase of level 3' }),
    put('/settings/customer-port', { enabled: false }),
    put('/settings/security', { trustedProxies: ['192.0.2.1'] }),
    ...[
      patch(`/cluster/members/${hostId}`, { zone: 'north' }),
      patch('/cluster/high-availability', { enabled: false, lostStorage: 'aggressive' }),
      post('/cluster/placement-rules', { name: 'rooms', type: 'apart', tags: ['web'], scope: 'zone' }),
      put('/hosts/alpha/kernel', { config: { arguments: ['nomodeset'] } }),
      put('/hosts/alpha/interface-tuning', { config: { interfaces: [] } }),
      post('/replications', { name: 'copy', vmId: vmName }),
      post('/import-waves', { name: 'wave', vmwareSourceId: '00000000-0000-7000-8000-000000000000', vms: ['web'] }),
      post('/pools', { name: 'mirror', source: { type: 'ceph', disks: ['a', 'b', 'c', 'd'], copies: 4 } }),
      post('/sites/actions/make-code', {}),
      post('/sites', { address: '127.0.0.1:1', code: 'none' }),
      post('/vmware-sources', {
        name: 'vc',
        address: 'vc.invalid',
        fingerprint: '0'.repeat(64),
        user: 'a',
        password: 'b',
      }),
      put('/settings/ldap', { enabled: false, type: 'ldap', servers: [], baseDn: '', userFilter: '(uid=*)' }),
      put('/settings/saml', { enabled: false, name: 'SAML', metadataUrl: 'https://idp.example/metadata' }),
    ].map((request): Request => ({ ...request, onlyRefused: true })),
  ]
}

/** The same for feature level 4. They can also change what `populateLevel3` has stored with the prefix `old`. */
async function requestsOfLevel4(api: ApiClient): Promise<Request[]> {
  const hostId = await idOf(api, '/hosts', 'alpha')
  const poolId = await idOf(api, '/pools', 'local')
  const wave = { name: 'wave', vmwareSourceId: '00000000-0000-7000-8000-000000000000', vms: ['web'] }
  return [
    { ...post('/import-waves', { ...wave, diskBuses: [{ vm: 'web', bus: 'sata' }] }), onlyRefused: true },
    {
      ...post('/recovery-plans', { name: 'mapped', groups: [{ standbyVmIds: [hostId] }], projectMappings: [] }),
      onlyRefused: true,
    },
    post('/schedules', { name: 'evening', action: 'shutdown', tags: ['unused'], schedule: { every: 'day' } }),
    { ...patch('/standby-vms/old-standby', { recoveryPoints: { hours: 48 } }), onlyRefused: true },
    { ...patch('/standby-vms/old-standby', { keepAbandonedDays: 7 }), onlyRefused: true },
    post('/sites/actions/make-code', { accepts: { replicas: { poolIds: [poolId], failback: true } } }),
    { ...post('/sites/actions/make-code', { formerSite: 'north' }), onlyRefused: true },
    put('/settings/memory', { limitPercent: 400 }),
    ...[
      { source: { type: 'disk', disk: 'first', mirrorDisk: 'second', mirrored: true } },
      { source: { type: 'shared-disk', disk: 'lun', encrypted: true }, passphrase: 'a passphrase of the pool' },
      { source: { type: 'ceph', disks: ['first'], encrypted: true } },
      { source: { type: 'ceph', disks: ['first'], network: 'san' } },
    ].map(pool => ({ ...post('/pools', { name: 'newer', ...pool }), onlyRefused: true })),
    post('/backup-targets', {
      name: 'on-smb',
      location: { type: 'smb', share: '//files.example/backups', user: 'backup', password: 'of the share' },
      passphrase: 'a passphrase of the repository',
    }),
    post('/vms', { name: 'with-minimum', hostId, minMemoryMiB: 1024 }),
    { ...post('/vms/old-raw/actions/undo-failover', {}), onlyRefused: true },
    { ...post('/vms/old-raw/actions/migrate', { live: true, postCopy: true }), onlyRefused: true },
    put('/settings/downloads', { allowPrivateAddresses: true, cloudImages: [] }),
    {
      ...post('/vms', { name: 'from-catalogue', hostId, cloudImage: 'unlisted', disks: [{ sizeGiB: 1 }] }),
      onlyRefused: true,
    },
  ]
}

/** One request for each place where a setting of feature level 5 can be given. */
const requestsOfLevel5 = async (): Promise<Request[]> => []

const send = (api: ApiClient, { method, path, body }: Request) =>
  api.call<{ message?: string }>(method, `/api/v1${path}`, { body, headers: { 'if-match': '*' } })

/** The requests that need the level after `level`. */
function requestsAbove(level: number, api: ApiClient, vmName: string): Promise<Request[]> {
  const requestsOf = [requestsOfLevel2, requestsOfLevel3, requestsOfLevel4, requestsOfLevel5][level - 1]
  return requestsOf?.(api, vmName) ?? expect.fail(`no requests are listed for level ${level + 1}`)
}

/** The simulator starts some VMs when it starts, and a running VM refuses some requests at any level. */
async function ensureOff(api: ApiClient, vmName: string): Promise<void> {
  const vm = `/api/v1/vms/${await idOf(api, '/vms', vmName)}`
  if ((await api.get<Vm>(vm)).state.power === 'running') await finished(api, api.post(`${vm}/actions/stop`))
}

export async function expectHigherLevelsToBeRefused(
  api: ApiClient,
  { level, vmName, remedy }: { level: number; vmName: string; remedy: string },
): Promise<void> {
  await ensureOff(api, vmName)
  for (const request of await requestsAbove(level, api, vmName)) {
    const refusal = { status: 409, body: { message: expect.stringContaining(`level is ${level}. ${remedy}`) } }
    expect(await send(api, request), JSON.stringify(request)).toMatchObject(refusal)
  }
}

export async function expectHigherLevelsToWork(api: ApiClient, level: number, vmName: string): Promise<void> {
  await ensureOff(api, vmName)
  for (const request of (await requestsAbove(level, api, vmName)).filter(({ onlyRefused }) => !onlyRefused)) {
    const { status, body } = await send(api, request)
    expect(status, `${JSON.stringify(request)}: ${body.message}`).toBeLessThan(300)
    await finished(api, Promise.resolve(body))
  }
}
