import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest'
import { OidcProvider } from '../../../../tests/lib/oidc-provider.ts'
import { type TestApp, testApp } from '../../testing/app.ts'

const HOST = 'alpha.example.org'
const SETTINGS = '/api/v1/settings/single-sign-on'
const SSO = '/api/v1/session/single-sign-on'
const ADA = { sub: 'id-of-ada', preferred_username: 'Ada', name: 'Ada Lovelace', groups: ['/vm-admins', 'staff'] }

let provider: OidcProvider
let t: TestApp
let admin: Awaited<ReturnType<TestApp['logIn']>>

beforeAll(async () => {
  provider = await OidcProvider.start()
})
afterAll(() => provider.stop())
beforeEach(async () => {
  provider.redirectUris.clear()
  provider.redirectUris.add(`https://${HOST}/login`)
  Object.assign(provider, { user: ADA, moreClaims: {}, clockOffset: 0 })
  t = await testApp()
  admin = await t.logIn()
})
afterEach(() => t.close())

const settings = (over = {}) => ({
  enabled: true,
  name: 'Keycloak',
  issuer: provider.issuer,
  ca: provider.ca,
  clientId: provider.clientId,
  clientSecret: provider.clientSecret,
  groups: [
    { group: 'staff', role: 'viewer' },
    { group: 'VM-admins', role: 'operator' },
  ],
  ...over,
})
const turnOn = (over = {}) => t.send('PUT', SETTINGS, { ...admin, 'if-match': '*' }, settings(over))

const cookieOf = (response: Awaited<ReturnType<TestApp['send']>>, name: string) =>
  [response.headers['set-cookie'] ?? []].flat().find(each => each.startsWith(`${name}=`))
const sentCookie = (text = '') => text.split(';', 1)[0] ?? ''

/** Goes to the provider and back, as a browser does. */
async function visitProvider() {
  const begun = await t.send('GET', SSO, { host: HOST })
  const cookie = sentCookie(cookieOf(begun, '__Host-lqx-sso'))
  const { location = '', text } = await provider.visit(begun.json().url)
  return { cookie, text, query: location === '' ? '' : new URL(location).search }
}
const finish = async ({ cookie, query }: { cookie: string; query: string }) =>
  await t.send('POST', SSO, { host: HOST, origin: `https://${HOST}`, cookie }, { query })
const logIn = async () => await finish(await visitProvider())

it('logs in whom the provider knows, with the role of their groups', async () => {
  expect((await t.send('GET', '/api/v1/setup')).json().singleSignOn).toBeNull()
  expect((await t.send('GET', SSO)).json().code).toBe('illegal_state')
  const saved = await turnOn()
  expect([saved.statusCode, saved.json()]).toMatchObject([200, { hasClientSecret: true, groupsClaim: 'groups' }])
  expect(saved.body).not.toContain(provider.clientSecret)
  expect((await t.send('GET', '/api/v1/setup')).json().singleSignOn).toBe('Keycloak')

  const login = await logIn()
  expect(login.json()).toMatchObject({ username: 'ada', role: 'operator', hasPassword: false })
  expect(cookieOf(login, '__Host-lqx-sso')).toContain('Max-Age=0')
  const ada = { cookie: sentCookie(cookieOf(login, '__Host-lqx')), 'x-csrf-token': login.json().csrfToken }
  expect((await t.send('GET', '/api/v1/vms', ada)).statusCode).toBe(200)
  const { items } = (await t.send('GET', '/api/v1/users', admin)).json()
  expect(items[0]).toEqual({
    name: 'ada',
    fullName: 'Ada Lovelace',
    role: 'operator',
    disabled: false,
    source: 'single-sign-on',
    twoFactor: false,
  })
  const audit = (await t.send('GET', '/api/v1/audit', admin)).json().items[0]
  expect(audit).toMatchObject({ who: 'ada', action: 'session.create', outcome: 'ok' })

  const change = { currentPassword: 'none', newPassword: 'a long new password' }
  const refused = await t.send('POST', '/api/v1/account/actions/change-password', ada, change)
  expect(refused.json().message).toContain('Your password is managed by your identity provider')
  const reset = await t.send('POST', '/api/v1/users/ada/actions/reset-password', admin, { newPassword: 'x'.repeat(12) })
  expect(reset.statusCode).toBe(409)
  expect((await t.send('POST', '/api/v1/session', {}, { username: 'ada', password: '' })).statusCode).toBe(401)

  // With other groups, the old session ends.
  provider.user = { ...ADA, preferred_username: 'countess', groups: 'staff' }
  expect((await logIn()).json()).toMatchObject({ username: 'ada', role: 'viewer' })
  expect((await t.send('GET', '/api/v1/vms', ada)).statusCode).toBe(401)
  // All end when it is turned off.
  const last = sentCookie(cookieOf(await logIn(), '__Host-lqx'))
  expect((await t.send('GET', '/api/v1/vms', { cookie: last })).statusCode).toBe(200)
  await turnOn({ enabled: false, clientSecret: null })
  expect((await t.send('GET', '/api/v1/vms', { cookie: last })).statusCode).toBe(401)
  expect((await t.send('GET', '/api/v1/vms', admin)).statusCode).toBe(200)
})

const newSession = async () => ({ cookie: sentCookie(cookieOf(await logIn(), '__Host-lqx')) })
const statusOf = async (session: { cookie: string }) => (await t.send('GET', '/api/v1/vms', session)).statusCode

it.each([{}, { issuer: 'https://other.example.org' }])(
  'keeps sessions ended when it is turned on again after %o',
  async over => {
    await turnOn()
    const ada = await newSession()
    await turnOn({ enabled: false, ...over })
    await turnOn()
    expect([await statusOf(ada), await statusOf(await newSession())]).toEqual([401, 200])
  },
)

it('ends the sessions with a role that a group loses', async () => {
  const staff = { group: 'staff', role: 'viewer' }
  await turnOn()
  const ada = await newSession()
  provider.user = { sub: 'id-of-bob', preferred_username: 'bob', groups: ['staff'] }
  const bob = await newSession()
  await turnOn({ name: 'Company' })
  expect([await statusOf(ada), await statusOf(bob)]).toEqual([200, 200])
  await turnOn({ groups: [staff] })
  expect([await statusOf(ada), await statusOf(bob), await statusOf(admin)]).toEqual([401, 200, 200])
})

it('reads groups that the provider only tells on request, also inside another claim', async () => {
  const { groups: _, ...user } = ADA
  provider.user = user
  provider.moreClaims = { realm_access: { roles: ['hypervisor'] }, preferred_username: 'ignored' }
  await turnOn({ groupsClaim: 'realm_access.roles', groups: [{ group: 'hypervisor', role: 'administrator' }] })
  expect((await logIn()).json()).toMatchObject({ username: 'ada', role: 'administrator' })
})

it('lets in nobody without a role, nobody who is disabled, and nobody under the name of another user', async () => {
  await turnOn({ groups: [{ group: 'others', role: 'viewer' }] })
  const refused = await logIn()
  expect([refused.statusCode, refused.json().message]).toEqual([
    403,
    'You have not been assigned a role: your groups are /vm-admins, staff. An administrator can assign a role to a group in Settings → Single sign-on.',
  ])
  await turnOn({ otherwise: 'viewer' })
  await t.send('POST', '/api/v1/users', admin, { name: 'bob', role: 'viewer', password: 'the password of bob' })
  for (const [preferred_username, text] of [
    ['Admin', 'The name "admin" is reserved here.'],
    ['console', 'The name "console" is reserved here.'],
    ['bob', 'Another user of this cluster is called "bob"'],
  ]) {
    provider.user = { ...ADA, preferred_username }
    expect((await logIn()).json().message).toContain(text)
  }
  provider.user = ADA
  expect((await logIn()).statusCode).toBe(200)
  await t.send('PATCH', '/api/v1/users/ada', { ...admin, 'if-match': '*' }, { disabled: true })
  expect((await logIn()).json().message).toBe('This user is disabled. Ask an administrator.')
})

it('accepts a login only from the browser that began it, and only once', async () => {
  await turnOn()
  const [first, second] = [await visitProvider(), await visitProvider()]
  for (const wrong of [
    { ...first, cookie: '' },
    { ...first, cookie: second.cookie },
    { ...first, query: '?' },
  ]) {
    expect((await finish(wrong)).json().message).toContain('started in another window')
  }
  expect((await finish(first)).statusCode).toBe(200)
  const again = await finish(first)
  expect([again.statusCode, again.json().message]).toEqual([403, expect.stringContaining('Log in again')])
  const forged = await finish({ ...second, query: second.query.replace(/iss=[^&]*/, 'iss=https://evil.example') })
  expect(forged.statusCode).toBe(422)
  const denied = new URLSearchParams(second.query)
  denied.delete('code')
  denied.set('error', 'access_denied')
  expect((await finish({ ...second, query: `?${denied}` })).json().message).toContain('denied access')
})

it('says what to do about wrong clocks, secrets and redirect addresses', async () => {
  await turnOn()
  provider.clockOffset = -3600
  expect((await logIn()).json().message).toContain('The clocks of this host and the provider differ')
  provider.clockOffset = 0
  await turnOn({ clientSecret: 'wrong' })
  expect((await logIn()).json().message).toContain('rejected the client ID or the client secret')
  provider.redirectUris.clear()
  expect((await visitProvider()).text).toBe(`invalid redirect_uri: https://${HOST}/login`)
})

it('refuses settings that cannot work', async () => {
  const message = async (over: object) => {
    const response = await turnOn(over)
    expect(response.statusCode, response.body).toBeGreaterThanOrEqual(400)
    expect(response.statusCode, response.body).not.toBe(500)
    return response.json().message
  }
  expect(await message({ issuer: 'http://127.0.0.1' })).toContain('begins with https://')
  expect(await message({ issuer: '' })).toContain('enter the issuer')
  expect(await message({ clientId: ' ' })).toContain('enter the client ID')
  expect(await message({ issuer: `${provider.issuer}/x` })).toContain('There is no OpenID Connect provider at')
  expect(await message({ ca: null })).toBe(
    'The certificate of localhost was not issued by a public CA. Enter the certificate of its CA in Settings → Single sign-on.',
  )
  expect(await message({ ca: 'nonsense' })).toContain('The CA certificate cannot be used')
  expect(await message({ groups: [{ group: 'x', role: 'root' }] })).toContain('the role of group 1')
  expect((await t.send('GET', SETTINGS, admin)).json()).toMatchObject({ enabled: false, issuer: '' })
  expect((await t.send('GET', SETTINGS, await t.token('operator'))).statusCode).toBe(403)
  const saved = await turnOn({ issuer: `${provider.issuer}/.well-known/openid-configuration` })
  expect(saved.json()).toMatchObject({ enabled: true, issuer: provider.issuer })
  // The secret stays with its provider.
  expect((await turnOn({ clientSecret: null })).json().hasClientSecret).toBe(true)
  const moved = await turnOn({ clientSecret: null, issuer: 'https://other.example.org', enabled: false })
  expect(moved.json().hasClientSecret).toBe(false)
})
