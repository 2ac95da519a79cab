import { describe, expect, it, vi } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { done, ended, post, recoverySites, refusal, SOON } from '../../testing/recovery.ts'
import { takeoverStore } from '../recovery-plans/takeover.store.ts'
import type { RecoveryPointList } from '../standby/points.schema.ts'
import type { StandbyVm } from '../standby/standby.schema.ts'

const HOUR_MS = 3_600_000
const sites = recoverySites()
const networkMappings = [{ from: 'lan', networkId: 'dr-lan' }]

const action = (name: string, verb: string) => `/standby-vms/${name}/actions/${verb}`
const standbyOf = (name: string): Promise<StandbyVm> => sites.dr.api.get(`/standby-vms/${name}`)
const pointsOf = (name: string): Promise<RecoveryPointList> => sites.dr.api.get(`/standby-vms/${name}/recovery-points`)
const timesOf = async (name: string) => (await pointsOf(name)).items.map(({ at }) => at)
const cycle = async (name: string) => (await ended(sites.hq, `/replications/${name}/actions/run`)).error
const layers = () => sites.dr.deps.features.vms.service.backups.context.tools.storage.layers
const volumesOf = async (name: string): Promise<{ id: string; config: { poolId: string } }[]> =>
  (await sites.dr.api.get('/volumes')).items.filter((volume: { name: string }) => volume.name.startsWith(name))
const untilIdle = (name: string) => expect.poll(() => standbyOf(name), SOON).toMatchObject({ state: { taskId: null } })

const problemsOf = async (name: string) =>
  (await sites.dr.deps.features.standbys.service.problems()).flatMap(each =>
    each.resource?.name === name ? each.title : [],
  )

async function grantAllPools() {
  const poolIds = (await sites.dr.api.get('/pools')).items.map(({ id }: { id: string }) => id)
  const accepts = { role: 'administrator', replicas: { poolIds, maxBytes: null } }
  await sites.dr.api.send('PATCH', `/sites/${sites.siteId}`, { accepts })
}

/** Three points. The first has one CPU and two disks; the second has two CPUs; the third has lost a disk. */
async function withHistory(name: string, targetPool = 'local') {
  const { hq, siteId } = sites
  const disks = [{ sizeGiB: 1 }, { name: `${name}-data`, sizeGiB: 1 }]
  await hq.api.createVm({ name, cpus: 1, memoryMiB: 256, disks, nics: [{ networkId: 'lan' }] })
  await post(hq, '/replications', { name, vmId: name, siteId, targetPool, enabled: false })
  expect(await cycle(name)).toBeNull()
  await hq.api.send('PATCH', `/vms/${name}`, { cpus: 2 })
  expect(await cycle(name)).toBeNull()
  await hq.api.completed(hq.api.send('DELETE', `/vms/${name}/disks/${name}-data`))
  await done(sites.dr, action(name, 'refresh'))
  const [first = '', second = '', third = '', ...others] = await timesOf(name)
  expect([third !== '', others]).toEqual([true, []])
  return { first, second, third }
}

async function expectVm(name: string, cpus: number, disks: number) {
  const { config } = await sites.dr.api.get(`/vms/${name}`)
  expect([config.cpus, config.disks.length]).toEqual([cpus, disks])
}

describe('an earlier recovery point', () => {
  let times: Awaited<ReturnType<typeof withHistory>>

  it('is tested with its settings and its removed disk', async () => {
    const { dr } = sites
    times = await withHistory('web')
    expect(await pointsOf('web')).toMatchObject({ hours: 24, maxBytes: 4 * 2 ** 30 })
    const { resourceId } = await post(dr, action('web', 'test'), { at: times.first })
    await expect.poll(() => dr.api.get(`/vms/${resourceId}`), SOON).toMatchObject({ state: { power: 'running' } })
    await expectVm(resourceId, 1, 2)
    await done(dr, action('web', 'end-test'))
    expect((await standbyOf('web')).state.lastTest?.pointAt).toBe(times.first)
    expect(await timesOf('web')).toEqual(Object.values(times))
  })

  it('is refused when there is none that early, or together with an update', async () => {
    const { dr } = sites
    const at = '2001-01-01T12:00:00+02:00'
    expect(await refusal(dr, action('web', 'test'), { at })).toContain(`Its oldest is from ${times.first}.`)
    const failOver = (body: object) => refusal(dr, action('web', 'fail-over'), { networkMappings, ...body })
    expect(await failOver({ at })).toContain('no recovery point that early')
    expect(await failOver({ at: times.first, update: true })).toContain('either a recovery point or')
    using _slow = vi.spyOn(layers(), 'canCopyInstantly').mockResolvedValue(false)
    vi.spyOn(layers(), 'space').mockResolvedValue({ sizeBytes: 0, availableBytes: 0, spareBytes: -1 })
    expect(await failOver({ at: times.first })).toContain('takes a copy of the disks')
  })

  it('leaves no copies, and no paused standby, when its failover fails', async () => {
    const { clone } = layers()
    vi.spyOn(layers(), 'clone')
      .mockImplementationOnce(clone)
      .mockRejectedValueOnce(new ApiError('unavailable', 'The pool is offline.'))
    const { error } = await ended(sites.dr, action('web', 'fail-over'), { at: times.first, networkMappings })
    expect(error?.message).toContain('The pool is offline.')
    await expect.poll(() => volumesOf('web'), SOON).toHaveLength(2)
    expect(await timesOf('web')).toEqual(Object.values(times))
    expect((await standbyOf('web')).config.enabled).toBe(true)
  })

  it('fails over on copies, so that another one can be tried', async () => {
    const { dr } = sites
    await done(dr, action('web', 'fail-over'), { at: times.second, networkMappings, start: false })
    await expectVm('web', 2, 2)
    expect((await standbyOf('web')).state.status).toBe('paused')
    expect(await timesOf('web')).toEqual(Object.values(times))
    await dr.api.completed(dr.api.send('DELETE', '/vms/web'))

    await done(dr, action('web', 'fail-over'), { at: times.first, networkMappings })
    await expectVm('web', 1, 2)
    await dr.api.send('DELETE', '/standby-vms/web')
    const { config, state } = await dr.api.get('/vms/web')
    expect(state.power).toBe('running')
    expect((await volumesOf('web')).map(({ id }) => id).sort()).toEqual(
      config.disks.map(({ volumeId }: { volumeId: string }) => volumeId).sort(),
    )
  })

  it("fails over on the standby's own volumes when the others are not kept", async () => {
    const { first } = await withHistory('mail')
    const volumes = await volumesOf('mail')
    await done(sites.dr, action('mail', 'fail-over'), { at: first, keepPoints: false, networkMappings, start: false })
    await expectVm('mail', 1, 2)
    expect((await volumesOf('mail')).map(({ id }) => id)).toEqual(volumes.map(({ id }) => id))
    expect((await sites.dr.api.send('GET', '/standby-vms/mail')).statusCode).toBe(404)
  })
})

it('keeps the points for their hours after a failover to the newest state, and longer without its VM', async () => {
  const { dr } = sites
  const { first } = await withHistory('new')
  await withHistory('lone')
  for (const name of ['new', 'lone']) await done(dr, action(name, 'fail-over'), { networkMappings, start: false })
  await dr.api.completed(dr.api.send('DELETE', '/vms/lone'))
  await expectVm('new', 2, 1)
  expect((await timesOf('new'))[0]).toBe(first)
  expect((await standbyOf('new')).state).toMatchObject({ status: 'paused', expiresAt: expect.any(String) })
  const remainingAfter = async (hours: number) => {
    using _later = vi.spyOn(dr.deps.core.clock, 'trusted').mockImplementation(time => time + hours * HOUR_MS)
    await dr.deps.features.replication.background['abandoned replicas'].tick()
    const { items }: { items: StandbyVm[] } = await dr.api.get('/standby-vms')
    return items.map(({ name }) => name).filter(name => ['new', 'lone'].includes(name))
  }
  expect(await remainingAfter(23)).toHaveLength(2)
  expect(await remainingAfter(25)).toEqual(['lone'])
  expect(await volumesOf('new')).toHaveLength(1)
})

it.each([
  ['tight', 'keeps the points in a pool without room for a copy'],
  ['slow', 'says that it loses the points in a pool that cannot clone instantly'],
  ['broken', 'goes on without the points when a clone fails'],
])('a default failover of %s %s', async name => {
  const { dr } = sites
  const { first } = await withHistory(name)
  const path = `/recovery-plans/${name}`
  if (name === 'slow') vi.spyOn(layers(), 'canCopyInstantly').mockResolvedValue(false)
  const clone = vi.spyOn(layers(), 'clone')
  if (name === 'broken') clone.mockRejectedValue(new ApiError('no_space', 'The pool is full.'))
  const { space } = layers()
  vi.spyOn(layers(), 'space').mockImplementation(async id => ({ ...(await space(id)), spareBytes: -1 }))
  await post(dr, '/recovery-plans', { name, groups: [{ standbyVmIds: [name] }], networkMappings })
  await expect.poll(async () => (await dr.api.get(path)).state.vms[0].preview, SOON).toBeDefined()
  const [{ preview, problem = '' }] = (await dr.api.get(path)).state.vms
  expect(preview.losesPoints ?? false).toBe(name === 'slow')
  expect(problem).not.toContain('copy of the disks')

  await done(dr, `${path}/actions/fail-over`, { type: 'unplanned' })
  await expectVm(name, 2, 1)
  expect(clone.mock.calls.filter(([, { isInstant }]) => !isInstant)).toEqual([])
  const [{ notes = '' }] = (await dr.api.get(`${path}/runs`)).items[0].vms
  expect(notes.includes('points were not kept')).toBe(name !== 'tight')
  if (name === 'tight') expect((await timesOf(name))[0]).toBe(first)
  else await expect.poll(() => volumesOf(name), SOON).toHaveLength(1)
})

it('pauses the standby of a failover that was interrupted when its VM had the copies', async () => {
  const { dr } = sites
  const { first } = await withHistory('cut')
  vi.spyOn(dr.deps.features.standbyStates.service, 'pause').mockRejectedValueOnce(new ApiError('unavailable', 'Cut.'))
  await ended(dr, action('cut', 'fail-over'), { at: first, networkMappings, start: false })
  await expectVm('cut', 1, 2)
  await expect.poll(() => standbyOf('cut'), SOON).toMatchObject({ config: { enabled: false } })
})

it('keeps the points of a paused standby, and its place in a plan beside a second one', async () => {
  const { dr, hq, siteId } = sites
  const times = await withHistory('held')
  const { id } = (await dr.api.send('PATCH', '/standby-vms/held', { enabled: false })).json()
  await post(dr, '/recovery-plans', { name: 'held', groups: [{ standbyVmIds: [id] }], networkMappings })
  await hq.api.send('DELETE', '/replications/held')
  const second = await post(hq, '/replications', { name: 'held', vmId: 'held', siteId, enabled: false })
  expect(second.state.standby.id).not.toBe(id)
  const planOf = () => dr.api.get('/recovery-plans/held')
  using _slow = vi.spyOn(layers(), 'canCopyInstantly').mockResolvedValue(false)
  const full = vi.spyOn(layers(), 'space').mockResolvedValue({ sizeBytes: 0, availableBytes: 0, spareBytes: -1 })
  await dr.api.send('PATCH', '/standby-vms/held', { networkMappings })
  await expect.poll(async () => (await planOf()).state.vms[0].problem, SOON).toContain('takes a copy of the disks')
  full.mockRestore()

  await done(dr, action('held', 'fail-over'), { start: false })
  await expectVm('held', 2, 1)
  expect(await timesOf('held')).toEqual(Object.values(times))
  await dr.api.completed(dr.api.send('DELETE', '/vms/held'))
  await dr.api.send('PATCH', '/standby-vms/held', { maxLagHours: 48 })
  await expect.poll(() => takeoverStore(dr.deps.core).get(id), SOON).toBeUndefined()
  expect((await planOf()).state.vms).toMatchObject([{ id, status: 'ready' }])

  await done(dr, action('held', 'fail-over'), { keepPoints: false, start: false })
  expect((await dr.api.send('GET', `/standby-vms/${id}`)).statusCode).toBe(404)
})

describe('a plan', () => {
  const run = (verb: string) => `/recovery-plans/shop/actions/${verb}`
  let at = ''

  it("tests each VM's last point before a time", async () => {
    const { dr, hq } = sites
    await withHistory('db')
    at = (await withHistory('app')).first
    await hq.api.send('PATCH', '/vms/db', { cpus: 3 })
    await cycle('db')
    await post(dr, '/recovery-plans', { name: 'shop', groups: [{ standbyVmIds: ['db', 'app'] }], networkMappings })
    expect(await refusal(dr, run('fail-over'), { type: 'planned', at })).toContain('choose an unplanned one')
    await done(dr, run('test'), { at, bootSeconds: 1 })
    const tested = await Array.fromAsync(['db', 'app'], async name => (await standbyOf(name)).state.lastTest?.pointAt)
    expect(tested).toEqual([(await timesOf('db'))[2], at])
  })

  it('fails over to them, and to another time when a VM has been deleted', async () => {
    const { dr } = sites
    await done(dr, run('fail-over'), { type: 'unplanned', at })
    await expectVm('db', 2, 1)
    await expectVm('app', 1, 2)
    await done(dr, '/vms/db/actions/stop')
    await dr.api.completed(dr.api.send('DELETE', '/vms/db'))
    await done(dr, run('fail-over'), { type: 'unplanned', vms: ['db'], at: (await timesOf('db'))[0] })
    await expectVm('db', 1, 2)
  })

  it('reverses the replication and fails back, while the standby with the points is still there', async () => {
    const { dr, hq } = sites
    await done(dr, run('reverse'), { vms: ['app'], discardChanges: true })
    await done(hq, run('fail-over'), { type: 'planned', vms: ['app'] })
    await expect.poll(() => sites.statesOf('app'), SOON).toEqual(['running', 'off superseded'])
    expect((await timesOf('app'))[0]).toBe(at)
  })
})

it('keeps the points for their hours while cycles arrive, and a removed disk as long', async () => {
  const { dr } = sites
  const times = await withHistory('old')
  const cycleAfter = async (hours: number) => {
    using _later = vi.spyOn(dr.deps.core.clock, 'trusted').mockImplementation(time => time + hours * HOUR_MS)
    expect(await cycle('old')).toBeNull()
  }
  await cycleAfter(23)
  expect([(await timesOf('old'))[0], (await volumesOf('old')).length]).toEqual([times.first, 2])
  await cycleAfter(25)
  expect(await timesOf('old')).not.toContain(times.second)
  await expect.poll(() => volumesOf('old'), SOON).toHaveLength(1)
  expect((await pointsOf('old')).maxBytes).toBe(2 * 2 ** 30)
  await dr.api.send('PATCH', '/standby-vms/old', { recoveryPoints: { hours: 0 } })
  await expect.poll(() => timesOf('old'), SOON).toHaveLength(1)
})

it('lets no source date its changes back', async () => {
  const { service } = sites.hq.deps.features.sites
  const { openStream } = service
  const before = await timesOf('old')
  vi.spyOn(service, 'openStream').mockImplementation((siteId, operation, request, options) =>
    openStream(siteId, operation, { ...(request as object), ageMs: 5 * HOUR_MS }, options),
  )
  expect(await cycle('old')).toBeNull()
  expect(Date.parse((await timesOf('old')).at(-1) ?? '')).toBeGreaterThan(Date.parse(before.at(-1) ?? ''))
})

it('shows at the target that a full pool refuses cycles, and leaves that pool without the source', async () => {
  const { dr, hq } = sites
  const { first } = await withHistory('full')
  const { space } = layers()
  const full = vi.spyOn(layers(), 'space').mockImplementation(async id => ({ ...(await space(id)), spareBytes: -1 }))
  const serve = vi.spyOn(layers(), 'serve').mockRejectedValue(new ApiError('no_space', 'The pool is too full.'))
  await post(hq, '/vms/full/actions/start')
  await hq.api.send('PATCH', '/replications/full', { enabled: true, intervalSeconds: 3600 })
  await expect.poll(() => cycle('full'), SOON).toMatchObject({ code: 'no_space' })
  await expect.poll(() => problemsOf('full'), SOON).toContain('Standby VM full could not be updated')
  expect((await standbyOf('full')).state.problem).toContain('too full')
  await hq.api.send('PATCH', '/replications/full', { enabled: false })
  for (const spy of [full, serve]) spy.mockRestore()

  await done(dr, '/pools', { name: 'nas', source: { type: 'nfs', server: 'nas.example', path: '/vms' } })
  hq.cut()
  const { config, state } = (await dr.api.send('PATCH', '/standby-vms/full', { poolId: 'nas' })).json()
  await untilIdle('full')
  expect(await dr.api.get(`/volumes/${state.disks[0].volumeId}`)).toMatchObject({ config: { poolId: config.poolId } })
  expect((await timesOf('full'))[0]).toBe(first)
  await sites.reconnect()
  await grantAllPools()
  expect(await cycle('full')).toBeNull()
  expect((await standbyOf('full')).state).toMatchObject({ disks: state.disks })
  await hq.api.send('PATCH', '/replications/full', { enabled: true })
  await expect.poll(() => standbyOf('full'), SOON).toMatchObject({ state: { status: 'ready' } })
})

it('keeps the key of its logs in its encrypted pool, and deletes it with the removed disk after a failover', async () => {
  const { dr } = sites
  const source = { type: 'disk', disk: 'ata-Simulated_SSD_DATA1', encrypted: true }
  await done(dr, '/pools', { name: 'vault', source, passphrase: 'open sesame at night' })
  await grantAllPools()
  await withHistory('secret', 'vault')
  const poolId = await dr.api.idOf('/pools', 'vault')
  expect(await volumesOf('secret-log-key')).toMatchObject([{ config: { poolId } }])
  await post(sites.hq, '/replications', {
    name: 'ledger',
    vmId: (await sites.createVm('ledger')).id,
    siteId: sites.siteId,
    targetPool: 'vault',
    intervalSeconds: 3600,
  })
  expect([await cycle('ledger'), await problemsOf('ledger')]).toEqual([null, []])
  await done(dr, action('secret', 'fail-over'), { update: false, keepPoints: false, networkMappings, start: false })
  await expect.poll(() => volumesOf('secret'), SOON).toHaveLength(1)
})
