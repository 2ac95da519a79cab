import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import type { Vm } from '../../model/vms/vm.schema.ts'
import type { DeletedItem } from '../../storage/bin/bin.schema.ts'
import { type ApiClient, apiClient, setLevel } from '../../testing/api-client.ts'
import { type TestApp, testApp } from '../../testing/app.ts'
import { created, tokenWith } from '../../testing/tenants.ts'
import { packFirmware } from '../context/firmware.ts'

let t: TestApp
let admin: ApiClient

const items = async (api = admin): Promise<DeletedItem[]> => (await api.get('/deleted-items')).items
const newest = async (api = admin) => `/deleted-items/${(await items(api))[0]?.id}`
const remove = (path: string, api = admin) => api.completed(api.send('DELETE', path))
const undo = async (body = {}, api = admin) =>
  api.completed(api.send('POST', `${await newest(api)}/actions/restore`, body))
const tryUndo = async (body = {}, query = '') =>
  (await admin.send('POST', `${await newest()}/actions/restore${query}`, body)).json()
const create = (name: string, more = {}) => admin.createVm({ name, memoryMiB: 256, disks: [{ sizeGiB: 1 }], ...more })
const post = (path: string, body?: object) => admin.completed(admin.send('POST', path, body))
const snapshotsOf = async ({ id }: Vm) => (await admin.get(`/vms/${id}/snapshots`)).items

beforeAll(async () => {
  t = await testApp({ host: 'alpha' })
  admin = apiClient(t, await t.logIn())
})
afterEach(async () => {
  for (const { id } of await items())
    if ((await items()).some(each => each.id === id)) await remove(`/deleted-items/${id}`)
})
afterAll(() => t.close())

describe('a deleted VM', () => {
  it('comes back with its identity, snapshots, TPM, address and protections', async () => {
    await created(admin, '/networks', { name: 'lan', config: { type: 'overlay', subnet: '10.80.0.0/24' } })
    const first = await create('first', { nics: [{ networkId: 'lan' }] })
    const { id } = await create('db', { firmware: 'uefi', tpm: true, nics: [{ networkId: 'lan' }] })
    await created(admin, '/security-groups', { name: 'databases', vmIds: [id] })
    await post(`/vms/${id}/snapshots`, { name: 'base' })
    await admin.send('PUT', `/vms/${id}/snapshot-schedule`, { every: 'day', time: '03:00', timeZone: 'UTC', keep: 2 })
    const { driver, tools } = t.deps.features.vms.service.backups.context
    const seen = async () => {
      const { config, state, createdAt }: Vm = await admin.get(`/vms/${id}`)
      const { tpm } = await packFirmware({ driver, layers: tools.storage.layers }, id)
      const snapshots = (await admin.get(`/vms/${id}/snapshots`)).items.map(({ id }: { id: string }) => id)
      const { schedule } = await admin.get(`/vms/${id}/snapshot-schedule`)
      return { config, createdAt, tpm, snapshots, schedule, protections: state.protections, addresses: state.addresses }
    }
    await expect
      .poll(seen)
      .toMatchObject({ addresses: ['10.80.0.3'], protections: ['filter'], tpm: expect.any(String) })
    const before = await seen()

    await remove(`/vms/${first.id}?deleteVolumes=true`)
    await remove(`/vms/${id}?deleteVolumes=true`)
    expect((await items())[0]).toMatchObject({
      name: 'db',
      config: { type: 'vm', resourceId: id },
      state: { volumeCount: 1 },
    })
    expect((await admin.get('/volumes')).items).toEqual([])
    expect((await admin.send('GET', `/volumes/${before.config.disks[0]?.volumeId}`)).statusCode).toBe(404)
    expect(await tryUndo({}, '?dryRun')).toEqual({ name: 'db', differences: [] })
    expect(await undo()).toBe(id)
    await expect.poll(seen).toEqual(before)
    await post(`/vms/${id}/actions/start`)
  })

  it('frees its name, MAC address and quota at once, and a refused undo leaves it in the bin', async () => {
    const { id: projectId } = await created(admin, '/projects', { name: 'tight' })
    const quota = (limits: object) => admin.send('PUT', `/projects/${projectId}/quota`, limits)
    expect((await quota({ vms: 1, storageGiB: 1 })).statusCode).toBe(200)
    await created(admin, '/networks', { name: 'own', projectId, config: { type: 'overlay', subnet: '10.81.0.0/24' } })
    const settings = { projectId, nics: [{ networkId: 'own', mac: '52:54:00:aa:bb:cc' }] }
    const old = await create('web', settings)
    await remove(`/vms/${old.id}?deleteVolumes=true`)
    await create('web', settings)
    const kept = await items()

    expect(await tryUndo()).toMatchObject({ code: 'name_taken' })
    expect(await tryUndo({ name: 'old' })).toMatchObject({ code: 'in_use', details: { field: 'newAddresses' } })
    expect(await tryUndo({ name: 'old', newAddresses: true })).toMatchObject({ code: 'quota_exceeded' })
    expect(await items()).toEqual(kept)
    await quota({})
    await undo({ name: 'old', newAddresses: true })
    const { config }: Vm = await admin.get(`/vms/${old.id}`)
    expect([config.nics[0]?.mac === '52:54:00:aa:bb:cc', config.disks]).toEqual([false, old.config.disks])
  })

  it('takes along the volumes that were deleted after it, and says what is gone', async () => {
    await created(admin, '/networks', { name: 'brief', config: { type: 'overlay', subnet: '10.82.0.0/24' } })
    const vm = await create('parts', { disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }], nics: [{ networkId: 'brief' }] })
    await post(`/vms/${vm.id}/snapshots`, { name: 'both' })
    const [system, data] = vm.config.disks.map(({ volumeId }) => volumeId)
    await remove(`/vms/${vm.id}?deleteVolumes=false`)
    const entry = await newest()
    await remove(`/volumes/${system}`)
    await create('heir', { disks: [{ volumeId: data }] })
    expect((await admin.send('DELETE', '/networks/brief')).statusCode).toBe(204)

    expect((await admin.send('POST', `${entry}/actions/restore?dryRun`, {})).json().differences).toEqual([
      expect.stringContaining('parts-disk-2 is gone or in use'),
      expect.stringContaining('1 of its snapshots'),
      expect.stringContaining('The network brief is gone'),
    ])
    await post(`${entry}/actions/restore`, {})
    expect((await admin.get(`/vms/${vm.id}`)).config).toMatchObject({ disks: [{ volumeId: system }], nics: [] })
    expect([await items(), await snapshotsOf(vm)]).toEqual([[], []])
  })

  it('needs the consent of the request when its security group is gone', async () => {
    const { id } = await create('guarded', { nics: [{ networkId: 'lan' }] })
    await created(admin, '/security-groups', { name: 'guard', vmIds: [id] })
    await remove(`/vms/${id}`)
    expect((await admin.send('DELETE', '/security-groups/guard')).statusCode).toBe(204)
    expect(await tryUndo()).toMatchObject({ code: 'would_lose', details: { losses: [{ kind: 'filter' }] } })
    expect(await tryUndo({}, '?acceptLoss=filter')).toHaveProperty('taskId')
    await expect.poll(() => items()).toEqual([])
  })
})

it('linked clones are restored after their source, and purged before it', async () => {
  const source = await create('source')
  const cloneId = await post(`/vms/${source.id}/actions/clone`, { name: 'linked', linked: true })
  await remove(`/vms/${cloneId}?deleteVolumes=true`)
  const clone = await newest()
  await remove(`/vms/${source.id}?deleteVolumes=true`)
  expect((await admin.send('POST', `${clone}/actions/restore`, {})).json().message).toContain('Restore "source" first')
  await undo()
  await undo()
  await remove(`/vms/${cloneId}?deleteVolumes=true`)
  await remove(`/vms/${source.id}/snapshots/${(await snapshotsOf(source))[0].id}`)
  expect(await items()).toEqual([])
})

it('a deleted disk returns to its place in a running VM', async () => {
  const vm = await create('disks', {
    start: true,
    disks: [{ sizeGiB: 1 }, { sizeGiB: 2, name: 'data' }, { sizeGiB: 3 }],
  })
  await remove(`/vms/${vm.id}/disks/${vm.config.disks[1]?.id}?deleteVolume=true`)
  expect(await items()).toMatchObject([{ config: { type: 'disk', vm: { name: 'disks' }, deletedBy: 'admin' } }])
  await undo()
  expect(await admin.get(`/vms/${vm.id}`)).toMatchObject({ config: { disks: vm.config.disks }, state: { pending: [] } })
})

it('a volume in the bin cannot be used, and does not keep its pool', async () => {
  const poolId = await post('/pools', { name: 'nas', source: { type: 'nfs', server: 'nas.example', path: '/vms' } })
  const volumeId = await post('/volumes', { name: 'secret', sizeBytes: 2 ** 30, poolId })
  await remove(`/volumes/${volumeId}`)
  for (const [path, body] of [
    ['/vms', { name: 'thief', disks: [{ volumeId }] }],
    [`/volumes/${volumeId}/actions/clone`, { name: 'copy' }],
    [`/volumes/${volumeId}/actions/export`, {}],
    [`/volumes/${volumeId}/actions/move`, { poolId: 'local' }],
    [`/volumes/${volumeId}/actions/transfer`, { projectId: 'tight' }],
  ] as const)
    expect((await admin.send('POST', path, body)).json().message, path).toMatch(/There is no volume/)
  expect((await admin.get(`/pools/${poolId}`)).state).toMatchObject({ usedBytes: 0, provisionedBytes: 0 })
  await remove(`/pools/${poolId}`)
  expect(await items()).toEqual([])
})

it('members see and restore only their own items, and purge only with that permission', async () => {
  const member = async (name: string, roleId: string) =>
    apiClient(t, await tokenWith(admin, `${name}-${roleId}`, { roleId, projectId: name }))
  for (const name of ['shop', 'lab']) await created(admin, '/projects', { name })
  const [shop, lab, owner] = [
    await member('shop', 'vm-administrator'),
    await member('lab', 'administrator'),
    await member('shop', 'administrator'),
  ]
  const ofDefault = await member('default', 'administrator')
  const vm = await create('till', { projectId: 'shop' })
  await remove(`/vms/${vm.id}?deleteVolumes=true`, shop)
  const path = await newest(shop)
  expect([await items(lab), await items(ofDefault)]).toEqual([[], []])
  expect((await lab.send('POST', `${path}/actions/restore`, {})).statusCode).toBe(404)
  expect((await ofDefault.send('GET', `/volumes/${vm.config.disks[0]?.volumeId}`)).statusCode).toBe(404)
  expect((await shop.send('DELETE', path)).statusCode).toBe(403)
  await undo({}, shop)
  await remove(`/vms/${vm.id}?deleteVolumes=true`, shop)
  await remove(await newest(owner), owner)
  expect(await items()).toEqual([])
})

it('a deletion is final in an exempt project, and until an update is confirmed', async () => {
  const { id: projectId } = await created(admin, '/projects', { name: 'secretive' })
  await admin.send('PUT', '/settings/recycle-bin', { hours: 48, exemptProjectIds: [projectId] })
  const [exempt, early] = [await create('exempt', { projectId }), await create('early')]
  const hoursOf = async ({ id }: Vm) => (await admin.send('DELETE', `/vms/${id}?dryRun`)).json().undoHours
  expect([await hoursOf(exempt), await hoursOf(early)]).toEqual([0, 48])
  await remove(`/vms/${exempt.id}?deleteVolumes=true`)
  setLevel(t, 4)
  expect(await hoursOf(early)).toBe(0)
  await remove(`/vms/${early.id}?deleteVolumes=true`)
  setLevel(t, 5)
  expect(await items()).toEqual([])
})

it('a grant ends when it expires', async () => {
  const expiresAt = new Date(Date.now() + 3_600_000).toISOString()
  const api = apiClient(t, await tokenWith(admin, 'guest', { roleId: 'viewer', projectId: 'shop', expiresAt }))
  expect((await api.send('GET', '/projects/shop')).statusCode).toBe(200)
  using _now = vi.spyOn(Date, 'now').mockReturnValue(Date.parse(expiresAt))
  expect((await api.send('GET', '/projects/shop')).statusCode).not.toBe(200)
  const late = { roleId: 'viewer', projectId: 'lab', user: 'admin', expiresAt }
  expect((await admin.send('POST', '/grants', late)).json().message).toContain('in the future')
})
