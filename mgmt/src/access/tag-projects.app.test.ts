import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { DEFAULT_PROJECT_ID } from '../core/api/project-id.ts'
import { SUPPORTED_LEVEL } from '../core/level/level.rules.ts'
import { type ApiClient, apiClient, setLevel } from '../testing/api-client.ts'
import { type TestApp, testApp } from '../testing/app.ts'
import { created, tokenWith } from '../testing/tenants.ts'

const SCHEDULE = { action: 'stop', tags: ['test'], schedule: { every: 'day', time: '02:00', timeZone: 'UTC' } }
const IN_SHOP = { tags: ['test'], tagProjects: { projectIds: ['shop'] } }

let t: TestApp
let admin: ApiClient
let member: ApiClient
beforeAll(async () => {
  t = await testApp({ host: 'alpha', instant: true })
  admin = apiClient(t, await t.logIn())
  await created(admin, '/projects', { name: 'shop' })
  member = apiClient(t, await tokenWith(admin, 'ana', { roleId: 'administrator', projectId: 'shop' }))
  await admin.createVm({ name: 'own', memoryMiB: 256, tags: ['test'], start: true })
  await member.createVm({ name: 'customer', memoryMiB: 256, tags: ['Test'], start: true })
})
afterEach(() => {
  vi.useRealTimers()
  setLevel(t, SUPPORTED_LEVEL)
})
afterAll(() => t.close())

const runsOf = async (api: ApiClient, vm: string) => (await api.get(`/vms/${vm}/scheduled-runs`)).items
const powers = () => t.deps.features.vms.service.records().map(vm => [vm.name, t.deps.features.vms.service.powerOf(vm)])

test('a schedule by tag stops no VM of another project', async () => {
  const { config } = await created(admin, '/schedules', { name: 'night', ...SCHEDULE })
  const { tick } = t.deps.features.vms.service.schedules
  await tick()
  const [{ at }] = await runsOf(admin, 'own')
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse(at) + 1_000 })
  await tick()
  for (const { id } of t.deps.core.tasks.list({ limit: 10 }).items) await t.deps.core.tasks.wait(id)
  expect(Object.fromEntries(powers())).toEqual({ own: 'off', customer: 'running' })
  expect(config.tagProjects).toEqual({ scope: 'only', projectIds: [DEFAULT_PROJECT_ID] })
})

test('a member sees the next run once the schedule covers their project', async () => {
  expect(await runsOf(member, 'customer')).toEqual([])
  for (const tagProjects of [{ projectIds: ['shop'] }, { scope: 'all-except', projectIds: ['default'] }]) {
    expect((await admin.send('PATCH', '/schedules/night', { tagProjects })).statusCode).toBe(200)
    expect(await runsOf(member, 'customer')).toEqual([{ action: 'stop', at: expect.any(String) }])
    expect(await runsOf(admin, 'own')).toEqual([])
  }
  expect((await admin.get('/vms/customer/clone-preview?tag=test')).joins).toHaveLength(1)
  expect((await member.send('GET', '/vms/own/scheduled-runs')).statusCode).toBe(404)
})

test('a VM that a schedule names is selected in any project', async () => {
  await created(admin, '/schedules', { name: 'named', ...SCHEDULE, tags: [], vmIds: ['customer'] })
  expect(await runsOf(member, 'customer')).toHaveLength(2)
})

test.each([[[]], [['01900000-0000-7000-8000-000000000000']]])('the projects %j are refused', async projectIds => {
  const response = await admin.send('POST', '/schedules', { name: 'bad', ...SCHEDULE, tagProjects: { projectIds } })
  expect(response.statusCode).toBe(400)
})

test('a backup job covers all projects until it is limited', async () => {
  const location = { type: 'pool', poolId: 'local' }
  await admin.completed(
    admin.send('POST', '/backup-targets', { name: 'here', location, passphrase: 'a long passphrase of the test' }),
  )
  const job = { name: 'job', backupTargetId: 'here', tags: ['test'], schedule: SCHEDULE.schedule }
  expect((await created(admin, '/backup-jobs', job)).state.vms).toBe(2)
  expect((await admin.send('PATCH', '/backup-jobs/job', IN_SHOP)).json().state.vms).toBe(1)
})

test('before the update is confirmed, nothing can be limited, because earlier versions would ignore it', async () => {
  setLevel(t, 4)
  const rule = { target: 'vms', metric: 'cpuPercent', threshold: 50 }
  const requests = {
    '/schedules': SCHEDULE,
    '/backup-jobs': { backupTargetId: 'here', schedule: SCHEDULE.schedule },
    '/alert-rules': rule,
    '/silences': { endsAt: '2100-01-01T00:00:00Z' },
    '/notification-channels': {
      type: 'webhook',
      url: 'https://127.0.0.1:9/hook',
      secret: 'sixteen characters',
      enabled: false,
    },
  }
  for (const [path, body] of Object.entries(requests)) {
    const { message } = (await admin.send('POST', path, { name: 'early', ...body, ...IN_SHOP })).json()
    expect(message, path).toContain('requires feature level 5')
  }
  expect((await created(admin, '/schedules', { name: 'early', ...SCHEDULE })).config.tagProjects).toBeUndefined()
})
