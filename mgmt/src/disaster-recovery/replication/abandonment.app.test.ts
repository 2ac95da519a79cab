import { expect, it, vi } from 'vitest'
import { done, post, recoverySites, SOON } from '../../testing/recovery.ts'
import { untilStatus } from '../../testing/sites.ts'
import type { StandbyVm } from '../standby/standby.schema.ts'
import { FIND_STANDBY } from './protocol.rules.ts'

const DAY_MS = 86_400_000
const sites = recoverySites()

const standby = (name: string): Promise<StandbyVm> => sites.dr.api.get(`/standby-vms/${name}`)
const exists = async (name: string) => (await sites.dr.api.send('GET', `/standby-vms/${name}`)).statusCode === 200
const replicate = (name: string, more = {}) =>
  post(sites.hq, '/replications', { name, vmId: name, siteId: sites.siteId, intervalSeconds: 3600, ...more })
const replicated = async (name: string, more = {}) => {
  await sites.createVm(name)
  await replicate(name, more)
  await done(sites.hq, `/replications/${name}/actions/run`)
}
const abandon = (name: string) => sites.hq.api.send('DELETE', `/replications/${name}`)

async function alertsOf(name: string, afterMs = 0): Promise<string[]> {
  using _clock = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + afterMs)
  const problems = await sites.dr.deps.features.standbys.service.problems()
  return problems.filter(({ resource }) => resource?.name === name).map(each => `${each.severity}: ${each.message}`)
}

async function expireAfter(days: number): Promise<void> {
  const { core, features } = sites.dr.deps
  using _clock = vi.spyOn(core.clock, 'trusted').mockImplementation(now => now + days * DAY_MS)
  await features.replication.background['abandoned replicas'].tick()
}

it('keeps the standby of a deleted replication for the days that the target sets, with an alert', async () => {
  await replicated('web')
  const { disks } = (await standby('web')).state
  await abandon('web')
  expect((await standby('web')).state).toMatchObject({ status: 'abandoned', disks, expiresAt: expect.any(String) })
  expect(await alertsOf('web')).toEqual([expect.stringMatching(/^warning: .* will be deleted on/)])
  expect(await alertsOf('web', DAY_MS)).toEqual([expect.stringMatching(/^critical/)])
  await expireAfter(29)
  await sites.dr.api.send('PATCH', '/standby-vms/web', { keepAbandonedDays: null })
  await expireAfter(4000)
  await sites.dr.api.send('PATCH', '/standby-vms/web', { keepAbandonedDays: 2 })
  await expireAfter(1)
  expect(await exists('web')).toBe(true)
  await expireAfter(3)
  expect([await exists('web'), (await sites.dr.api.get('/volumes')).total]).toEqual([false, 0])
})

it('keeps a first copy that the source has seen committed, and that the target has not recorded yet', async () => {
  await sites.createVm('fresh')
  const states = sites.dr.deps.features.standbyStates.service
  const { change, get } = states
  const asked = Promise.withResolvers<void>()
  using _late = vi.spyOn(states, 'change').mockImplementation(async (of, next) => {
    if (next?.held) await asked.promise
    return await change(of, next)
  })
  await replicate('fresh')
  await expect.poll(() => sites.hq.api.get('/replications/fresh'), SOON).toMatchObject({ state: { status: 'ready' } })
  using _read = vi.spyOn(states, 'get').mockImplementation(of => get(of).finally(asked.resolve))
  await abandon('fresh')
  expect(await standby('fresh')).toMatchObject({ state: { status: 'abandoned', disks: [expect.anything()] } })
})

it('deletes none that is paused, in a plan or being tested, and says so', async () => {
  const { dr } = sites
  const names = ['planned', 'paused', 'tested']
  await sites.protect('plan', 'planned')
  for (const name of names.slice(1)) await replicated(name)
  await dr.api.send('PATCH', '/standby-vms/paused', { enabled: false })
  await post(dr, '/standby-vms/tested/actions/test', {})
  for (const name of names) await abandon(name)
  await expireAfter(31)
  for (const name of names)
    expect((await alertsOf(name, 31 * DAY_MS))[0], name).toContain('due for deletion, but stays')
  await done(dr, '/standby-vms/tested/actions/end-test')
  await expireAfter(31)
  expect(await Promise.all(names.map(exists))).toEqual([true, true, false])
})

it('lets a new replication adopt the standby with its disks and its plan, unless that is paused', async () => {
  const before = await standby('planned')
  expect(await replicate('planned')).toMatchObject({ state: { standby: { id: before.id, name: 'planned' } } })
  await done(sites.hq, '/replications/planned/actions/run')
  expect((await standby('planned')).state).toMatchObject({ status: 'ready', disks: before.state.disks, problem: null })
  expect((await sites.hq.api.get('/replications/planned')).state.lastComparison).toMatchObject({ sentBytes: 0 })
  await done(sites.dr, '/recovery-plans/plan/actions/fail-over', { type: 'planned' })
  expect((await replicate('paused')).state.standby.name).toMatch(/^paused-/)
})

it('adopts a standby whose site has not heard of the deletion', async () => {
  await replicated('unheard')
  sites.hq.cut()
  await untilStatus('unreachable', sites.siteId, sites.hq, sites.dr)
  await abandon('unheard')
  await sites.reconnect()
  expect((await replicate('unheard')).id).toBe((await standby('unheard')).id)
})

it('does not take the id of another replication, whatever the target responds', async () => {
  const { id, state } = await sites.hq.api.get('/replications/unheard')
  sites.dr.deps.features.sites.service.handle(FIND_STANDBY, () => ({ id }))
  await sites.createVm('other')
  expect((await replicate('other')).id).not.toBe(id)
  expect((await sites.hq.api.get('/replications/unheard')).state.standby).toEqual(state.standby)
  sites.dr.deps.features.sites.service.handle(FIND_STANDBY, () => ({ id: null }))
})

it.each([
  ['pauses', { enabled: false }, 'source-paused', null],
  ['relaxes', { maxLagSeconds: 31_536_000 }, 'ready', 31_536_000],
])('keeps the alert for an old replica when the source %s its replication', async (name, change, status, limit) => {
  await replicated(name, { maxLagSeconds: 7200 })
  await sites.hq.api.send('PATCH', `/replications/${name}`, change)
  await expect
    .poll(() => standby(name), SOON)
    .toMatchObject({ config: { replication: { maxLagSeconds: limit } }, state: { status } })
  expect(await alertsOf(name)).toEqual([])
  expect(await alertsOf(name, 7300_000)).toEqual([expect.stringContaining('critical: It is more than 2 hours behind')])
  await sites.dr.api.send('PATCH', `/standby-vms/${name}`, { maxLagSeconds: 86_400 })
  expect(await alertsOf(name, 7300_000)).toEqual([])
})

it('keeps the copy of a disk that the source has removed, with an alert', async () => {
  const { hq, dr } = sites
  await sites.createVm('trimmed')
  await done(hq, '/vms/trimmed/actions/stop')
  await done(hq, '/vms/trimmed/disks', { name: 'data', sizeGiB: 1 })
  await replicate('trimmed')
  await done(hq, '/replications/trimmed/actions/run')
  const [, removed] = (await standby('trimmed')).state.disks
  expect(await alertsOf('trimmed')).not.toContainEqual(expect.stringContaining('copy of the disk'))
  await hq.api.completed(hq.api.send('DELETE', '/vms/trimmed/disks/data'))
  // This also applies the logs, and deletes what is no longer needed.
  await done(dr, '/standby-vms/trimmed/actions/refresh')
  expect((await standby('trimmed')).state.disks).toHaveLength(1)
  expect((await dr.api.send('GET', `/volumes/${removed?.volumeId}`)).statusCode).toBe(200)
  expect(await alertsOf('trimmed')).toContainEqual(expect.stringContaining('copy of the disk'))
})
