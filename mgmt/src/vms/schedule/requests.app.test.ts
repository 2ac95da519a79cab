import { afterAll, beforeAll, expect, it } from 'vitest'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { vmScheduleKind } from '../../model/schedules/vm-schedule.kind.ts'
import { type ApiClient, apiClient } from '../../testing/api-client.ts'
import { type TestApp, testApp } from '../../testing/app.ts'

let t: TestApp
let api: ApiClient
const DAILY = { every: 'day' }
const TARGET = { location: { type: 'nfs', server: 'nas:/backups' }, passphrase: 'a passphrase for the tests' }
const START = { action: 'start', tags: ['lab'], schedule: DAILY }
const JOB = { backupTargetId: 'nas', allVms: true, enabled: false, schedule: DAILY }

/** The field for which a request is refused. */
const refused = async (method: 'POST' | 'PUT' | 'PATCH', path: string, body: object) => {
  const response = await api.send(method, path, body)
  return response.statusCode < 300 ? undefined : (response.json().details?.issues?.[0]?.path ?? response.body)
}

beforeAll(async () => {
  t = await testApp({ host: 'alpha' })
  api = apiClient(t, await t.logIn())
  await api.createVm({ name: 'web', memoryMiB: 256, disks: [{ sizeGiB: 1 }] })
  await api.completed(api.send('POST', '/backup-targets', { name: 'nas', ...TARGET }))
  expect(await refused('POST', '/schedules', { name: 'morning', ...START })).toBeUndefined()
  expect(await refused('POST', '/backup-jobs', { name: 'nightly', ...JOB })).toBeUndefined()
})
afterAll(() => t.close())

it.each([
  [{ weekdays: ['saturday'] }, 'schedule.weekdays'],
  [{ every: 'once', date: '2099-01-01', weekdays: ['monday'] }, 'schedule.weekdays'],
  [{ every: 'week', date: '2099-01-01' }, 'schedule.date'],
  [{ timeZone: 'BST' }, 'schedule.timeZone'],
  [{ timeZone: 'est' }, 'schedule.timeZone'],
])('schedules and backup jobs refuse %j', async (fields, field) => {
  const schedule = { ...DAILY, ...fields }
  expect(await refused('POST', '/schedules', { name: 'new', ...START, schedule })).toBe(field)
  expect(await refused('PATCH', '/schedules/morning', { schedule })).toBe(field)
  expect(await refused('POST', '/backup-jobs', { name: 'new', ...JOB, schedule })).toBe(field)
  expect(await refused('PATCH', '/backup-jobs/nightly', { schedule })).toBe(field)
})

it.each(['UTC', 'GMT', 'CET', 'Europe/London', 'Japan', 'EST5EDT'])('the time zone %s is accepted', async timeZone => {
  expect(await refused('PATCH', '/schedules/morning', { schedule: { ...DAILY, timeZone } })).toBeUndefined()
})

it('only a schedule of snapshots keeps and quiesces them', async () => {
  expect(await refused('POST', '/schedules', { name: 'new', ...START, keep: 3 })).toBe('keep')
  expect(await refused('PATCH', '/schedules/morning', { quiesce: true })).toBe('quiesce')
  expect(await refused('PATCH', '/schedules/morning', { action: 'snapshot', keep: 3 })).toBeUndefined()
})

it('the snapshot schedule of a VM and the maintenance of a target are checked too', async () => {
  const path = '/vms/web/snapshot-schedule'
  expect(await refused('PUT', path, { ...DAILY, keep: 2, weekday: 'friday' })).toBe('weekday')
  expect(await refused('PUT', path, { ...DAILY, keep: 2, timeZone: 'IST' })).toBe('timeZone')
  expect(await refused('PUT', path, { every: 'week', keep: 2, weekday: 'friday' })).toBeUndefined()
  expect(await refused('PUT', path, { ...DAILY, keep: 2, weekday: 'friday' })).toBeUndefined()
  const maintenance = { timeZone: 'IST' }
  expect(await refused('PATCH', '/backup-targets/nas', { maintenance })).toBe('maintenance.timeZone')
  expect(await refused('POST', '/backup-targets', { name: 'new', ...TARGET, maintenance })).toBe('maintenance.timeZone')
})

it('a schedule that was stored with such values opens, and can be sent back', async () => {
  const [morning] = await readKind(t.deps.core.store, vmScheduleKind).list()
  if (morning === undefined) throw new Error('there is no schedule')
  const schedule = { ...morning.config.schedule, weekdays: ['friday' as const], date: '2020-01-01', timeZone: 'BST' }
  const config = { ...morning.config, action: 'stop' as const, keep: 2, quiesce: true, schedule }
  await openKind(t.deps.core, vmScheduleKind).create({ name: 'old', config })
  const shown = (await api.get('/schedules/old')).config
  expect(shown).toMatchObject({ schedule, keep: 2, quiesce: true })
  expect((await api.send('PATCH', '/schedules/old', shown)).json().config).toEqual(shown)
})
