import { TOTP } from 'otpauth'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { TEST_PASSWORD as password, type TestApp, testApp } from '../../testing/app.ts'

const ACCOUNT = '/api/v1/account/two-factor'
let t: TestApp
let admin: object
let addresses = 0

beforeAll(async () => {
  t = await testApp()
  await t.logIn()
  admin = { ...(await t.token('administrator')), 'if-match': '*' }
})
afterAll(() => t.close())

type Response = Awaited<ReturnType<TestApp['send']>>
const sessionIn = (response: Response) => ({
  cookie: String(response.headers['set-cookie']).split(';', 1)[0],
  'x-csrf-token': (response.json().session ?? response.json()).csrfToken,
})
/** Each from another address. */
const logIn = (username: string, more: object = {}) =>
  t.app.inject({
    method: 'POST',
    url: '/api/v1/session',
    payload: { username, password, ...more },
    remoteAddress: `192.0.2.${++addresses}`,
  })
const statusOfLogin = async (username: string, code: string) => (await logIn(username, { code })).statusCode
const statusOf = async (session: object, path = '/api/v1/vms') => (await t.send('GET', path, session)).statusCode
const act = (session: object, action: string, body: object = { password }) =>
  t.send('POST', `${ACCOUNT}/actions/${action}`, session, body)
const requireFor = (requiredFor: string) => t.send('PUT', '/api/v1/settings/two-factor', admin, { requiredFor })

async function newUser(name: string, role = 'viewer') {
  await t.send('POST', '/api/v1/users', admin, { name, role, password })
  return sessionIn(await logIn(name))
}

async function enrol(before: object) {
  const { secret } = (await act(before, 'begin-totp')).json()
  const timestamp = Date.now()
  const code = (steps: number) => new TOTP({ secret }).generate({ timestamp: timestamp + steps * 30_000 })
  const added = await act(before, 'add-totp', { code: code(0) })
  const session = sessionIn(added)
  const [{ id }] = (await t.send('GET', ACCOUNT, session)).json().factors
  return { session, code, id, recoveryCodes: added.json().recoveryCodes as [string, string] }
}

it('takes a code once, as an app shows it, and only with the password', async () => {
  const { code } = await enrol(await newUser('once'))
  expect((await logIn('once', { password: 'wrong', code: code(1) })).json().code).toBe('unauthenticated')
  for (const steps of [0, -1, 10]) expect(await statusOfLogin('once', code(steps))).toBe(401)
  const typed = code(1).replace(/^.../, ' $& ')
  expect((await Promise.all([statusOfLogin('once', typed), statusOfLogin('once', typed)])).sort()).toEqual([200, 401])
})

it('delays guesses from all addresses together, but not a recovery code', async () => {
  const { code, recoveryCodes } = await enrol(await newUser('guessed'))
  let status = 401
  for (let guess = 0; guess < 12 && status === 401; guess++) status = await statusOfLogin('guessed', code(100 + guess))
  expect(status).toBe(429)
  expect(await statusOfLogin('guessed', recoveryCodes[0].toUpperCase().replaceAll('-', ' '))).toBe(200)
  expect(await statusOfLogin('guessed', recoveryCodes[0])).toBe(401)
})

it('changes factors only with the password, and adds an app only with its code, in the same session', async () => {
  const session = await newUser('careful')
  for (const action of ['begin-totp', 'begin-passkey', 'replace-recovery-codes'])
    expect((await act(session, action, { password: 'wrong' })).statusCode).toBe(403)
  const code = new TOTP((await act(session, 'begin-totp')).json()).generate()
  expect((await act(session, 'add-totp', { code: 'abcdef' })).statusCode).toBe(400)
  expect((await act(sessionIn(await logIn('careful')), 'add-totp', { code })).statusCode).toBe(409)
  expect((await act({ ...session, host: '192.0.2.1' }, 'begin-passkey')).json().message).toContain('DNS name')
  expect((await act(admin, 'begin-totp')).statusCode).toBe(403)
  expect((await logIn('careful')).statusCode).toBe(200)
})

it('confines those who need a factor to adding one, and lets them remove it when they no longer do', async () => {
  const [viewer, boss] = [await newUser('viewer'), await newUser('boss', 'administrator')]
  const other = sessionIn(await logIn('boss'))
  await requireFor('administrators')
  expect([await statusOf(viewer), await statusOf(admin)]).toEqual([200, 200])
  for (const path of ['vms', 'sessions', 'account/ssh-keys']) expect(await statusOf(boss, `/api/v1/${path}`)).toBe(401)
  const { session, id: factor } = await enrol(boss)
  expect([await statusOf(session), await statusOf(other)]).toEqual([200, 401])

  expect((await act(session, 'remove-factor', { password, factor })).statusCode).toBe(409)
  await requireFor('none')
  expect((await act(session, 'remove-factor', { password: 'wrong', factor })).statusCode).toBe(403)
  expect((await act(session, 'remove-factor', { password, factor })).statusCode).toBe(204)
  expect((await t.send('GET', ACCOUNT, session)).json()).toMatchObject({ factors: [], recoveryCodesLeft: 0 })
})

it('keeps factors when the password is reset, and deletes them with the user', async () => {
  await enrol(await newUser('reused'))
  await t.send('POST', '/api/v1/users/reused/actions/reset-password', admin, { newPassword: password })
  expect((await logIn('reused')).json().code).toBe('second_factor_required')
  await t.send('DELETE', '/api/v1/users/reused', admin)
  expect(await statusOf(await newUser('reused'))).toBe(200)
})

it('shows users only their own sessions, and lets them end no others', async () => {
  const [ann, bob] = [await newUser('ann', 'operator'), await newUser('bob')]
  const { items, total } = (await t.send('GET', '/api/v1/sessions', bob)).json()
  expect({ items, total }).toMatchObject({
    items: [{ username: 'bob', current: true, address: `192.0.2.${addresses}` }],
    total: 1,
  })
  const end = async (by: object) =>
    (await t.send('DELETE', `/api/v1/hosts/${items[0].hostId}/sessions/${items[0].id}`, by)).statusCode
  expect([await end(ann), await statusOf(bob), await end(admin), await statusOf(bob)]).toEqual([404, 200, 204, 401])
})
