import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { newId } from '../../core/lib/id.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { done, refusal, SOON } from '../../testing/recovery.ts'
import { pairSites, type TestSite, testSite, untilConnected, untilStatus } from '../../testing/sites.ts'
import { checkpointStore } from '../../vms/backup/checkpoint.store.ts'
import { parseContents } from '../../vms/backup/contents.rules.ts'
import { disksOf } from '../../vms/context/vm.disks.ts'
import { standbyKind } from '../standby/standby.kind.ts'
import type { StandbyVm } from '../standby/standby.schema.ts'
import { ATTACH, DETACH, GET_POSITION, TRANSFER } from './protocol.rules.ts'
import type { Replication } from './replication.schema.ts'
import { REASONS } from './source/cycle.rules.ts'

const GIB = 2 ** 30
/** `edge` and `shop` replicate to `hub`. */
let hub: TestSite
let edge: TestSite
let shop: TestSite
let siteId: string
let shopId: string
let web: Vm
let id: string

const state = async (): Promise<Replication['state']> => (await edge.api.get('/replications/web')).state
const standby = async (): Promise<StandbyVm['state']> => (await hub.api.get(`/standby-vms/${id}`)).state
const vmsOf = ({ deps }: TestSite) => deps.features.vms.service.backups.context
const volumeCount = async () => (await hub.api.get('/volumes')).total
const cycle = async () => {
  await edge.deps.features.replication.service.cycleNow(id, { signal: AbortSignal.timeout(SOON.timeout) })
  return (await state()).lastCycle
}
const grant = async (replicas: object | null) => {
  const poolIds = [await hub.api.idOf('/pools', 'local')]
  const accepts = { role: null, replicas: replicas && { poolIds, maxBytes: null, ...replicas } }
  expect((await hub.api.send('PATCH', `/sites/${siteId}`, { accepts })).statusCode).toBe(200)
}
const heldContents = async () => {
  const stored = (await readKind(hub.deps.core.store, standbyKind).get(id)) ?? expect.fail('there is no standby')
  return parseContents((await hub.deps.features.standbyStates.service.requireHeld(stored)).contents)
}

beforeAll(async () => {
  hub = await testSite('hub')
  edge = await testSite('edge')
  shop = await testSite('shop')
  siteId = await pairSites(hub, edge)
  shopId = await pairSites(hub, shop)
  await done(hub, '/pools', { name: 'nas', source: { type: 'nfs', server: 'nas.example', path: '/vms' } })
  const disks = [{ sizeGiB: 1 }, { name: 'middle', sizeGiB: 2 }]
  web = await edge.api.createVm({ name: 'web', memoryMiB: 256, disks, nics: [{ networkId: 'uplink' }], start: true })
})
afterAll(async () => {
  for (const site of [shop, edge, hub]) await site.close()
})

it('refuses a replication that the target does not grant, and leaves nothing', async () => {
  const create = (more: object) => refusal(edge, '/replications', { name: 'web', vmId: 'web', siteId, ...more })
  expect(await create({ siteId: null })).toContain('No other host')
  expect(await create({ targetPool: 'nas' })).toContain('Choose one of: local.')
  await grant({ maxBytes: GIB })
  expect(await create({})).toContain('The target allows 1')
  await grant(null)
  expect(await create({})).toContain('accepts no replicas')
  expect([(await edge.api.get('/replications')).total, (await hub.api.get('/standby-vms')).total]).toEqual([0, 0])
  await grant({})
})

it('copies a VM without being asked, and then sends its changes', async () => {
  const wanted = { name: 'web', vmId: 'web', siteId, targetPool: 'LOCAL', intervalSeconds: 3600 }
  id = (await edge.api.send('POST', '/replications', wanted)).json().id
  await expect.poll(state, SOON).toMatchObject({ status: 'ready', lastCycle: { reason: REASONS.firstCopy } })
  await done(edge, '/replications/web/actions/run')
  expect((await state()).lastCycle?.reason).toBeNull()
  expect(await standby()).toMatchObject({ status: 'ready', disks: [{ sizeBytes: GIB }, { sizeBytes: 2 * GIB }] })
  expect(await refusal(edge, '/replications', { ...wanted, name: 'again' })).toContain('already has the replication')
})

it('raises an alert at both sites for an old replica, and captures nothing while the target is lost', async () => {
  const problems = async () => [
    ...(await edge.deps.features.replication.service.problems()),
    ...(await hub.deps.features.standbys.service.problems()),
  ]
  using capture = vi.spyOn(vmsOf(edge).driver.backups, 'capture')
  edge.cut()
  await expect(cycle()).rejects.toMatchObject({ code: 'unavailable' })
  expect(capture).not.toHaveBeenCalled()
  expect(await problems()).toEqual([])
  {
    const later = Date.now() + 4 * 3_600_000
    using _clock = vi.spyOn(Date, 'now').mockReturnValue(later)
    expect(await problems()).toMatchObject([
      { title: 'The replica of web is too old' },
      { title: 'Standby VM web is lagging' },
    ])
  }
  // Until both have noticed the outage, `connected` is their status from before it.
  await untilStatus('unreachable', siteId, edge, hub)
  edge.restore()
  await untilConnected(siteId, edge, hub)
  // From here on, only the tests start cycles.
  await edge.api.send('PATCH', '/replications/web', { enabled: false })
  await expect.poll(standby, SOON).toMatchObject({ status: 'source-paused' })
})

it('freezes the guest for a capture if that is asked for', async () => {
  const { guests } = vmsOf(edge)
  using freeze = vi.spyOn(guests, 'freeze')
  using thaw = vi.spyOn(guests, 'thaw')
  await edge.api.send('PATCH', '/replications/web', { quiesce: true })
  await cycle()
  expect([freeze.mock.calls.length, thaw.mock.calls.length]).toEqual([1, 1])
})

describe('the replica follows', () => {
  it('without a comparison when the source has not recorded a commit', async () => {
    const { core } = edge.deps
    const before = await checkpointStore(core).of(web.id)
    using _bitmapsStay = vi.spyOn(vmsOf(edge).driver.backups, 'keepCheckpoints').mockResolvedValueOnce()
    await cycle()
    for (const checkpoint of before) await checkpointStore(core).add(web.id, checkpoint)
    expect((await cycle())?.reason).toBeNull()
  })

  it('when the target commits an interrupted cycle after the next one has begun', async () => {
    const { core, features } = edge.deps
    const before = await checkpointStore(core).of(web.id)
    const { call } = features.sites.service
    const outdated = [await call(siteId, GET_POSITION, { id, maxLagSeconds: null })]
    using _bitmapsStay = vi.spyOn(vmsOf(edge).driver.backups, 'keepCheckpoints').mockResolvedValueOnce()
    await cycle()
    for (const checkpoint of before) await checkpointStore(core).add(web.id, checkpoint)
    using _late = vi
      .spyOn(features.sites.service, 'call')
      .mockImplementation(
        async (to, operation, ...rest) =>
          (operation.name === GET_POSITION.name && outdated.pop()) || (await call(to, operation, ...rest)),
      )
    using transfer = vi.spyOn(features.sites.service, 'openStream')
    expect((await cycle())?.reason).toBeNull()
    expect(transfer).toHaveBeenCalledTimes(2)
  })

  it('a new disk, a larger one and the removal of the middle one, within the granted bytes', async () => {
    await done(edge, '/vms/web/disks', { sizeGiB: 3 })
    await grant({ maxBytes: 5 * GIB })
    await expect(cycle()).rejects.toMatchObject({ code: 'quota_exceeded' })
    await grant({})
    expect((await cycle())?.reason).toBe(REASONS.newDisk)
    const [first, , last] = (await standby()).disks
    await done(edge, '/vms/web/actions/stop')
    await edge.api.send('PATCH', `/volumes/${web.config.disks[0]?.volumeId}`, { sizeBytes: 4 * GIB })
    expect((await cycle())?.reason).toBe(REASONS.resized)
    await edge.api.completed(edge.api.send('DELETE', '/vms/web/disks/middle'))
    expect((await cycle())?.reason).toBeNull()
    expect((await standby()).disks).toEqual([{ ...first, sizeBytes: 4 * GIB }, last])
    await hub.api.send('PATCH', '/standby-vms/web', { recoveryPoints: { hours: 0 } })
    await expect.poll(volumeCount, SOON).toBe(2)
  })

  it('a restore, while a backup leaves its checkpoint alone', async () => {
    const location = { type: 's3', endpoint: 's3.example', bucket: 'vault', accessKeyId: 'id', secretAccessKey: 'key' }
    await done(edge, '/backup-targets', { name: 'vault', location, passphrase: 'a passphrase for the tests' })
    await done(edge, '/vms/web/actions/back-up', { backupTargetId: 'vault' })
    expect((await cycle())?.reason).toBeNull()
    const backupId = await vi.waitFor(async () => (await edge.api.get('/backups')).items[0].id, SOON)
    await done(edge, `/backup-targets/vault/backups/${backupId}/actions/restore`, { replaceVmId: web.id })
    expect((await cycle())?.reason).toBe(REASONS.newGeneration)
  })

  it('a raw volume by the snapshots of its pool, when its bitmaps are lost', async () => {
    const { tools, driver } = vmsOf(edge)
    const { tracking } = tools.storage
    using _supports = vi.spyOn(tracking, 'supports').mockReturnValue(true)
    using begin = vi.spyOn(tracking, 'begin').mockResolvedValue()
    using keep = vi.spyOn(tracking, 'keep').mockResolvedValue()
    using _changes = vi.spyOn(tracking, 'changes').mockResolvedValue([{ offset: 0, length: 2 ** 19 }])
    await cycle()
    await driver.backups.keepCheckpoints(web.id, await disksOf(vmsOf(edge), vmsOf(edge).require(web.id)), [])
    expect((await cycle())?.reason).toBeNull()
    await expect.poll(standby, SOON).toMatchObject({ writtenBytes: 2 ** 20 })
    expect(keep.mock.lastCall?.[1]).toEqual([begin.mock.lastCall?.[1]])
  })

  it('into another pool, from its source when the move has failed, once that pool is granted and has space', async () => {
    await done(hub, '/standby-vms/web/actions/refresh')
    using _stuck = vi
      .spyOn(vmsOf(hub).tools.storage.moves, 'check')
      .mockRejectedValue(new ApiError('in_use', 'Not now.'))
    const { config } = (await hub.api.send('PATCH', '/standby-vms/web', { poolId: 'nas' })).json()
    await expect.poll(standby, SOON).toMatchObject({ taskId: null })
    await expect(cycle()).rejects.toThrow('does not allow this site to use the pool')
    await grant({ poolIds: [config.poolId] })
    using full = vi
      .spyOn(vmsOf(hub).tools.storage.layers, 'serve')
      .mockRejectedValue(new ApiError('no_space', 'It is full.'))
    const before = await standby()
    await expect(cycle()).rejects.toThrow('It is full.')
    expect(await vmsOf(edge).driver.backups.captured()).toEqual([])
    expect(await standby()).toMatchObject({ disks: before.disks, backupTime: before.backupTime })
    full.mockRestore()
    expect((await vi.waitFor(cycle, SOON))?.reason).toBe(REASONS.newVolume)
    await expect.poll(volumeCount, SOON).toBe(2)
  })

  it('during its test, but not while the target has paused it', async () => {
    const { resourceId } = (await hub.api.send('POST', '/standby-vms/web/actions/test', {})).json()
    await expect.poll(() => hub.api.get(`/vms/${resourceId}`), SOON).toMatchObject({ state: { power: 'running' } })
    const { backupTime } = await standby()
    await cycle()
    expect((await standby()).backupTime).not.toBe(backupTime)
    await done(hub, '/standby-vms/web/actions/end-test')
    await hub.api.send('PATCH', '/standby-vms/web', { enabled: false })
    await expect(cycle()).rejects.toThrow('paused at the target')
    await done(hub, '/standby-vms/web/actions/refresh')
    await hub.api.send('PATCH', '/standby-vms/web', { enabled: true })
  })
})

it('takes no log during a failover, and starts no VM unless all logs are applied', async () => {
  await cycle()
  const opening = Promise.withResolvers<never>()
  using serve = vi.spyOn(vmsOf(hub).tools.storage.layers, 'serve').mockReturnValueOnce(opening.promise)
  const wanted = { update: false, networkMappings: [{ from: 'uplink', networkId: null }] }
  const { taskId } = (await hub.api.send('POST', '/standby-vms/web/actions/fail-over', wanted)).json()
  await vi.waitFor(() => expect(serve).toHaveBeenCalled(), SOON)
  await expect(cycle()).rejects.toThrow('is failing over')
  opening.reject(new ApiError('unavailable', 'The pool is offline.'))
  expect((await hub.deps.core.tasks.wait(taskId)).error?.message).toContain('The pool is offline.')
  expect((await hub.api.get('/vms')).total).toBe(0)
  expect((await vi.waitFor(cycle, SOON))?.reason).toBeNull()
})

it.each([
  ['pauses the standby', (isOn: boolean) => hub.api.send('PATCH', '/standby-vms/web', { enabled: isOn })],
  [
    'withdraws its grant',
    async (isOn: boolean) => grant(isOn ? { poolIds: [await hub.api.idOf('/pools', 'nas')] } : null),
  ],
])('ends an open transfer, and refuses the deletion, when the target %s', async (_, allow) => {
  const { call, openStream } = edge.deps.features.sites.service
  const { stream } = await openStream(siteId, TRANSFER, { id, position: 'a', ageMs: 0 })
  stream.resume()
  await allow(false)
  await expect.poll(() => stream.destroyed || stream.readableEnded, SOON).toBe(true)
  await call(siteId, DETACH, { id }).catch(() => {})
  expect((await standby()).disks).toHaveLength(2)
  await allow(true)
})

it('refuses settings that would fill the store of the target', async () => {
  const contents = JSON.stringify({ ...(await heldContents()), firmware: { tpm: 'A'.repeat(500_000) } })
  const opening = edge.deps.features.sites.service.openStream(siteId, TRANSFER, {
    id,
    position: 'a',
    ageMs: 0,
    contents,
  })
  await expect(opening).rejects.toMatchObject({ code: 'too_large' })
})

describe('a second site', () => {
  const replicate = async () => {
    const created = (await shop.api.send('POST', '/replications', { name: 'web', vmId: 'web', siteId: shopId })).json()
    await expect.poll(() => shop.api.get('/replications/web'), SOON).toMatchObject({ state: { status: 'ready' } })
    return created.state.standby
  }

  it('cannot touch the replica of the first', async () => {
    const { call, openStream } = shop.deps.features.sites.service
    const notFound = { code: 'not_found' }
    await expect(call(shopId, GET_POSITION, { id, maxLagSeconds: null })).rejects.toMatchObject(notFound)
    await expect(openStream(shopId, TRANSFER, { id, position: 'a', ageMs: 0 })).rejects.toMatchObject(notFound)
    const unset = { targetHost: null, targetPool: null, maxLagSeconds: null, seedVmId: null }
    const attachment = { ...unset, id, vmId: newId(), vmName: 'web', sizeBytes: 0, nics: [] }
    await expect(call(shopId, ATTACH, attachment)).rejects.toMatchObject({ code: 'in_use' })
    await call(shopId, DETACH, { id })
    expect((await standby()).disks).toHaveLength(2)
    const own = await hub.api.createVm({ name: 'payroll', memoryMiB: 256 })
    await expect(call(shopId, ATTACH, { ...attachment, id: newId(), seedVmId: own.id })).rejects.toThrow()
    expect((await hub.api.get('/vms/payroll')).state.phase).toBe('ready')
  })

  it('replicates a VM of the same name, whose standby outlives the replication and the VM', async () => {
    await shop.api.createVm({ name: 'web', memoryMiB: 256, disks: [{ sizeGiB: 1 }] })
    expect((await replicate()).name).toMatch(/^web-/)
    await shop.api.send('DELETE', '/replications/web')
    expect(await volumeCount()).toBe(3)
    const kept = await replicate()
    await shop.api.completed(shop.api.send('DELETE', '/vms/web'))
    expect((await shop.api.get('/replications')).total).toBe(0)
    await expect.poll(() => hub.api.get(`/standby-vms/${kept.id}`), SOON).toMatchObject({ state: { status: 'ready' } })
  })
})

it('gives a VM of another site no host devices and no unmapped networks, and takes no log after its failover', async () => {
  const granted = {
    pciDevices: ['0000:01:00.0'],
    usbDevices: [{ vendorId: '046d', productId: 'c077' }],
    hugePages: true,
  }
  await vmsOf(edge).records.update(web.id, ({ config }) => ({ config: { ...config, ...granted, cpus: 3 } }))
  await cycle()
  const { config } = await heldContents()
  expect(Object.keys(granted).filter(key => key in config)).toEqual([])

  const path = '/standby-vms/web/actions/fail-over'
  expect(await refusal(hub, path, {})).toContain('Choose a network of this site for the adapters on "uplink"')
  await done(hub, path, { networkMappings: [{ from: 'uplink', networkId: 'nat' }] })
  const nics = [{ mac: web.config.nics[0]?.mac, networkId: await hub.api.idOf('/networks', 'nat') }]
  expect(await hub.api.get('/vms/web')).toMatchObject({
    id: web.id,
    config: { cpus: 3, nics },
    state: { power: 'running' },
  })
  const late = edge.deps.features.sites.service.openStream(siteId, TRANSFER, { id, position: 'a', ageMs: 0 })
  await expect(late).rejects.toThrow('has failed over')
})

it('fails over to another pool of the same host, and defines the VM again if the handover is refused', async () => {
  const { driver, records } = vmsOf(hub)
  const vm = await hub.api.createVm({ name: 'files', memoryMiB: 256, disks: [{ sizeGiB: 1 }] })
  await hub.api.send('POST', '/replications', { name: 'files', vmId: vm.id, targetHost: 'hub', enabled: false })
  await done(hub, '/replications/files/actions/run')
  const { undefine } = driver
  using restore = vi.spyOn(driver, 'restoreFirmware')
  using _changed = vi.spyOn(driver, 'undefine').mockImplementationOnce(async vmId => {
    await undefine(vmId)
    await records.update(vmId, {})
  })
  const path = '/standby-vms/files/actions/fail-over'
  const { taskId } = (await hub.api.send('POST', path, { update: false })).json()
  expect((await hub.deps.core.tasks.wait(taskId)).error?.message).toContain('changed in the meantime')
  await vi.waitFor(() => expect(restore).toHaveBeenCalled(), SOON)
  await expect.poll(() => hub.api.get('/vms/files'), SOON).toMatchObject({ config: vm.config, state: { taskId: null } })
  await done(hub, path, { update: false })
  const disks = [{ poolId: await hub.api.idOf('/pools', 'nas') }]
  expect(await hub.api.get('/vms/files')).toMatchObject({ id: vm.id, config: { disks }, state: { power: 'running' } })
})
