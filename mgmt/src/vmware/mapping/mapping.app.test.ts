import { afterAll, beforeAll, expect, it } from 'vitest'
import { type ApiClient, apiClient } from '../../testing/api-client.ts'
import { type TestApp, testApp } from '../../testing/app.ts'
import type { AssessedVm } from '../assessment/assessment.schema.ts'
import { demoInventory } from '../sources/estate.sim.ts'
import { simEstate, simFingerprint } from '../sources/source.driver.sim.ts'
import type { VmwareMapping } from './mapping.schema.ts'

const SOURCE = '/vmware-sources/old'
let host: TestApp
let api: ApiClient

async function connect(name: string, inventory = demoInventory()) {
  const address = `${name}.example.org`
  simEstate(address, inventory)
  const body = { name, address, fingerprint: simFingerprint(address), user: 'root', password: 'secret' }
  expect((await api.send('POST', '/vmware-sources', body)).statusCode).toBe(201)
}
const apply = (choices = {}, source = SOURCE) => api.send('POST', `${source}/mapping/actions/apply`, choices)
const resources = () => Promise.all(['/networks', '/folders', '/resource-pools'].map(api.get))
async function undecided(): Promise<string[]> {
  const { portGroups, datastores, folders, resourcePools }: VmwareMapping = await api.get(`${SOURCE}/mapping`)
  return [portGroups, datastores, folders, resourcePools]
    .flat()
    .flatMap(item => (item.status === 'mapped' ? [] : item.name))
}

beforeAll(async () => {
  host = await testApp({ host: 'alpha' })
  await host.logIn()
  api = apiClient(host, await host.token('administrator'))
  await connect('old')
})
afterAll(() => host.close())

it('assesses a source against this host, and against planned ones', async () => {
  const vms: AssessedVm[] = (await api.get(`${SOURCE}/vms`)).items
  expect(vms.flatMap(vm => (vm.status === 'blocked' ? `${vm.name} ${vm.findings[0]?.code}` : []))).toEqual([
    'sql-01 shared-disk',
    'sql-02 shared-disk',
    'erp raw-device',
    'payroll encrypted',
    'time-clock no-driver',
    'ml-training passthrough',
  ])
  expect((await api.get(`${SOURCE}/assessment`)).hardware).toMatch(/^1 host with/)
  const planned = await api.get(`${SOURCE}/assessment?hosts=3&hostThreads=16&hostMemoryGiB=32&storageGiB=2000`)
  expect(planned.verdict).toBe('16 of 22 VMs can be imported. The VMs fit, but not with one host failed.')
  expect((await api.send('GET', `${SOURCE}/assessment?hosts=3`)).statusCode).toBe(400)
  expect((await api.send('GET', `${SOURCE}/vms`, undefined, await host.token('operator'))).statusCode).toBe(403)
})

it.each([
  [{ portGroups: { DMZ: 'nowhere' } }, 'There is no network "nowhere"'],
  [{ portGroups: { 'seg-lab': 'create' } }, 'has no ordinary VLAN'],
  [{ datastores: { typo: 'local' } }, 'The source has no datastore "typo"'],
])('refuses %j', async (choices, reason) => {
  expect((await apply(choices)).json()).toMatchObject({
    code: 'invalid_request',
    message: expect.stringContaining(reason),
  })
})

it('maps the rest when networks cannot be created, and fails with the reason', async () => {
  const { taskId } = (await apply({ uplink: 'missing' })).json()
  expect((await api.get(`/tasks/${taskId}?wait=60`)).error.message).toMatch(/"Servers" could not be created: .*missing/)
  expect((await undecided()).sort()).toEqual(['DMZ', 'Firewall trunk', 'Servers', 'VM Network', 'seg-lab'])
})

it('creates what is missing, and nothing twice', async () => {
  await api.completed(apply({ uplink: null }))
  expect(await undecided()).toEqual(['seg-lab'])
  expect((await api.get('/networks/DMZ')).config).toMatchObject({ type: 'bridged', vlan: 110 })
  expect((await api.get('/networks/Firewall-trunk')).config.trunk).toBe('100-199')
  expect((await api.get('/folders/Shop')).parentId).toBe(await api.idOf('/folders', 'Production'))
  expect((await api.get('/resource-pools/Lab')).config).toMatchObject({
    cpuShares: 50,
    cpuLimit: 8,
    memoryLimitMiB: null,
  })

  const before = await resources()
  await api.completed(apply({ portGroups: { DMZ: 'create', 'seg-lab': 'Servers' } }))
  expect(await undecided()).toEqual([])
  // Like an attempt that was interrupted, this source has no record of what was created.
  await connect('again')
  await api.completed(apply({}, '/vmware-sources/again'))
  expect(await resources()).toEqual(before)
})

it('asks again for a network that was deleted', async () => {
  await api.send('DELETE', '/networks/DMZ')
  await api.completed(apply())
  expect(await undecided()).toEqual(['DMZ'])
})

it('keeps the exception of a disk until it is ended', async () => {
  const pools = async () => (await api.get(`${SOURCE}/vms?exactName=shop-db`)).items[0].disks
  const ofDatastore = { poolId: expect.any(String) }
  await api.completed(apply({ disks: { 'shop-db/Hard disk 2': 'local' } }))
  await api.completed(apply())
  expect(await pools()).toMatchObject([ofDatastore, { poolId: null }])
  await api.completed(apply({ disks: { 'vm-106/2001': 'datastore' } }))
  expect(await pools()).toMatchObject([ofDatastore, ofDatastore])
})

it('creates a resource pool without a reservation that does not fit, and says so', async () => {
  const inventory = demoInventory()
  Object.assign(inventory.resourcePools[2] ?? {}, { name: 'Huge', memoryReservationMiB: 2 ** 30 })
  await connect('large', inventory)
  await api.completed(apply({}, '/vmware-sources/large'))
  const expected = { memoryReservationMiB: 0, description: expect.stringContaining('did not fit') }
  expect((await api.get('/resource-pools/Huge')).config).toMatchObject(expected)
})

it('asks again when the ID of a datastore or a disk has come to mean another one', async () => {
  const source = '/vmware-sources/reused'
  const inventory = demoInventory()
  await connect('reused', inventory)
  await api.completed(apply({ disks: { 'shop-db/Hard disk 2': 'local' } }, source))
  const { plan } = host.deps.features.vmware.service.mappings
  const sourceId = await api.idOf('/vmware-sources', 'reused')
  const vm = inventory.vms.find(({ name }) => name === 'shop-db') ?? expect.fail()
  const unpooled = async (other: typeof vm) =>
    (await plan(sourceId, other)).blockers.filter(text => text.includes('has no pool'))
  expect(await unpooled(vm)).toEqual([])
  const disks = vm.disks.map(disk => ({ ...disk, path: disk.path.replace(/^\[.*]/, '[scratch]') }))
  expect(await unpooled({ ...vm, disks })).toEqual([expect.stringContaining('Hard disk 1')])
  expect(await unpooled({ ...vm, name: 'other' })).toEqual([expect.stringContaining('Hard disk 2')])
})
