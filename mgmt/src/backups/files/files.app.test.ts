import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { type TestApp, testApp } from '../../testing/app.ts'

let t: TestApp
let backups: string[]

const send = async (method: 'GET' | 'POST' | 'DELETE', path: string, body?: object) =>
  await t.send(method, `/api/v1${path}`, await t.token('administrator'), body)
const done = async (path: string, body?: object): Promise<string> => {
  const { taskId, resourceId } = (await send('POST', path, body)).json()
  expect((await t.deps.core.tasks.wait(taskId)).error).toBeNull()
  return resourceId
}
const browse = (at: number) => `/backup-targets/nas/backups/${backups[at]}/actions/browse`
const exports = () => t.deps.features.backups.service.engine.exports()

beforeAll(async () => {
  t = await testApp({ host: 'alpha' })
  await t.logIn()
  await done('/vms', { name: 'web', memoryMiB: 256, disks: [{ sizeGiB: 1 }] })
  const location = { type: 'nfs', server: 'nas:/backups' }
  await done('/backup-targets', { name: 'nas', location, passphrase: 'a passphrase for the tests' })
  for (let count = 0; count < 4; count++) await done('/vms/web/actions/back-up', { backupTargetId: 'nas' })
  await vi.waitFor(async () => {
    backups = (await send('GET', '/backups')).json().items.map(({ id }: { id: string }) => id)
    expect(backups).toHaveLength(4)
  }, 20_000)
}, 60_000)
afterAll(() => t.close())

it('only administrators read files, and a host opens three backups', async () => {
  const ids = [await done(browse(0)), await done(browse(1)), await done(browse(2))]
  expect(await done(browse(0))).toBe(ids[0])
  expect((await send('GET', '/file-restores')).json().items).toMatchObject(ids.toSorted().map(id => ({ id })))
  expect((await send('POST', browse(3))).json().message).toContain('3 backups are open')
  const content = `/file-restores/${ids[0]}/content?fileSystem=vda1&path=/etc/hosts`
  expect((await send('GET', content)).body).toBe('127.0.0.1 localhost\n')
  expect((await t.send('GET', `/api/v1${content}`, await t.token('operator'))).statusCode).toBe(403)
  for (const id of ids) await send('DELETE', `/file-restores/${id}`)
  await vi.waitFor(async () => expect(await exports()).toEqual([]))
})

it('a backup is closed after ten idle minutes', async () => {
  const timers = vi.spyOn(globalThis, 'setTimeout')
  onTestFinished(() => timers.mockRestore())
  const id = await done(browse(0))
  const [expire] = timers.mock.calls.findLast(([, ms]) => ms === 600_000) ?? []
  expect(await exports()).toHaveLength(1)
  expire?.()
  expect((await send('GET', `/file-restores/${id}`)).json().message).toContain('no longer open')
  await vi.waitFor(async () => expect(await exports()).toEqual([]))
})
