import { afterEach, beforeEach, expect, it } from 'vitest'
import { TEST_PASSWORD, type TestApp, testApp } from '../testing/app.ts'
import { recordKey } from '../testing/keys.ts'
import { sshKeyOf } from '../testing/ssh-keys.ts'

const PASSWORD = 'a password for ada'
let t: TestApp
let admin: Awaited<ReturnType<TestApp['logIn']>>

beforeEach(async () => {
  t = await testApp()
  admin = await t.logIn()
})
afterEach(() => t.close())

const create = (over = {}) =>
  t.send('POST', '/api/v1/users', admin, { name: 'ada', role: 'operator', password: PASSWORD, ...over })
const login = (credentials: object) => t.send('POST', '/api/v1/session', {}, credentials)

async function logInAs(username: string, password = PASSWORD) {
  const response = await login({ username, password })
  const cookie = String(response.headers['set-cookie']).split(';', 1)[0] ?? ''
  return { cookie, 'x-csrf-token': response.json().csrfToken }
}
const change = async (name: string, body: object, by: object = admin) => {
  const { etag = '' } = (await t.send('GET', `/api/v1/users/${name}`, admin)).headers
  return await t.send('PATCH', `/api/v1/users/${name}`, { ...by, 'if-match': etag }, body)
}

it('users log in with their role, and change their own password', async () => {
  const created = await create({ name: ' Ada@Example.org ', fullName: 'Ada Lovelace' })
  expect([created.statusCode, created.headers.location]).toEqual([201, '/api/v1/users/ada%40example.org'])
  const user = {
    name: 'ada@example.org',
    fullName: 'Ada Lovelace',
    role: 'operator',
    disabled: false,
    source: 'local',
    twoFactor: false,
  }
  expect(created.json()).toEqual(user)
  const { items } = (await t.send('GET', '/api/v1/users', admin)).json()
  expect(items).toEqual([
    user,
    { name: 'admin', fullName: '', role: 'administrator', disabled: false, source: 'local', twoFactor: false },
  ])

  const ada = await logInAs('ADA@example.org')
  expect((await t.send('GET', '/api/v1/session', ada)).json()).toMatchObject({ username: user.name, role: 'operator' })
  expect((await t.send('GET', '/api/v1/vms', ada)).statusCode).toBe(200)
  expect((await t.send('GET', '/api/v1/users', ada)).statusCode).toBe(403)
  expect((await t.send('POST', '/api/v1/users', ada, {})).statusCode).toBe(403)

  const keys = { sshKeys: [sshKeyOf('ada')] }
  const path = '/api/v1/account/ssh-keys'
  expect((await t.send('PUT', path, ada, keys)).statusCode).toBe(200)
  expect([(await t.send('GET', path, ada)).json(), (await t.send('GET', path, admin)).json()]).toEqual([
    keys,
    { sshKeys: [] },
  ])

  const body = { currentPassword: PASSWORD, newPassword: 'another one for ada' }
  const changed = await t.send('POST', '/api/v1/account/actions/change-password', ada, body)
  expect(changed.json()).toMatchObject({ username: user.name })
  expect((await t.send('GET', '/api/v1/session', ada)).statusCode).toBe(401)
  expect((await login({ username: user.name, password: PASSWORD })).statusCode).toBe(401)
  expect((await t.send('GET', '/api/v1/session', admin)).statusCode).toBe(200)
  expect((await t.send('GET', path, await logInAs(user.name, body.newPassword))).json()).toEqual(keys)
})

it('a login without a name is that of the administrator', async () => {
  expect((await login({ password: TEST_PASSWORD })).json()).toMatchObject({ username: 'admin' })
})

it('the audit log names who logged in and who changed whom', async () => {
  await create()
  await t.send('DELETE', '/api/v1/session', await logInAs('ada'))
  await login({ username: 'ada', password: 'wrong password' })
  const { items } = (await t.send('GET', '/api/v1/audit', admin)).json()
  expect(items.map((each: Record<string, string>) => [each.who, each.action, each.outcome])).toEqual([
    ['anonymous', 'session.create', 'refused'],
    ['ada', 'session.delete', 'ok'],
    ['ada', 'session.create', 'ok'],
    ['admin', 'user.create', 'ok'],
    ['anonymous', 'setup', 'ok'],
  ])
})

it('a disabled user is told so, but only with the right password', async () => {
  await create()
  const ada = await logInAs('ada')
  expect((await change('ada', { disabled: true })).json()).toMatchObject({ disabled: true, role: 'operator' })
  expect((await t.send('GET', '/api/v1/vms', ada)).statusCode).toBe(401)
  const right = await login({ username: 'ada', password: PASSWORD })
  expect([right.statusCode, right.json().message]).toEqual([403, 'This user is disabled. Ask an administrator.'])
  expect((await login({ username: 'ada', password: 'wrong password' })).statusCode).toBe(401)
})

it('administrators reset passwords', async () => {
  await create()
  const ada = await logInAs('ada')
  const reset = (name: string) =>
    t.send('POST', `/api/v1/users/${name}/actions/reset-password`, admin, { newPassword: 'given by the admin' })
  expect((await reset('ada')).statusCode).toBe(204)
  expect((await t.send('GET', '/api/v1/vms', ada)).statusCode).toBe(401)
  expect((await login({ username: 'ada', password: 'given by the admin' })).statusCode).toBe(200)
  expect((await reset('bob')).statusCode).toBe(404)
  expect((await reset('admin')).statusCode).toBe(204)
  expect((await login({ password: 'given by the admin' })).statusCode).toBe(200)
})

it('there always is an administrator, and nobody takes away the own access', async () => {
  await create({ role: 'administrator' })
  const ada = await logInAs('ada')
  for (const answer of [
    await change('admin', { disabled: true }, ada),
    await change('admin', { role: 'viewer' }, ada),
    await t.send('DELETE', '/api/v1/users/admin', { ...ada, 'if-match': '*' }),
    await change('ada', { disabled: true }, ada),
    await change('ada', { role: 'viewer' }, ada),
    await t.send('DELETE', '/api/v1/users/ada', { ...ada, 'if-match': '*' }),
  ]) {
    expect([answer.statusCode, answer.json().code]).toEqual([409, 'illegal_state'])
  }
  expect((await change('ada', { fullName: 'Ada' }, ada)).json()).toMatchObject({ fullName: 'Ada' })
  expect((await t.send('GET', '/api/v1/vms', ada)).statusCode).toBe(200)
  expect((await t.send('DELETE', '/api/v1/users/ada', { ...admin, 'if-match': '*' })).statusCode).toBe(204)
  expect((await t.send('GET', '/api/v1/vms', ada)).statusCode).toBe(401)
})

it('refuses users with odd names, short passwords, unknown roles and unknown properties', async () => {
  const wrong: [object, number][] = [
    [{ name: '' }, 400],
    [{ name: '../admin' }, 400],
    [{ name: 'ada lovelace' }, 400],
    [{ name: 'a'.repeat(65) }, 400],
    [{ name: 'Admin' }, 409],
    [{ name: 'console' }, 409],
    [{ name: 'token:ci' }, 400],
    [{ password: 'too short' }, 400],
    [{ role: 'root' }, 400],
    [{ isAdmin: true }, 400],
  ]
  for (const [over, status] of wrong) expect((await create(over)).statusCode, JSON.stringify(over)).toBe(status)
  expect((await t.send('GET', '/api/v1/users', admin)).json().total).toBe(1)
})

it('refuses a second user of the same name, and a change of an outdated version', async () => {
  const both = await Promise.all([create(), create({ name: 'ADA' })])
  expect(both.map(({ statusCode }) => statusCode).sort()).toEqual([201, 409])
  const patch = (headers: object) => t.send('PATCH', '/api/v1/users/ada', { ...admin, ...headers }, { fullName: 'x' })
  expect((await patch({})).statusCode).toBe(428)
  expect((await patch({ 'if-match': '"1"' })).statusCode).toBe(412)
  expect((await t.send('GET', '/api/v1/users/bob', admin)).statusCode).toBe(404)
})

it('a user that a newer version stored cannot log in, and the others can', async () => {
  const value = { format: 2, role: 'auditor' }
  await t.deps.core.store.commit([{ op: 'put', key: recordKey('settings', 'user-eve'), value }])
  await create()
  expect((await login({ username: 'eve', password: PASSWORD })).statusCode).toBe(401)
  expect((await login({ username: 'ada', password: PASSWORD })).statusCode).toBe(200)
})
