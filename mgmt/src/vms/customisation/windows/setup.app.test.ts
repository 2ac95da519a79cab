import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { type TestApp, testApp } from '../../../testing/app.ts'
import { windowsSetups } from './setup.store.ts'

const windows = {
  password: 'Correct horse 1',
  domain: { name: 'corp.example.org', user: 'join', password: 'Battery staple 2' },
}
const VM = {
  guestType: 'windows',
  disks: [{ sizeGiB: 1, bus: 'sata' }],
  nics: [{ networkId: 'uplink', model: 'e1000e' }],
}
let t: TestApp

const send = async (method: 'GET' | 'POST' | 'PATCH' | 'DELETE', path: string, body?: object) =>
  (await t.send(method, `/api/v1${path}`, { ...(await t.token('administrator')), 'if-match': '*' }, body)).json()
const done = async (...request: Parameters<typeof send>): Promise<string> => {
  const { message, taskId, resourceId } = await send(...request)
  expect(message).toBeUndefined()
  expect((await t.deps.core.tasks.wait(taskId)).error).toBeNull()
  return resourceId
}
const clone = (body: object) => done('POST', '/vms/base-2011/actions/clone', { linked: true, windows, ...body })
const setupOf = (name: string) => send('GET', `/vms/${name}/windows-setup`)
const ended = (name: string, status: string) =>
  vi.waitFor(async () => expect((await setupOf(name)).status).toBe(status), { timeout: 30_000 })
const namesWithSecrets = async () =>
  (await windowsSetups(t.deps.core.store).list()).flatMap(({ value }) => value.answers?.computerName ?? []).sort()

beforeAll(async () => {
  t = await testApp({ host: 'alpha', seed: 1 })
  await t.logIn()
})
afterAll(async () => {
  vi.useRealTimers()
  await t.close()
})

it('installs Windows, never shows its passwords, and forgets them afterwards', async () => {
  const installation = { cdromImageId: 'virtio-win.iso', windows: { ...windows, version: 'server-2025' } }
  await done('POST', '/vms', { ...VM, ...installation, name: 'base-2011' })
  expect((await send('GET', '/vms/base-2011')).config.nestedVirtualisation).toBe('off')
  expect(await setupOf('base-2011')).toEqual({ status: 'pending', problem: null })
  expect((await send('PATCH', '/vms/base-2011', { guestType: 'linux' })).message).toContain('Discard its answer file')
  for (const path of ['/vms', '/tasks', '/audit', '/settings/secrets']) {
    const shown = JSON.stringify(await send('GET', path))
    expect(shown, path).toMatch(/base-2011|vm\.create/)
    expect(shown, path).not.toMatch(/horse|staple/)
  }
  await done('POST', '/vms/base-2011/actions/start')
  await ended('base-2011', 'succeeded')
  expect(await namesWithSecrets()).toEqual([])
})

it('updates the certificates of a VM once it is off', async () => {
  const update = () => send('POST', '/vms/base-2011/actions/update-certificates')
  expect((await send('GET', '/vms/base-2011/secure-boot')).missingCertificates).toContain('Windows UEFI CA 2023')
  expect((await update()).message).toContain('shut it down')
  await done('POST', '/vms/base-2011/actions/stop')
  expect(await update()).toEqual({ missingCertificates: [] })
})

it('creates no clone unless all can be named', async () => {
  const refusal = await send('POST', '/vms/base-2011/actions/clone', { name: 'thirteen-long', count: 10, windows })
  expect(refusal.message).toContain('"thirteen-long-10"')
  expect((await send('GET', '/vms?name=thirteen')).items).toEqual([])
})

it('forgets the passwords of clones that fail to join, are deleted, or have them discarded', async () => {
  await clone({ name: 'no-dc', count: 3 })
  expect(await namesWithSecrets()).toEqual(['no-dc-1', 'no-dc-2', 'no-dc-3'])
  await done('POST', '/vms/no-dc-1/actions/start')
  await done('DELETE', '/vms/no-dc-2')
  expect((await send('POST', '/vms/no-dc-3/actions/discard-windows-setup')).status).toBe('none')
  await ended('no-dc-1', 'failed')
  expect((await setupOf('no-dc-1')).problem).toContain('has not joined the domain')
  expect(await namesWithSecrets()).toEqual([])
})

it('does not wait for ever for a guest that never reports', async () => {
  await clone({ name: 'stuck', start: true })
  expect(await namesWithSecrets()).toEqual(['stuck'])
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 7 * 3_600_000, shouldAdvanceTime: true })
  await ended('stuck', 'failed')
  expect(await namesWithSecrets()).toEqual([])
})
