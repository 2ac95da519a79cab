import { describe, expect, it, vi } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { newId } from '../../core/lib/id.ts'
import { done, ended, post, recoverySites, SOON } from '../../testing/recovery.ts'
import type { TestSite } from '../../testing/sites.ts'
import { standbyKind } from '../standby/standby.kind.ts'
import { ATTACH } from './protocol.rules.ts'

const sites = recoverySites()
const GIB = 2 ** 30

const vmsOf = ({ deps }: TestSite) => deps.features.vms.service.backups.context
const action = (plan: string, verb: string) => `/recovery-plans/${plan}/actions/${verb}`
const cycle = async (name: string, source = sites.hq) =>
  (await ended(source, `/replications/${name}/actions/run`)).error
const volumesIn = async ({ api }: TestSite, poolId: string) => (await api.get(`/volumes?poolId=${poolId}`)).items

async function grant({ api }: TestSite, maxBytes: number | null = null) {
  const poolIds = (await api.get('/pools')).items.map(({ id }: { id: string }) => id)
  const accepts = { role: 'administrator', replicas: { poolIds, maxBytes } }
  expect((await api.send('PATCH', `/sites/${sites.siteId}`, { accepts })).statusCode).toBe(200)
}

async function addPool(site: TestSite, name: string) {
  await done(site, '/pools', { name, source: { type: 'nfs', server: 'nas.example', path: `/${name}` } })
  await grant(site)
  return await site.api.idOf('/pools', name)
}

/** Without a schedule, and so without a first copy yet. */
async function replicate(name: string, targetPool = 'local') {
  await sites.createVm(name)
  return await post(sites.hq, '/replications', { name, vmId: name, siteId: sites.siteId, targetPool, enabled: false })
}

it('refuses a first copy when another host has just claimed the rest of the granted bytes', async () => {
  const { dr } = sites
  const { core } = vmsOf(dr)
  const standbys = dr.deps.features.standbyStates.service
  const rival = await openKind(core, standbyKind).require((await replicate('rival')).id)
  await replicate('late')
  await grant(dr, GIB)
  const { change } = standbys
  vi.spyOn(standbys, 'change').mockImplementationOnce(async (...claim) => {
    await change(rival, { incoming: [{ id: newId(), volumeId: newId(), sizeBytes: GIB, overlay: null }] })
    return await change(...claim)
  })
  expect(await cycle('late')).toMatchObject({ code: 'quota_exceeded' })
  expect(await cycle('rival')).toBeNull()
  expect((await dr.api.get('/volumes')).total).toBe(1)
  await grant(dr)
})

describe('a replica leaves a lost pool', () => {
  const OFFLINE = { message: expect.stringContaining('The pool is offline.') }
  const lose = (poolId: string) => {
    const { storage } = vmsOf(sites.dr).tools
    const unlessLost =
      <Rest extends unknown[], Result>(use: (id: string, ...rest: Rest) => Promise<Result>) =>
      async (id: string, ...rest: Rest) => {
        if (storage.describeVolume(id)?.poolId === poolId) throw new ApiError('unavailable', 'The pool is offline.')
        return await use(id, ...rest)
      }
    const [serve, deleteVolume] = [unlessLost(storage.layers.serve), unlessLost(storage.deleteVolume)]
    const space = unlessLost(storage.layers.space)
    vi.spyOn(storage.layers, 'space').mockImplementation(space)
    vi.spyOn(storage.layers, 'serve').mockImplementation(serve)
    vi.spyOn(storage, 'deleteVolume').mockImplementation(deleteVolume)
  }

  it('with changes that it cannot apply, and fails over', async () => {
    const { dr } = sites
    const poolId = await addPool(dr, 'burnt')
    await replicate('queued', 'burnt')
    expect([await cycle('queued'), await cycle('queued')]).toEqual([null, null])
    lose(poolId)
    const wanted = { update: false, networkMappings: [{ from: 'lan', networkId: null }] }
    const path = '/standby-vms/queued/actions/fail-over'
    const failOver = async (choice = {}) => (await ended(dr, path, { ...wanted, ...choice })).error
    expect(await failOver()).toMatchObject(OFFLINE)
    expect(await failOver({ keepPoints: false })).toMatchObject(OFFLINE)
    await expect.poll(() => cycle('queued'), SOON).toMatchObject(OFFLINE)
    await dr.api.send('PATCH', '/standby-vms/queued', { poolId: 'local' })
    expect([await cycle('queued'), await cycle('queued'), await failOver()]).toEqual([null, null, null])
  })

  it('during its first copy, and releases its volume there so that the pool can be removed', async () => {
    const { dr } = sites
    const poolId = await addPool(dr, 'away')
    await replicate('begun', 'away')
    lose(poolId)
    expect(await cycle('begun')).toMatchObject(OFFLINE)
    await dr.api.send('PATCH', '/standby-vms/begun', { poolId: 'local' })
    expect(await cycle('begun')).toBeNull()
    expect(await volumesIn(dr, poolId)).toMatchObject([{ state: { attachedTo: null } }])
  })
})

describe('a reversed replication', () => {
  const failedOver = async (name: string) => {
    await sites.protect(name, name)
    await done(sites.dr, action(name, 'fail-over'), { type: 'planned' })
    await expect.poll(() => sites.statesOf(name), SOON).toEqual(['off superseded', 'running'])
  }

  it('leaves a disk that only the superseded VM has as a detached volume', async () => {
    const { hq, dr } = sites
    await failedOver('extra')
    await done(hq, '/vms/extra/disks', { sizeGiB: 2 })
    const [reused, only] = (await hq.api.get('/vms/extra')).config.disks
    const keepSnapshots = vi.spyOn(vmsOf(hq).tools.storage.tracking, 'keep')
    await done(dr, action('extra', 'reverse'), {})
    expect(keepSnapshots).toHaveBeenCalledWith(only.volumeId, [])
    await done(hq, '/standby-vms/extra/actions/refresh')
    expect((await hq.api.get('/standby-vms/extra')).state.disks).toMatchObject([{ volumeId: reused.volumeId }])
    expect((await hq.api.get(`/volumes/${only.volumeId}`)).state).toMatchObject({ attachedTo: null, problem: null })
  })

  it('follows the choice of another pool', async () => {
    const { hq, dr } = sites
    const poolId = await addPool(hq, 'larger')
    await hq.api.send('PATCH', '/standby-vms/extra', { poolId })
    expect(await cycle('extra', dr)).toBeNull()
    await expect.poll(() => volumesIn(hq, poolId), SOON).toHaveLength(1)
  })

  it('can be repeated after a lost response, and fails back onto the former disks', async () => {
    const { hq, dr } = sites
    await failedOver('unsure')
    const { id, config } = await hq.api.get('/vms/unsure')
    const { service } = dr.deps.features.sites
    const { call } = service
    const lossy = vi.spyOn(service, 'call').mockImplementation(async (siteId, operation, ...rest) => {
      const response = await call(siteId, operation, ...rest)
      if (operation.name === ATTACH.name) throw new ApiError('unavailable', 'The connection was closed.')
      return response
    })
    expect((await ended(dr, action('unsure', 'reverse'), {})).error?.message).toContain('was closed')
    lossy.mockRestore()
    await done(dr, action('unsure', 'reverse'), {})
    await done(hq, action('unsure', 'fail-over'), { type: 'planned' })
    expect(await hq.api.get('/vms/unsure')).toMatchObject({ id, config: { disks: config.disks, nics: config.nics } })
  })
})

it('gives an adapter another id if a VM of the target has it, and keeps its MAC address', async () => {
  const { hq, dr } = sites
  await sites.protect('twin', 'twin')
  const [{ id, mac }] = (await hq.api.get('/vms/twin')).config.nics
  const own = await dr.api.createVm({ name: 'own', memoryMiB: 256, nics: [{ networkId: 'dr-lan' }] })
  await vmsOf(dr).records.update(own.id, ({ config }) => ({
    config: { ...config, nics: config.nics.map(nic => ({ ...nic, id })) },
  }))
  await done(dr, action('twin', 'fail-over'), { type: 'planned' })
  expect((await dr.api.get('/vms/twin')).config.nics).toMatchObject([{ id: expect.not.stringContaining(id), mac }])
})

it('deletes the saved memory of the snapshots that a failover within a site discards', async () => {
  const { hq } = sites
  const { stateBytes } = vmsOf(hq).tools.storage.layers
  await addPool(hq, 'second')
  await sites.createVm('saved')
  await done(hq, '/vms/saved/snapshots', { name: 'before', memory: true })
  const [{ id }] = (await hq.api.get('/vms/saved/snapshots')).items
  expect(await stateBytes(id)).toBeGreaterThan(0)
  await post(hq, '/replications', { name: 'saved', vmId: 'saved', targetHost: 'hq', enabled: false })
  await done(hq, '/vms/saved/actions/stop')
  await cycle('saved')
  await done(hq, '/standby-vms/saved/actions/fail-over?acceptLoss=data', { update: false })
  await expect.poll(() => stateBytes(id), SOON).toBe(0)
})
