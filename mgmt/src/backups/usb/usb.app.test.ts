import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { type TestApp, testApp } from '../../testing/app.ts'

const [A, B] = ['usb-Simulated_Portable_A', 'usb-Simulated_Portable_B']
const TARGET = '/backup-targets/rotating'
const passphrase = 'a passphrase for the tests'
let t: TestApp
let monday: { id: string; name: string }

const send = async (method: 'GET' | 'POST' | 'DELETE', path: string, body?: object) => {
  const response = await t.send(method, `/api/v1${path}`, await t.token('administrator'), body)
  return response.body && response.json()
}
const run = async (path: string, body?: object) => {
  const { taskId, resourceId, message } = await send('POST', path, body)
  return { id: resourceId, problem: message ?? (await t.deps.core.tasks.wait(taskId)).error?.message }
}
const done = async (path: string, body?: object): Promise<string> => {
  const { id, problem } = await run(path, body)
  expect(problem).toBeUndefined()
  return id
}
const formatOf = (disk: string) => `/hosts/alpha/usb-drives/${disk}/actions/format`
const backUp = () => run('/vms/web/actions/back-up', { backupTargetId: 'rotating' })
const hasBackups = (total: number) =>
  vi.waitFor(async () => expect(await send('GET', '/backups?backupTargetId=rotating')).toMatchObject({ total }), 20_000)
const problems = async () => (await t.deps.features.backups.service.problems()).map(({ title }) => title)

beforeAll(async () => {
  t = await testApp({ host: 'alpha' })
  await t.logIn()
  await done('/vms', { name: 'web', memoryMiB: 256, disks: [{ sizeGiB: 1 }] })
}, 60_000)
afterAll(() => t.close())

it('formats a drive only when that is confirmed, and never that of a target', async () => {
  expect((await run(formatOf(A), { confirm: 'yes' })).problem).toContain('will be lost')
  expect((await run(formatOf('sda'), { confirm: 'sda' })).problem).toContain('There is no USB drive')
  monday = { id: await done(formatOf(A), { confirm: A }), name: 'Monday' }
  const location = { type: 'usb', hostId: 'alpha', drives: [monday] }
  await done('/backup-targets', { name: 'rotating', passphrase, location })
  expect((await run(formatOf(A), { confirm: A })).problem).toContain('belongs to the backup target "rotating"')
  expect((await run('/backup-targets', { name: 'other', passphrase, location })).problem).toContain('already has')
})

it('each drive has its own backups and verification, and none raises an alert', async () => {
  await done(`${TARGET}/drives`, { id: await done(formatOf(B), { confirm: B }), name: 'Tuesday' })
  await backUp()
  await hasBackups(1)
  await done(`${TARGET}/actions/verify`)
  const { verifiedAt } = (await send('GET', TARGET)).state
  expect((await send('DELETE', `${TARGET}/drives/${monday.id}`)).message).toContain('Eject it first')

  await done(`${TARGET}/actions/eject`)
  await hasBackups(0)
  expect((await send('GET', TARGET)).state).toMatchObject({ verifiedAt: null, drives: [{}, { isInUse: true }] })
  await done(`${TARGET}/actions/eject`)
  expect(await problems()).toEqual(['Backup target rotating has no drive'])
  expect((await backUp()).problem).toContain('Plug in "Monday" or "Tuesday"')

  // Simulated drives return after ten minutes.
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 660_000, shouldAdvanceTime: true })
  onTestFinished(() => void vi.useRealTimers())
  await t.deps.features.backups.service.tick()
  expect(await problems()).toEqual([])
  await hasBackups(1)
  expect(verifiedAt).not.toBeNull()
  expect((await send('GET', TARGET)).state.verifiedAt >= verifiedAt).toBe(true)
})
