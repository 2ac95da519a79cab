import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { type ApiClient, apiClient } from '../../testing/api-client.ts'
import { type TestHost, testCluster } from '../../testing/cluster.ts'

let cluster: Awaited<ReturnType<typeof testCluster>>
let alpha: TestHost
let bravo: TestHost
/** All requests go to alpha. */
let api: ApiClient
/** On bravo. */
let vm: Vm

beforeAll(async () => {
  cluster = await testCluster(['alpha', 'bravo'])
  ;[alpha, bravo] = cluster.hosts as [TestHost, TestHost]
  api = apiClient(alpha, await alpha.token('administrator'))
  await api.send('POST', '/networks', { name: 'lan', config: { type: 'bridged', vlan: 7 } })
  await api.send('POST', '/folders', { name: 'Web & shop' })
  vm = await api.createVm({
    name: 'Web-1',
    hostId: 'bravo',
    folderId: 'web & shop',
    disks: ['root', 'data'].map(name => ({ name, sizeGiB: 1 })),
    nics: [{ name: 'front', networkId: 'LAN' }],
  })
})
afterAll(() => cluster.close())

const namesIn = async (list: string) => (await api.get(list)).items.map(({ name }: { name: string }) => name)

test('names in a body select the host, the folder and the network', async () => {
  expect(vm).toMatchObject({
    state: { hostId: bravo.id },
    config: {
      folderId: await api.idOf('/folders', 'Web & shop'),
      nics: [{ networkId: await api.idOf('/networks', 'lan') }],
    },
  })
  const rule = await api.send('POST', '/cluster/placement-rules', {
    name: 'On bravo',
    type: 'hosts',
    vmIds: ['web-1'],
    hostIds: ['bravo'],
  })
  expect(rule.json().config).toMatchObject({ vmIds: [vm.id], hostIds: [bravo.id] })
  expect((await api.get('/cluster/placement-rules/on%20bravo')).id).toBe(rule.json().id)
})

test('a name in a path finds a resource on any host, whatever its case', async () => {
  for (const [collection, name] of [
    ['vms', 'Web-1'],
    ['hosts', 'alpha'],
    ['hosts', 'bravo'],
    ['volumes', 'Web-1-disk-1'],
    ['networks', 'lan'],
    ['pools', 'local'],
    ['folders', 'Web & shop'],
  ] as const) {
    const found = await api.get(`/${collection}/${encodeURIComponent(name.toUpperCase())}`)
    expect([found.name, found.id]).toEqual([name, await api.idOf(`/${collection}`, name)])
    expect(await namesIn(`/${collection}?exactName=${encodeURIComponent(name.toLowerCase())}`)).toEqual([name])
    expect(await api.get(`/${collection}?exactName=${encodeURIComponent(name.slice(1))}`)).toEqual({
      items: [],
      total: 0,
    })
  }
  await api.send('POST', '/tokens', { name: 'ci/cd', role: 'viewer' })
  expect(await namesIn('/tokens?exactName=CI/CD')).toEqual(['ci/cd'])
  expect((await api.send('DELETE', '/tokens/ci%2Fcd')).statusCode).toBe(204)
})

test('names work in queries, and `name` still matches a part', async () => {
  expect(await namesIn('/vms?hostId=bravo&folderId=Web+%26+shop&name=eb')).toEqual(['Web-1'])
  expect(await namesIn('/vms?hostId=alpha&name=eb')).toEqual([])
  expect(await api.get('/certificate?hostId=bravo')).toEqual(await api.get(`/certificate?hostId=${bravo.id}`))
})

test('the names that the UI shows are accepted', async () => {
  const poolOf = async (name: string) => (await api.get(`/pools/${encodeURIComponent(name)}`)).config.hostId
  expect([await poolOf('local on alpha'), await poolOf('Local on Bravo')]).toEqual([alpha.id, bravo.id])
  expect((await api.get('/networks/nat%20on%20bravo')).state).toMatchObject({ builtIn: true, hostId: bravo.id })
  expect((await api.send('GET', '/pools/local%20on%20charlie')).statusCode).toBe(404)
  const disk = await api.send('PATCH', '/vms/web-1/disks/web-1-disk-2', { limits: { iops: 500 } })
  expect(disk.json().config.disks[1]).toMatchObject({ name: 'data', limits: { iops: 500 } })
  const nic = await api.send('PATCH', `/vms/web-1/nics/${vm.config.nics[0]?.mac.toUpperCase()}`, { name: 'front' })
  expect(nic.statusCode).toBe(200)
})

test('disks, network adapters and snapshots are found in their VM, and the audit log has their ids', async () => {
  const changed = await api.send('PATCH', '/vms/web-1/nics/front', { connected: false })
  expect(changed.json().config.nics).toMatchObject([{ connected: false }])
  await api.completed(api.send('DELETE', '/vms/web-1/disks/data'))
  expect((await api.get('/vms/web-1')).config.disks).toMatchObject([{ name: 'root' }])
  await api.completed(api.send('POST', '/vms/web-1/snapshots', { name: 'before 1/2' }))
  expect(await namesIn('/vms/web-1/snapshots?exactName=before')).toEqual([])
  await api.completed(api.send('DELETE', '/vms/web-1/snapshots/before%201%2F2'))
  expect(await namesIn('/snapshots')).toEqual([])

  await api.send('DELETE', '/vms/web-2')
  const targets = (await api.get('/audit')).items.map(({ target }: { target: string }) => target)
  expect(targets).toEqual(expect.arrayContaining([`vms/${vm.id}/disks/${vm.config.disks[1]?.id}`, 'vms/web-2']))
})

test('a new VM is placed on the host of its existing volume, and a dry run there creates nothing', async () => {
  await api.completed(api.send('POST', '/volumes?hostId=bravo', { name: 'spare', sizeBytes: 1024 ** 3 }))
  const preview = await api.send('POST', '/vms?dryRun=true', { name: 'db', disks: [{ volumeId: 'spare' }] })
  expect(preview.json()).toMatchObject({ hostId: bravo.id, config: { disks: [{ sizeGiB: 1 }] } })
  expect((await api.send('GET', '/vms/db')).statusCode).toBe(404)
})

test('an unknown name is 404 in a path, and an invalid field elsewhere', async () => {
  expect((await api.send('GET', '/vms/web')).json()).toMatchObject({
    code: 'not_found',
    message: 'There is no virtual machine named "web".',
  })
  const refused = await api.send('POST', '/vms', { name: 'new', nics: [{ networkId: 'wan' }] })
  expect(refused.json()).toMatchObject({
    code: 'invalid_request',
    details: { issues: [{ in: 'body', path: 'nics.0.networkId' }] },
  })
  expect((await api.send('GET', '/vms/..%2Fweb-1')).statusCode).toBe(400)
  // Without a login, known and unknown names look the same.
  const anonymous = async (name: string) => (await alpha.send('GET', `/api/v1/vms/${name}`)).json().code
  expect(await anonymous('web')).toBe(await anonymous('web-1'))
})

test('an ambiguous name is refused with the ids to choose from', async () => {
  const ids = []
  for (const parentId of [null, 'Web & shop'])
    ids.push((await api.send('POST', '/folders', { name: 'test', parentId })).json().id)
  expect((await api.send('DELETE', '/folders/test')).json()).toMatchObject({
    code: 'invalid_request',
    details: { ids },
  })
  expect(await namesIn('/folders?exactName=test')).toEqual(['test', 'test'])
})

test('a folder is found by its path, in its project', async () => {
  const create = async (name: string, parentId: string | null, projectId?: string) =>
    (await api.send('POST', '/folders', { name, parentId, projectId })).json().id
  const idAt = async (path: string) => (await api.send('GET', `/folders/${encodeURIComponent(path)}`)).json().id
  const top = await create('Web', null)
  await create('Web', await create('Prod', null))
  const nested = await create('Web', await create('Staging', null))
  expect(await idAt('/Web')).toBe(top)
  expect(await idAt('staging / web/')).toBe(nested)
  expect(await idAt('Web/Staging')).toBeUndefined()
  await api.send('POST', '/projects', { name: 'shop' })
  const ofShop = await create('Web', await create('Staging', null, 'shop'), 'shop')
  expect(await idAt('shop:Staging/Web')).toBe(ofShop)
  expect(await idAt('Web (shop)')).toBe(ofShop)
  expect((await api.createVm({ name: 'filed', folderId: 'Staging/Web' })).config.folderId).toBe(nested)
})

test('a host is refused the name of another member before the change begins', async () => {
  expect((await api.send('PATCH', '/hosts/bravo', { hostName: 'alpha' })).json().code).toBe('name_taken')
  expect((await api.get('/changes')).items).toEqual([])
})

test('a UUID is always an id, and a name may be a word of the paths', async () => {
  const impostor = await api.createVm({ name: vm.id, hostId: 'alpha' })
  expect((await api.get(`/vms/${vm.id}`)).name).toBe('Web-1')
  expect((await api.get(`/vms?exactName=${vm.id}`)).items).toMatchObject([{ id: impostor.id }])
  const { id } = await api.createVm({ name: 'actions', hostId: 'alpha' })
  expect(await api.completed(api.send('POST', '/vms/actions/actions/start'))).toBe(id)
})

test('a request waits for the task of another host', async () => {
  const done = Promise.withResolvers<void>()
  const spec = { kind: 'test.wait', title: 'Wait', targets: [], requestor: 'admin' }
  const { id } = await bravo.deps.core.tasks.start(spec, () => done.promise)
  const waiting = api.get(`/tasks/${id}?wait=60`)
  expect((await api.get(`/tasks/${id}?wait=0.1`)).status).toBe('running')
  done.resolve()
  expect((await waiting).status).toBe('succeeded')
})
