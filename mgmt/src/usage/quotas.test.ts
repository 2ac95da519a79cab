import { afterAll, beforeAll, expect, it } from 'vitest'
import { capacitiesOf } from '../cluster/placement/placement.ts'
import { openKind } from '../core/kinds/kind-store.ts'
import { transact } from '../core/kinds/transaction.ts'
import { vmKind } from '../model/vms/vm.kind.ts'
import { RouterCreate } from '../network/routers/request.schema.ts'
import { routerKind } from '../network/routers/router.kind.ts'
import { RouterConfig } from '../network/routers/router.schema.ts'
import { volumeKind } from '../storage/storage.kind.ts'
import { clusterWithPool } from '../testing/cluster-with-pool.ts'

const GIB = 2 ** 30
const ANY = { 'if-match': '*' }
let t: Awaited<ReturnType<typeof clusterWithPool>>
let web: string

const core = (index = 0) => t.hosts[index]?.deps.core ?? expect.fail('no such host')
const limit = async (limits: object, project = 'default') =>
  expect((await t.send('PUT', `/projects/${project}/quota`, limits, ANY)).status).toBe(200)
const used = async (project = 'default') => (await t.send('GET', `/projects/${project}/quota`)).body.state
const refusal = async (method: 'POST' | 'PATCH', path: string, request: object) => {
  const { status, body } = await t.send(method, path, request, ANY)
  return body.code === 'quota_exceeded' ? body.details.item : (body.message ?? status)
}
async function project(name: string, limits: object): Promise<string> {
  const { id } = (await t.send('POST', '/projects', { name, poolIds: [t.poolId] })).body
  await limit(limits, id)
  return id
}
const volume = (name: string, projectId?: string, host = core()) =>
  openKind(host, volumeKind).create({
    name,
    projectId,
    phase: 'creating',
    hostId: host.hostId,
    config: { poolId: t.poolId, sizeBytes: GIB, description: '' },
  })

beforeAll(async () => {
  t = await clusterWithPool(['alpha', 'bravo'])
  web = `/vms/${await t.vm('web', { cpus: 3, hostId: core().hostId })}`
  await t.done(`${web}/snapshots`, { name: 'large' })
})
afterAll(() => t.close())

it('refuses each way to grow before it begins, and leaves nothing behind', async () => {
  await limit({ vms: 3, cpus: 20, memoryMiB: 4096, storageGiB: 2, snapshots: 1 })
  const disk = `/volumes/${(await t.send('GET', web)).body.config.disks[0].volumeId}`
  expect(await refusal('POST', '/vms', { name: 'big', memoryMiB: 4096 })).toBe('memoryMiB')
  expect(await refusal('POST', '/vms', { name: 'big', disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }] })).toBe('storageGiB')
  expect(await refusal('PATCH', web, { cpus: 21 })).toBe('cpus')
  expect(await refusal('POST', `${web}/actions/clone`, { name: 'copy', count: 3 })).toBe('vms')
  expect(await refusal('POST', `${web}/actions/clone`, { name: 'copy', count: 2 })).toBe('storageGiB')
  expect(await refusal('POST', `${web}/actions/clone`, { name: 'copy', linked: true })).toBe('snapshots')
  expect(await refusal('POST', `${web}/snapshots`, { name: 'second' })).toBe('snapshots')
  expect(await refusal('POST', `${web}/disks`, { sizeGiB: 2 })).toBe('storageGiB')
  expect(await refusal('POST', '/volumes', { name: 'data', sizeBytes: 2 * GIB })).toBe('storageGiB')
  expect(await refusal('PATCH', disk, { sizeBytes: 3 * GIB })).toBe('storageGiB')
  expect(await refusal('POST', '/uploads', { name: 'first', sizeBytes: GIB })).toBe(201)
  expect(await refusal('POST', '/uploads', { name: 'second', sizeBytes: GIB })).toBe('storageGiB')
  expect(await used()).toEqual({ vms: 1, cpus: 3, memoryMiB: 256, storageGiB: 2, snapshots: 1, addresses: 0 })
  const [upload] = (await t.send('GET', '/uploads')).body.items
  await t.send('DELETE', `/uploads/${upload.id}`)
  expect(await refusal('PATCH', disk, { sizeBytes: 2 * GIB })).toBe(200)
})

it('lets a project above its quota shrink, start and migrate, but not revert to more', async () => {
  await limit({ vms: 0, cpus: 0, memoryMiB: 0, storageGiB: 0, snapshots: 0 })
  expect(await refusal('PATCH', web, { cpus: 2 })).toBe(200)
  const [{ id }] = (await t.send('GET', `${web}/snapshots`)).body.items
  expect(await refusal('POST', `${web}/snapshots/${id}/actions/revert`, { discardCurrentState: true })).toBe('cpus')
  await t.done(`${web}/actions/start`)
  await t.done(`${web}/actions/migrate`, { live: true })
  await limit({})
})

it('counts what a guest holds on whichever host it runs, also in the capacity of that host', async () => {
  const vm = `/vms/${await t.vm('shrunk', { memoryMiB: 1024, start: true, projectId: await project('moving', {}) })}`
  expect(await refusal('PATCH', vm, { memoryMiB: 256 })).toBe(200)
  await t.done(`${vm}/actions/migrate`, { live: true })
  for (const { deps } of t.hosts) await deps.core.workers.idle()
  expect((await used('moving')).memoryMiB).toBe(1024)
  const { body } = await t.send('GET', vm)
  const capacities = capacitiesOf((await t.send('GET', '/hosts')).body.items, [body], [])
  expect(capacities.find(({ id }) => id === body.state.hostId)?.givenMemoryMiB).toBe(1024)
  await t.done(`${vm}/actions/stop`)
  await expect.poll(async () => (await used('moving')).memoryMiB).toBe(256)
})

it('counts the upload of one host on the others', async () => {
  const projectId = await project('uploading', { storageGiB: 1 })
  expect(await refusal('POST', '/uploads', { name: 'pending', projectId, sizeBytes: GIB })).toBe(201)
  await expect(volume('more', projectId, core(1))).rejects.toThrow('quota for storage')
})

it('gives two hosts that commit at once exactly the quota', async () => {
  const id = await project('busy', { storageGiB: 50 })
  const attempts = Array.from({ length: 60 }, (_, n) => volume(`v${n}`, id, core(n % 2)))
  const failures = (await Promise.allSettled(attempts)).flatMap(each => ('reason' in each ? each.reason.code : []))
  expect(failures).toEqual(Array(10).fill('quota_exceeded'))
  expect((await used(id)).storageGiB).toBe(50)
})

it('judges a move between projects as a whole, with the snapshots of a VM', async () => {
  const id = await project('small', { storageGiB: 1, snapshots: 0 })
  const [volumes, vms] = [openKind(core(), volumeKind), openKind(core(), vmKind)]
  const both = [await volume('a'), await volume('b')].map(each => volumes.transferring(each, id))
  await expect(transact(core().store, both)).rejects.toThrow('uses 0 MiB of 1 GiB, and needs 2 GiB more')
  const all = (await vms.list()).filter(({ name }) => name === 'web').map(each => vms.transferring(each, id))
  await expect(transact(core().store, all)).rejects.toThrow('quota for snapshots')
})

it('applies only to its project, also for a transfer', async () => {
  const projectId = await project('closed', { vms: 0 })
  expect(await refusal('POST', '/vms', { name: 'new', projectId })).toBe('vms')
  expect(await refusal('POST', `/vms/${await t.vm('new')}/actions/transfer`, { projectId })).toBe('vms')
})

it('counts floating IP addresses', async () => {
  await limit({ addresses: 0 })
  const floatingIps = [{ id: t.poolId, address: '203.0.113.11', vmId: web.slice('/vms/'.length) }]
  const networkIds = [(await t.send('GET', '/networks')).body.items[0].id]
  const { name, ...config } = RouterCreate.parse({ name: 'edge', networkIds })
  await expect(
    openKind(core(), routerKind).create({ name, config: RouterConfig.parse({ ...config, floatingIps }) }),
  ).rejects.toThrow('quota for floating IP')
})
