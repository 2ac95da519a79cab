import { mkdir, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { newId } from '../core/lib/id.ts'
import { type ApiClient, apiClient } from '../testing/api-client.ts'
import type { TestHost } from '../testing/cluster.ts'
import { clusterWithPool, SOON } from '../testing/cluster-with-pool.ts'
import { operationsOfMembers } from '../testing/route-table.ts'
import { created, type Tenant, tenant } from '../testing/tenants.ts'

const OF_MEMBERS = await operationsOfMembers()

/** Two projects on two hosts. The administrator of `acme` must learn nothing of `zenith`, nor of the hosts. */

type Method = Parameters<ApiClient['send']>[0]
type Route = { method: Method; path: string; operationId: string; 'x-permission': string }

let cluster: Awaited<ReturnType<typeof clusterWithPool>>
let admin: ApiClient
let acme: Tenant
let zenith: Tenant
let routes: Route[]

const leaksIn = (text: string, sent = '') =>
  [
    'zenith',
    'nas.example',
    ...Object.values(zenith.ids),
    ...cluster.hosts.flatMap(({ id, name }) => [id, name]),
  ].filter(secret => text.includes(secret) && !sent.includes(secret))
const refusal = async (api: ApiClient, method: Method, path: string, body?: object) => {
  const response = await api.send(method, path, body)
  return `${response.statusCode} ${response.json().message}`
}
let targetId: string

beforeAll(async () => {
  cluster = await clusterWithPool(['alpha', 'bravo'])
  const [alpha, bravo] = cluster.hosts as [TestHost, TestHost]
  const [first = '', second = ''] = cluster.hosts.map(({ deps }) => join(deps.config.stateDir, 'simulated-backups'))
  await mkdir(first)
  await symlink(first, second)
  admin = apiClient(alpha, await alpha.token('administrator'))
  const shared = { addressRange: '10.64.0.0/12', poolIds: ['nas'], networkIds: ['uplink'] }
  acme = await tenant(alpha, admin, 'acme', '10.71.0.0/24', shared)
  zenith = await tenant(bravo, admin, 'zenith', '10.72.0.0/24', shared)
  const target = {
    name: 'vault',
    location: { type: 'nfs', server: 'nas.example:/backups' },
    passphrase: 'a passphrase for the tests',
  }
  targetId = await admin.completed(admin.send('POST', '/backup-targets', target))
  for (const { api, ids } of [acme, zenith]) {
    await admin.completed(admin.send('POST', `/vms/${ids.vms}/actions/back-up`, { backupTargetId: 'vault' }))
    await vi.waitUntil(async () => (await api.get('/backups')).total === 1, SOON)
    ids.backupId = (await api.get('/backups')).items[0].id
    await api.completed(api.send('POST', `/vms/${ids.vms}/actions/start`))
  }
  const { paths } = await admin.get('/openapi.json')
  routes = Object.entries<object>(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, route]) => ({ ...route, method: method.toUpperCase(), path })),
  )
})
afterAll(() => cluster.close())

it('no route shows a foreign id or name, through either host', async () => {
  const fill = (path: string, ids: Record<string, string>) => {
    const known: Record<string, string | undefined> = {
      ...ids,
      'backup-targets': targetId,
      pools: cluster.poolId,
      hosts: cluster.hosts[1]?.id,
    }
    return path.replace(
      /([\w-]+)\/\{(\w+)\}/g,
      (_, kind, name) => `${kind}/${known[name === 'id' ? kind : name] ?? newId()}`,
    )
  }
  const [problems, served] = [[] as string[], new Set<string>()]
  const closed = routes.filter(route => route['x-permission'] !== 'public' && route.operationId !== 'followEvents')
  for (const host of cluster.hosts) {
    for (const { method, path, operationId, 'x-permission': permission } of closed) {
      for (const { ids } of method === 'GET' ? [zenith, acme] : [zenith]) {
        const url = fill(path, ids)
        const payload = method === 'GET' || method === 'DELETE' || operationId === 'appendUpload' ? undefined : {}
        const { statusCode, body } = await host.send(method, url, { ...acme.credentials, 'if-match': '*' }, payload)
        const isForeign = Object.values(zenith.ids).some(id => url.includes(id))
        const expected = !OF_MEMBERS.has(operationId) && permission !== 'self' ? 403 : isForeign ? 404 : statusCode
        if (statusCode !== expected || statusCode >= 500) problems.push(`${operationId}: ${statusCode} ${body}`)
        for (const secret of leaksIn(body, url)) problems.push(`${operationId} shows ${secret}: ${body}`)
        if (statusCode === 200) served.add(operationId)
      }
    }
  }
  expect(problems).toEqual([])
  expect(served.size).toBeGreaterThan(30)
  expect(leaksIn(JSON.stringify(await admin.get('/vms')))).toContain('zenith')
})

it('counts only its own', async () => {
  const lists = [
    'vms',
    'volumes',
    'images',
    'uploads',
    'networks',
    'pools',
    'projects',
    'snapshots',
    'network-adapters',
  ]
  for (const host of cluster.hosts) {
    const api = apiClient(host, acme.credentials)
    expect(await Promise.all(lists.map(async kind => (await api.get(`/${kind}`)).total))).toEqual([
      1, 2, 1, 1, 2, 1, 1, 1, 1,
    ])
    const tasks = await api.get('/tasks')
    expect(tasks.total).toBe(tasks.items.length)
  }
  expect((await admin.get('/vms?projectId=zenith')).items).toMatchObject([{ name: 'zenith-vm' }])
})

it('takes a foreign id or name in a body for one that does not exist', async () => {
  const { ids } = zenith
  const vm = `/vms/${acme.ids.vms}`
  const requests: [Method, string, object][] = [
    ['POST', '/vms', { name: 'a', projectId: ids.projects }],
    ['POST', '/vms', { name: 'a', projectId: 'zenith' }],
    ['POST', '/vms', { name: 'a', folderId: ids.folders }],
    ['POST', '/vms', { name: 'a', disks: [{ volumeId: ids.volumes }] }],
    ['POST', '/vms', { name: 'a', disks: [{ sizeGiB: 1, poolId: 'local' }] }],
    ['POST', '/vms', { name: 'a', hostId: 'bravo' }],
    ['POST', '/vms/actions/import', { uploadId: ids.uploads }],
    ['POST', '/vms/actions/import', { uploadId: acme.ids.uploads, networks: { LAN: ids.networks } }],
    ['POST', '/vms/actions/preview-import', { uploadId: ids.uploads }],
    ['PATCH', vm, { cdromImageId: ids.images }],
    ['POST', `${vm}/nics`, { networkId: ids.networks }],
    ['POST', `${vm}/nics`, { networkId: 'zenith-lan' }],
    ['POST', `${vm}/actions/clone`, { name: 'a', snapshotId: ids.snapshotId }],
    ['POST', `${vm}/snapshots/${ids.snapshotId}/actions/revert`, {}],
    ['PATCH', `${vm}/snapshots/${ids.snapshotId}`, { name: 'mine' }],
    ['POST', '/volumes', { name: 'a', sizeBytes: 2 ** 30, imageId: ids.images }],
    ['POST', '/security-groups', { name: 'a', vmIds: [ids.vms] }],
    ['POST', `/backup-targets/${targetId}/backups/${acme.ids.backupId}/actions/restore`, { replaceVmId: ids.vms }],
  ]
  for (const [method, path, body] of requests) {
    const [text, sent] = [await refusal(acme.api, method, path, body), path + JSON.stringify(body)]
    expect.soft(text, sent).toMatch(/^40[04] There is no /)
    expect.soft(leaksIn(text, sent)).toEqual([])
  }
  const swapped = { disks: [{ id: acme.ids.diskId, volumeId: ids.volumes }] }
  expect(await refusal(acme.api, 'PATCH', vm, swapped)).toMatch(/^400/)
})

it('does not name others in conflicts', async () => {
  const mac = zenith.vm.config.nics[0]?.mac
  const conflicts = [
    await acme.api.send('POST', '/vms/acme-vm/nics', { networkId: 'uplink', mac }),
    await acme.api.send('POST', '/networks', { name: 'a', config: { type: 'overlay', subnet: '10.72.0.0/24' } }),
    await acme.api.send('POST', '/vms', { name: 'huge', memoryMiB: 2 ** 20 }),
  ]
  expect(conflicts.map(({ statusCode, body }) => [statusCode >= 400, ...leaksIn(body)])).toEqual([
    [true],
    [true],
    [true],
  ])
  expect(conflicts[0]?.json().message).toContain('belongs to (hidden)')
})

it('keeps hardware and the physical network for administrators of the installation', async () => {
  expect(await refusal(acme.api, 'PATCH', '/vms/acme-vm', { pciDevices: ['0000:01:00.0'] })).toMatch(
    /^403 .*pciDevices/,
  )
  expect(await refusal(acme.api, 'POST', '/networks', { name: 'a', config: { type: 'bridged', vlan: 5 } })).toMatch(
    /^403/,
  )
  const office = { name: 'a', config: { type: 'overlay', subnet: '10.1.0.0/24' } }
  expect(await refusal(acme.api, 'POST', '/networks', office)).toContain('within 10.64.0.0/12')
  const foreign = { name: 'a', config: { type: 'overlay', subnet: '10.73.0.0/24', subnet6: '2001:db8::/64' } }
  expect(await refusal(acme.api, 'POST', '/networks', foreign)).toMatch(/^403 .*subnet6/)
  expect(await refusal(acme.api, 'PATCH', '/networks/uplink', { name: 'mine' })).toMatch(/^403/)
  const { config } = await acme.api.get('/vms/acme-vm')
  expect((await acme.api.send('PATCH', '/vms/acme-vm', config)).statusCode).toBe(200)
})

it('keeps even an administrator from connecting two projects by mistake', async () => {
  expect(await refusal(admin, 'POST', '/vms/acme-vm/nics', { networkId: 'zenith-lan' })).toContain(
    'not shared with the project "acme"',
  )
  expect(await refusal(admin, 'POST', '/vms/acme-vm/disks', { volumeId: 'zenith-volume' })).toContain(
    'not in the project "acme"',
  )
})

it('has names and tags for each project', async () => {
  const web = { name: 'web', memoryMiB: 256, tags: ['filtered'], disks: [{ sizeGiB: 1, poolId: 'nas' }] }
  const [ours, theirs] = [await acme.api.createVm(web), await zenith.api.createVm(web)]
  expect([(await acme.api.get('/vms/web')).id, (await zenith.api.get('/vms/web')).id]).toEqual([ours.id, theirs.id])
  expect(await refusal(acme.api, 'POST', '/vms', web)).toMatch(/^409 There is already/)
  expect(await refusal(admin, 'GET', '/vms/web')).toContain('2 virtual machines are named')
  expect((await admin.get('/vms/zenith:web')).id).toBe(theirs.id)
  expect(await refusal(acme.api, 'GET', '/vms/zenith:web')).toMatch(/^404/)
  const { id } = await admin.createVm(web)
  expect((await admin.get('/vms/web')).id).toBe(id)
  expect((await acme.api.get('/security-groups/acme-group')).state.members).toBe(1)
})

it('keeps clones and restored VMs in their project', async () => {
  const { api, ids } = acme
  await api.completed(api.send('POST', '/vms/acme-vm/actions/clone', { name: 'clone' }))
  await api.completed(
    api.send('POST', `/backup-targets/${targetId}/backups/${ids.backupId}/actions/restore`, { name: 'restored' }),
  )
  for (const name of ['clone', 'restored']) {
    const { projectId, config } = await api.get(`/vms/${name}`)
    expect([projectId, (await api.get(`/volumes/${config.disks[0].volumeId}`)).projectId]).toEqual([
      ids.projects,
      ids.projects,
    ])
    await api.completed(api.send('DELETE', `/vms/${name}`))
  }
})

it('refuses a restore beyond the quota, but not the boot test of an administrator', async () => {
  const backup = `/backup-targets/${targetId}/backups/${acme.ids.backupId}/actions`
  expect((await admin.send('PUT', '/projects/acme/quota', { vms: 2 })).statusCode).toBe(200)
  expect(await refusal(acme.api, 'POST', `${backup}/restore`, { name: 'third' })).toMatch(/^409 .*quota/)
  await admin.completed(admin.send('POST', `${backup}/boot-test`, {}))
})

it('streams only its own events, until the grant is revoked', async () => {
  const streams = await Promise.all(
    cluster.hosts.map(async ({ app }) => {
      const seen = { text: '', hasEnded: false }
      const response = await app.inject({ url: '/api/v1/events', headers: acme.credentials, payloadAsStream: true })
      response
        .stream()
        .on('data', text => Object.assign(seen, { text: seen.text + text }))
        .on('end', () => Object.assign(seen, { hasEnded: true }))
      return seen
    }),
  )
  await created(zenith.api, '/folders', { name: 'zenith-more' })
  await zenith.api.completed(zenith.api.send('POST', '/vms/zenith-vm/actions/stop'))
  const { id, state } = await admin.get(`/vms/${(await acme.api.get('/vms/web')).id}`)
  const hostId = cluster.hosts.find(host => host.id !== state.hostId)?.id
  await admin.completed(admin.send('POST', `/vms/${id}/actions/migrate`, { hostId }))
  for (const seen of streams) await expect.poll(() => seen.text).toContain('web to a host')
  await admin.send('DELETE', '/grants/acme')
  await expect.poll(() => streams.map(({ hasEnded }) => hasEnded)).toEqual([true, true])
  expect(streams.flatMap(({ text }) => leaksIn(text))).toEqual([])
})
