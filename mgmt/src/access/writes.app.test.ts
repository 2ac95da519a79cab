import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'
import * as rules from '../core/shares/writes.rules.ts'
import { type ApiClient, apiClient } from '../testing/api-client.ts'
import { type TestApp, testApp } from '../testing/app.ts'
import { LARGEST_RULES } from '../testing/largest-group.ts'
import { created, tokenWith } from '../testing/tenants.ts'

/** Tokens of the project acme write as much as they can, while zenith and the administrator go on working. */

let t: TestApp
let admin: ApiClient
let ana: ApiClient
let al: ApiClient
let zoe: ApiClient
let edits = 0

const edit = (api: ApiClient, group: string) =>
  api.send('PATCH', `/security-groups/${group}`, { description: `edit ${++edits}` }, { 'if-match': '*' })
const newVm = (name: string) => ({ name, memoryMiB: 256, disks: [{ sizeGiB: 1 }] })

/** How many edits succeed. */
async function untilRefused(api: ApiClient, group: string): Promise<number> {
  for (let count = 0; count < 100; count++) {
    const response = await edit(api, group)
    if (response.statusCode === 200) continue
    expect([response.statusCode, response.headers['retry-after']], response.body).toEqual([429, '10'])
    return count
  }
  return Infinity
}

beforeAll(async () => {
  t = await testApp({ host: 'alpha', instant: true, validateResponses: false })
  await t.logIn()
  admin = apiClient(t, await t.token('administrator'))
  for (const name of ['acme', 'zenith']) await created(admin, '/projects', { name, poolIds: ['local'] })
  const memberOf = async (projectId: string, name: string) =>
    apiClient(t, await tokenWith(admin, name, { roleId: 'administrator', projectId }))
  ;[ana, al, zoe] = [await memberOf('acme', 'ana'), await memberOf('acme', 'al'), await memberOf('zenith', 'zoe')]
  // The window must not pass, however slow this computer is.
  const later = setTimeout
  vi.stubGlobal(
    'setTimeout',
    Object.assign(
      (run: () => void, ms: number, ...args: []) => later(run, ms === rules.WRITE_WINDOW_MS ? 10 * ms : ms, ...args),
      later,
    ),
  )
})
afterEach(() => void vi.restoreAllMocks())
afterAll(async () => {
  vi.unstubAllGlobals()
  await t.close()
})

it('slows down a loop of the largest edits, and no other user', async () => {
  const vm = await ana.createVm({ ...newVm('web'), start: true })
  await created(ana, '/security-groups', { name: 'large', rules: LARGEST_RULES })
  const count = await untilRefused(ana, 'large')
  expect(count).toBeGreaterThan(15)
  expect(count).toBeLessThan(20)
  // Without being read.
  expect((await edit(ana, 'missing')).statusCode).toBe(429)
  expect((await edit(al, 'large')).statusCode).toBe(200)
  await created(zoe, '/security-groups', { name: 'theirs', rules: LARGEST_RULES })
  await zoe.createVm(newVm('theirs'))

  // A task would write without a limit.
  expect((await ana.send('POST', '/vms', newVm('more'))).statusCode).toBe(429)
  await created(ana, '/folders', { name: 'small' })
  await ana.completed(ana.send('POST', `/vms/${vm.id}/actions/stop`))
})

it('gives a project a share for all its users', async () => {
  await untilRefused(al, 'large')
  const third = apiClient(t, await tokenWith(admin, 'abe', { roleId: 'administrator', projectId: 'acme' }))
  expect(await untilRefused(third, 'large')).toBe(0)
  expect((await edit(zoe, 'theirs')).statusCode).toBe(200)
  expect((await edit(admin, 'large')).statusCode).toBe(200)
})

it('names those who keep being refused in an alert, which members do not see', async () => {
  for (let count = 0; count < 10; count++) await edit(ana, 'large')
  const alerts = async (api: ApiClient) => (await api.send('GET', '/alerts?present=true')).body
  await expect.poll(() => alerts(admin)).toMatch(/limit of large changes on alpha.*They come from token:ana\./)
  expect(await alerts(zoe)).not.toContain('ana')
})
