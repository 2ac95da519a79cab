import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'
import { type ApiClient, apiClient } from '../testing/api-client.ts'
import { type TestApp, testApp } from '../testing/app.ts'
import { GUEST_CHECKS } from './guest-checks.ts'
import type { SelfTestDriver } from './self-test.driver.ts'
import type { SelfTestCheck } from './self-test.schema.ts'

vi.setConfig({ testTimeout: 180_000 })

let host: TestApp
let api: ApiClient
let driver: SelfTestDriver
let path: string

beforeAll(async () => {
  host = await testApp({ host: 'alpha' })
  await host.logIn()
  api = apiClient(host, await host.token('administrator'))
  driver = host.deps.features.selfTest.driver
  path = `/hosts/${host.deps.core.hostId}/self-test`
})
afterEach(async () => {
  vi.restoreAllMocks()
  for (const kind of ['/vms', '/volumes']) expect((await api.get(kind)).items, kind).toEqual([])
})
afterAll(() => host.close())

const start = () => api.send('POST', `${path}/actions/run`, {})

/** Returns the task, and the status of each check of guests. */
async function run() {
  const task = await host.deps.core.tasks.wait((await start()).json().taskId)
  const checks: SelfTestCheck[] = (await api.get(path)).result.checks
  const ofGuests = checks.filter(({ name }) => name in GUEST_CHECKS)
  return {
    task,
    checks: Object.fromEntries(ofGuests.map(({ name, status, message }) => [name, `${status}: ${message}`])),
  }
}
const all = (pattern: RegExp) =>
  Object.fromEntries(Object.keys(GUEST_CHECKS).map(name => [name, expect.stringMatching(pattern)]))

it('boots and exercises guests, and has a report without serial numbers and addresses', async () => {
  expect((await api.send('GET', `${path}/report`)).statusCode).toBe(404)
  expect((await run()).checks).toEqual({ ...all(/^passed/), migration: 'skipped: This host is standalone.' })
  const { body: report } = await api.send('GET', `${path}/report`)
  const inventory = await api.get(path.replace('self-test', 'hardware'))
  const identifiers = [...JSON.stringify(inventory).matchAll(/"(?:serial|mac)":"([^"]+)"/g)].map(
    ([, value = '']) => value,
  )
  expect(identifiers.length).toBeGreaterThan(5)
  expect([...identifiers, 'alpha', host.deps.core.hostId].filter(each => report.includes(each))).toEqual([])
  expect(report).toContain(inventory.system.product)
})

it('fails each check whose guest misbehaves', async () => {
  const { ask } = driver
  const wrong: Record<string, string> = {
    platform: 'bios virtio_net',
    uptime: '1.00',
    'dhcp 3': '',
    size: '1 300 1 1',
    cpu: '2',
    'read-disk': '0',
  }
  vi.spyOn(driver, 'ask').mockImplementation(
    async (id, request, deadline) => wrong[request] ?? (await ask(id, request, deadline)),
  )
  vi.spyOn(host.deps.features.cluster.service.peers, 'hostIds').mockReturnValue([host.deps.core.hostId, 'bravo'])
  vi.spyOn(host.deps.features.vms.service.migration, 'options').mockRejectedValue(
    new Error('192.0.2.7 does not respond.'),
  )
  const { task, checks } = await run()
  expect(checks).toEqual({
    'bios-guest': 'failed: The guest read other data from its disk than it had written.',
    'guest-clock': expect.stringMatching(/^failed: .* drifted by \d+ ms/),
    dhcp: expect.stringMatching(/^warning: The guest got no address/),
    migration: 'failed: 192.0.2.7 does not respond.',
    snapshot: 'failed: The guest read other data from its disk than it had written.',
    'hot-plug': 'failed: The running guest did not find the added CPU, memory, disk and network adapter.',
    'uefi-guest': 'failed: The guest booted, but did not find UEFI firmware.',
    'windows-guest': expect.stringMatching(/^failed: .*Secure Boot, a TPM 2.0, .* and Hyper-V enlightenments/),
    'cpu-models': 'failed: With the model x86-64-v3, the guest lacks features of x86-64-v3.',
  })
  expect(task).toMatchObject({ status: 'failed', error: { message: expect.stringContaining('Guest clock') } })
  expect((await api.send('GET', `${path}/report`)).body).toContain('[removed] does not respond.')
})

it('boots no guest on a host that is short of memory', async () => {
  vi.spyOn(driver, 'availableMemoryBytes').mockReturnValue(0)
  expect((await run()).checks).toEqual(all(/^skipped: .* free memory/))
})

it('runs once at a time, and can be cancelled', async () => {
  const booting = vi
    .spyOn(driver, 'untilBooted')
    .mockImplementation(async (_, { signal }) => void (await once(signal, 'abort')))
  const { taskId } = (await start()).json()
  await expect.poll(() => booting.mock.calls.length, { timeout: 60_000 }).toBe(1)
  expect((await start()).statusCode).toBe(423)
  expect(await api.get(path)).toMatchObject({ taskId })
  await api.send('POST', `/tasks/${taskId}/actions/cancel`)
  expect((await host.deps.core.tasks.wait(taskId)).status).toBe('cancelled')
  expect(await api.get(path)).toMatchObject({ taskId: null, result: { status: 'incomplete' } })
})

it('ignores a damaged result', async () => {
  await writeFile(join(host.deps.config.stateDir, `self-test/result-${host.deps.core.hostId}.json`), '{"resu')
  expect(await api.get(path)).toEqual({ taskId: null, result: null })
})
