import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { type ApiClient, apiClient } from '../../testing/api-client.ts'
import { type TestApp, testApp } from '../../testing/app.ts'
import type { HostMemory } from './memory.schema.ts'

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 })

/** The host has 128 GiB, so two of these fit. */
const LARGE = { memoryMiB: 50 * 1024, maxMemoryMiB: 100 * 1024 }
const REFUSED = { code: 'illegal_state', details: { exceedsMemoryLimit: true } }

let host: TestApp
let api: ApiClient

beforeAll(async () => {
  host = await testApp({ host: 'alpha' })
  await host.logIn()
  api = apiClient(host, await host.token('administrator'))
  for (const name of ['a', 'b', 'c']) await api.createVm({ name, hostId: 'alpha', disks: [{ sizeGiB: 1 }], ...LARGE })
  const { driver } = host.deps.features.vms.service.backups.context
  vi.spyOn(driver, 'hostMemory').mockResolvedValue({ totalMiB: 128 * 1024, availableMiB: 100 * 1024 })
})
afterAll(() => host.close())

const ledger = async (): Promise<HostMemory> => (await api.get('/hosts/alpha')).state.memory
const act = (name: string, action: string) => api.send('POST', `/vms/${name}/actions/${action}`)
const setLimit = async (limitPercent: number | null) =>
  expect((await api.send('PUT', '/settings/memory', { limitPercent })).json()).toMatchObject({ limitPercent })

it('a start above the budget is refused by default', async () => {
  for (const name of ['a', 'b']) await api.completed(act(name, 'start'))
  expect((await act('c', 'start')).json()).toMatchObject(REFUSED)
  expect((await api.get('/settings/memory')).limitPercent).toBe(100)
})

it('without a limit, a start above the budget succeeds, with a warning before and an alert after it', async () => {
  await setLimit(null)
  expect((await act('c', 'start?dryRun=true')).json().memoryWarning).toMatch(/^alpha would exceed its memory budget/)
  await api.completed(act('c', 'start'))
  expect(await ledger()).toMatchObject({ promisedMiB: 3 * (LARGE.memoryMiB + 282), limitPercent: null })
  const titles = async () => (await api.get('/alerts?present=true')).items.map(({ title }: { title: string }) => title)
  await expect.poll(titles, { timeout: 120_000 }).toContain('alpha exceeds its memory budget')
})

it('a new limit stops no VM, and keeps none from rebooting or reverting', async () => {
  for (const limitPercent of [99, 401, 150.5])
    expect((await api.send('PUT', '/settings/memory', { limitPercent })).statusCode).toBe(400)
  await setLimit(100)
  await api.completed(api.send('POST', '/vms/a/snapshots', { name: 'before', memory: true }))
  const snapshotId = await api.idOf('/vms/a/snapshots', 'before')
  await api.completed(api.send('POST', `/vms/a/snapshots/${snapshotId}/actions/revert`, { discardCurrentState: true }))
  await api.completed(api.send('POST', '/vms/b/actions/boot-once', { from: 'menu' }))
  expect((await api.get('/vms?power=running')).items.map(({ name }: Vm) => name)).toEqual(['a', 'b', 'c'])
})

it('starts at the same time count each other', async () => {
  for (const name of ['a', 'b', 'c']) await api.completed(act(name, 'stop'))
  const responses = await Promise.all(['a', 'b', 'c'].map(name => act(name, 'start')))
  expect(responses.map(({ statusCode }) => statusCode).sort()).toEqual([202, 202, 409])
  for (const response of responses.filter(each => each.statusCode === 202))
    await api.completed(Promise.resolve(response))
})

it('every way to take memory is refused, and only an administrator overrides that', async () => {
  const [[off], [on]] = [(await api.get('/vms?power=off')).items, (await api.get('/vms?power=running')).items]
  const grow = (query = '') => api.send('PATCH', `/vms/${on.id}${query}`, { memoryMiB: 90 * 1024 })
  for (const request of [
    act(off.id, 'start?dryRun=true'),
    api.send('POST', `/vms/${off.id}/actions/boot-once`, { from: 'menu' }),
    api.send('POST', '/vms?dryRun=true', { name: 'new', hostId: 'alpha', ...LARGE, start: true }),
    grow('?dryRun=true'),
    grow(),
  ])
    expect((await request).json()).toMatchObject(REFUSED)
  const { taskId } = (await api.send('POST', '/vms', { name: 'new', hostId: 'alpha', ...LARGE, start: true })).json()
  expect((await api.get(`/tasks/${taskId}?wait=60`)).error.message).toMatch(/could not be started: alpha would exceed/)

  const operator = apiClient(host, await host.token('operator'))
  expect((await operator.send('POST', `/vms/${off.id}/actions/start?overrideMemoryLimit=true`)).statusCode).toBe(403)
  await api.completed(act(off.id, 'start?overrideMemoryLimit=true'))
  expect((await grow('?overrideMemoryLimit=true')).statusCode).toBe(200)
  expect((await api.send('PATCH', `/vms/${on.id}`, { memoryMiB: LARGE.memoryMiB })).statusCode).toBe(200)
})

it('a higher limit overcommits, except for minimums, and until the memory is used up', async () => {
  await setLimit(200)
  const before = await ledger()
  await api.send('PATCH', '/vms/a', { minMemoryMiB: 1024 })
  expect(await ledger()).toMatchObject({ fixedMiB: 1024, budgetMiB: before.budgetMiB - 1024 })
  expect((await api.send('PATCH', '/vms/a', { minMemoryMiB: null })).json().config).not.toHaveProperty('minMemoryMiB')
  expect((await act('new', 'start?dryRun=true')).json()).toEqual({ hostId: host.deps.core.hostId })
  const { driver } = host.deps.features.vms.service.backups.context
  vi.mocked(driver.hostMemory).mockResolvedValue({ totalMiB: 128 * 1024, availableMiB: 1024 })
  expect((await act('new', 'start')).json().message).toMatch(/only 1 GiB of memory available/)
})
