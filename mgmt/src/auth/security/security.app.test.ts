import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { TEST_PASSWORD, type TestApp, testApp } from '../../testing/app.ts'
import type { SecurityRecommendation } from './security.schema.ts'

const PASSWORD = 'velvet otter harbour nine'
const CHOSEN = 'granite heron pillow seven'
let t: TestApp
let admin: object

beforeEach(async () => {
  t = await testApp()
  admin = await t.logIn()
})
afterEach(() => t.close())

const post = (path: string, headers: object, body: object = {}) => t.send('POST', `/api/v1${path}`, headers, body)
const get = (path: string, headers: object) => t.send('GET', `/api/v1${path}`, headers)
const statusOf = async (headers: object) => (await get('/vms', headers)).statusCode
const save = (settings: object, by = admin) =>
  t.send('PUT', '/api/v1/settings/security', { ...by, 'if-match': '*' }, settings)

async function logIn(username: string, password = PASSWORD, headers: object = {}) {
  const response = await post('/session', headers, { username, password })
  expect(response.statusCode, response.body).toBe(200)
  return { cookie: String(response.headers['set-cookie']).split(';')[0], 'x-csrf-token': response.json().csrfToken }
}
async function newUser(name: string, role = 'viewer') {
  await post('/users', admin, { name, role, password: PASSWORD })
  return await logIn(name)
}
const tokenOf = async (session: object, body: object = {}) => ({
  authorization: `Bearer ${(await post('/account/tokens', session, { name: 'script', ...body })).json().secret}`,
})

describe('whatever the settings', () => {
  it.each(['reset-password', 'reset-two-factor'])(
    '%s ends the sessions and personal tokens of one user',
    async action => {
      const ada = await newUser('ada')
      const token = await tokenOf(ada)
      const ofOther = await tokenOf(await newUser('grace'))
      expect(await statusOf(token)).toBe(200)
      await post(`/users/ada/actions/${action}`, admin, action === 'reset-password' ? { newPassword: CHOSEN } : {})
      expect(await statusOf(token)).toBe(401)
      expect(await statusOf(ada)).toBe(401)
      expect(await statusOf(ofOther)).toBe(200)
    },
  )

  it('a change of the own password revokes personal tokens on request', async () => {
    const ada = await newUser('ada')
    const token = await tokenOf(ada)
    await post('/account/actions/change-password', ada, { currentPassword: PASSWORD, newPassword: CHOSEN })
    expect(await statusOf(token)).toBe(200)
    const change = { currentPassword: CHOSEN, newPassword: PASSWORD, revokeTokens: true }
    await post('/account/actions/change-password', await logIn('ada', CHOSEN), change)
    expect(await statusOf(token)).toBe(401)
  })

  it('a login ends the session that the browser had, and a failed one does not', async () => {
    await post('/session', admin, { password: 'wrong' })
    expect(await statusOf(admin)).toBe(200)
    const next = await logIn('admin', TEST_PASSWORD, admin)
    expect(await statusOf(admin)).toBe(401)
    expect(await statusOf(next)).toBe(200)
  })

  it('refused reads are audited', async () => {
    const missing = '/vms/01900000-0000-7000-8000-000000000000'
    const viewer = await newUser('ada')
    await post('/projects', admin, { name: 'acme' })
    const member = await newUser('grace', 'none')
    await post('/grants', admin, { user: 'grace', roleId: 'viewer', projectId: 'acme' })
    for (const [path, by] of [
      ['/users', viewer],
      [missing, viewer],
      [missing, member],
      ['/vms', member],
    ] as const)
      await get(path, by)
    const { items } = (await get('/audit', admin)).json()
    expect(items.filter(({ action }: { action: string }) => action === 'api.read')).toMatchObject([
      { who: 'grace', target: missing.slice(1), status: 404, outcome: 'refused', from: '127.0.0.1' },
      { who: 'ada', target: 'users', status: 403 },
    ])
  })
})

it('a token needs the password, and a personal token creates no other', async () => {
  const token = await tokenOf(admin)
  await save({ requirePasswordForTokens: true })
  for (const [path, body] of [
    ['/account/tokens', { name: 'a' }],
    ['/tokens', { name: 'b', role: 'viewer' }],
  ] as const) {
    expect((await post(path, admin, body)).json().message).toContain('Enter your password')
    expect((await post(path, admin, { ...body, password: 'wrong' })).statusCode).toBe(403)
    expect((await post(path, admin, { ...body, password: TEST_PASSWORD })).statusCode).toBe(201)
  }
  expect((await post('/tokens', token, { name: 'c', role: 'viewer' })).statusCode).toBe(403)
  expect((await post('/tokens', await t.token('administrator'), { name: 'c', role: 'viewer' })).statusCode).toBe(201)
  expect((await get('/timeline', admin)).body).not.toContain(TEST_PASSWORD)
})

it('an assigned password only lets its user choose another', async () => {
  await newUser('earlier')
  await save({ requirePasswordChange: true })
  await logIn('earlier')
  await post('/users', admin, { name: 'ada', role: 'viewer', password: PASSWORD })
  const attempt = (more: object = {}) => post('/session', {}, { username: 'ada', password: PASSWORD, ...more })
  expect((await attempt()).json().details).toEqual({ newPasswordRequired: true })
  expect((await attempt({ newPassword: PASSWORD })).statusCode).toBe(400)
  expect((await attempt({ password: 'wrong', newPassword: CHOSEN })).statusCode).toBe(401)
  expect(await statusOf({ cookie: (await attempt({ newPassword: CHOSEN })).headers['set-cookie'] })).toBe(200)
  expect((await attempt()).statusCode).toBe(401)
  await logIn('ada', CHOSEN)
  await post('/users/ada/actions/reset-password', admin, { newPassword: PASSWORD })
  expect((await attempt()).statusCode).toBe(403)
})

it('guessable passwords are refused wherever one is set, and existing ones keep working', async () => {
  expect((await post('/users', admin, { name: 'ada', role: 'viewer', password: 'password1234' })).statusCode).toBe(201)
  await save({ refuseCommonPasswords: true, requirePasswordChange: true })
  const ada = await logIn('ada', 'password1234')
  const create = (password: string) =>
    post('/users', admin, { name: 'zbigniew.wrzesniewski', role: 'viewer', password })
  for (const password of [
    '123456789012',
    'LimiQuantix2026!',
    'P@ssw0rd12345',
    'ｐａｓｓｗｏｒｄ１２３４',
    'Wrzesniewski1',
  ])
    expect((await create(password)).json().message, password).toContain('too easy to guess')
  expect((await create(PASSWORD)).statusCode).toBe(201)
  const newPassword = 'limiquantix1'
  const refusals = [
    await post('/account/actions/change-password', ada, { currentPassword: 'password1234', newPassword }),
    await post('/users/ada/actions/reset-password', admin, { newPassword }),
    await post('/session', {}, { username: 'zbigniew.wrzesniewski', password: PASSWORD, newPassword }),
  ]
  for (const refusal of refusals) expect(refusal.json().details.issues).toMatchObject([{ path: 'newPassword' }])
  await expect(t.deps.auth.resetPassword(newPassword)).rejects.toThrow('too easy to guess')
  expect(await statusOf(ada)).toBe(200)
})

it('only another administrator disables admin, and the console lets it back in', async () => {
  expect((await save({ disableAdminLogin: true }, await t.token('administrator'))).statusCode).toBe(409)
  const ada = await newUser('ada', 'administrator')
  const personal = await tokenOf(admin)
  expect((await save({ disableAdminLogin: true })).json().message).toContain('lock you out')
  expect((await save({ disableAdminLogin: true }, ada)).statusCode).toBe(200)
  expect(await statusOf(admin)).toBe(401)
  expect((await post('/session', {}, { password: TEST_PASSWORD })).statusCode).toBe(403)
  expect((await get('/users/admin', ada)).json().disabled).toBe(true)
  expect(await statusOf(await t.token('viewer'))).toBe(200)
  await t.deps.auth.resetPassword(CHOSEN)
  expect(await statusOf(await logIn('admin', CHOSEN))).toBe(200)
  expect(await statusOf(personal)).toBe(401)
})

it('one click turns on what is safe, and says what the rest needs', async () => {
  const apply = async (by: object) => {
    const { rules } = (await post('/settings/security/actions/apply-recommended', by)).json()
    return (rules as SecurityRecommendation[]).filter(({ isOn }) => !isOn)
  }
  expect(await apply(admin)).toMatchObject([
    { rule: 'requireSecondFactor', obstacle: expect.stringContaining('your own account') },
    { rule: 'disableAdminLogin', obstacle: expect.stringContaining('another local user') },
    { rule: 'strictTransportSecurity', obstacle: expect.stringContaining('self-signed') },
  ])
  expect(await statusOf(await logIn('admin', TEST_PASSWORD))).toBe(200)
  expect(await apply(await t.token('administrator'))).toHaveLength(2)
  expect((await get('/session', admin)).json().mustEnrol).toBe(true)
})

describe('behind a proxy', () => {
  const from = (address: string) => ({ 'x-forwarded-for': address })
  const lastAddress = async () => (await get('/audit', admin)).json().items[0].from

  it('the throttle, the audit log and the sessions have the address of the client, once the proxy is trusted', async () => {
    await post('/session', from('203.0.113.1'), { password: 'wrong' })
    expect(await lastAddress()).toBe('127.0.0.1')
    expect((await save({ trustedProxies: ['0.0.0.0/0'] })).statusCode).toBe(400)
    expect((await save({ trustedProxies: [' 127.0.0.1 '] })).json().trustedProxies).toEqual(['127.0.0.1/32'])
    const guess = (forged: number) => post('/session', from(`10.0.0.${forged}, 203.0.113.1`), { password: 'wrong' })
    const guesses = await Promise.all(Array.from({ length: 7 }, (_, index) => guess(index)))
    expect(guesses.map(({ statusCode }) => statusCode)).toContain(429)
    expect(await lastAddress()).toBe('203.0.113.1')
    await logIn('admin', TEST_PASSWORD, from('203.0.113.2'))
    expect((await get('/sessions', admin)).body).toContain('"203.0.113.2"')
  })

  it('HSTS is sent although the certificate of the host is self-signed, and withdrawn when it is turned off', async () => {
    const header = async () => (await get('/vms', admin)).headers['strict-transport-security']
    await save({ trustedProxies: ['127.0.0.1'] })
    expect(await header()).toBeUndefined()
    await save({ strictTransportSecurity: true })
    expect(await header()).toBeUndefined()
    await save({ strictTransportSecurity: true, trustedProxies: ['127.0.0.1'] })
    expect(await header()).toBe('max-age=31536000; includeSubDomains')
    await save({ trustedProxies: ['127.0.0.1'] })
    expect(await header()).toBe('max-age=0')
  })
})
