import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { type ApiClient, apiClient } from '../testing/api-client.ts'
import { TEST_PASSWORD, type TestApp, testApp } from '../testing/app.ts'
import { created } from '../testing/tenants.ts'

let directory: string
let t: TestApp
let admin: ApiClient
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'token-owners-'))
  t = await testApp({ host: 'alpha', directory })
  admin = apiClient(t, await t.logIn())
})
afterAll(async () => {
  await t.close()
  await rm(directory, { recursive: true })
})

const withSecret = (secret: string) => apiClient(t, { authorization: `Bearer ${secret}` })
const statusOf = async (secret: string) => (await withSecret(secret).send('GET', '/vms')).statusCode
const secretBy = async (api: ApiClient, name: string): Promise<string> =>
  (await created(api, '/tokens', { name, role: 'administrator' })).secret
async function newAdministrator(name: string): Promise<ApiClient> {
  await created(admin, '/users', { name, role: 'administrator', password: TEST_PASSWORD })
  const { cookie, session } = t.deps.auth.begin(name, { address: '127.0.0.1', userAgent: '', origin: '' })
  return apiClient(t, { cookie: cookie.split(';')[0], 'x-csrf-token': session.csrfToken })
}

test('the tokens of a deleted administrator end, and so do those that they have created', async () => {
  const first = await secretBy(await newAdministrator('leaver'), 'first')
  const second = await secretBy(withSecret(first), 'second')
  expect([await statusOf(first), await statusOf(second)]).toEqual([200, 200])
  expect((await admin.send('DELETE', '/users/leaver')).statusCode).toBe(204)
  expect([await statusOf(first), await statusOf(second)]).toEqual([401, 401])
})

test('tokens of earlier versions go to their creators, and end if those have left', async () => {
  const named = await created(await newAdministrator('planner'), '/tokens', {
    name: 'named',
    role: 'viewer',
    owner: 'admin',
  })
  const { create } = t.deps.tokens
  vi.spyOn(t.deps.tokens, 'create').mockImplementation(wanted => create(wanted))
  await secretBy(admin, 'of-admin')
  await secretBy(await newAdministrator('stayer'), 'of-stayer')
  const parent = await secretBy(await newAdministrator('gone'), 'parent')
  const child = await secretBy(withSecret(parent), 'child')
  const ofNamesake = await secretBy(await newAdministrator('twice'), 'of-namesake')
  await create({ name: 'unrecorded', role: 'viewer', expiresInDays: null })
  for (const path of ['/tokens/parent', '/users/gone', '/users/twice', '/users/planner'])
    expect((await admin.send('DELETE', path)).statusCode).toBe(204)
  await newAdministrator('twice')
  expect([await statusOf(child), await statusOf(ofNamesake)]).toEqual([200, 200])

  await t.close()
  t = await testApp({ host: 'alpha', directory })
  const owners = () => Object.fromEntries(t.deps.tokens.list().map(({ name, owner }) => [name, owner]))
  await expect.poll(owners).toEqual({ named: 'admin', 'of-admin': 'admin', 'of-stayer': 'stayer', unrecorded: 'admin' })
  expect(await Promise.all([child, ofNamesake, named.secret].map(statusOf))).toEqual([401, 401, 200])
  expect(t.deps.audit.list(1e9, 1)).toMatchObject([{ who: 'system', action: 'token.delete' }])
})
