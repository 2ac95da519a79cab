import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { OidcProvider, type Quirks } from '../../../../tests/lib/oidc-provider.ts'
import { type TestApp, testApp } from '../../testing/app.ts'

/** Whole logins, with the claims and the habits of the providers that people have. */

const HOST = 'alpha.example.org'
const SSO = '/api/v1/session/single-sign-on'
const ADMINS = { group: 'admins', role: 'administrator' }
/** The dangerous rules: a guest who is not recognised as one may do more. */
const GUESTS = { groups: [ADMINS, { group: '/guests', role: 'viewer' }], otherwise: 'operator' }

let provider: OidcProvider
let t: TestApp
let admin: Awaited<ReturnType<TestApp['logIn']>>
let people = 0

beforeAll(async () => {
  provider = await OidcProvider.start()
  provider.redirectUris.add(`https://${HOST}/login`)
  t = await testApp()
  admin = await t.logIn()
})
afterAll(async () => {
  await t.close()
  await provider.stop()
})
beforeEach(async () => {
  Object.assign(provider, { moreClaims: {}, quirks: {} })
  // A login that succeeds makes the host forget the failed ones of the last test.
  await save({ otherwise: 'viewer' })
  expect(await outcome({})).toBe('viewer')
})

async function save(over: object = {}) {
  const { issuer, ca, clientId, clientSecret } = provider
  const settings = { enabled: true, name: 'Company', issuer, ca, clientId, clientSecret, groups: [ADMINS], ...over }
  return await t.send('PUT', '/api/v1/settings/single-sign-on', { ...admin, 'if-match': '*' }, settings)
}

/** Logs in a new person, unless the claims name a subject. */
async function logIn(claims: object): Promise<{ username?: string; role?: string; message?: string }> {
  provider.user = { sub: `person-${++people}`, ...claims }
  const begun = await t.send('GET', SSO, { host: HOST })
  const cookie = String(begun.headers['set-cookie']).split(';', 1)[0] ?? ''
  const { location = '' } = await provider.visit(begun.json().url)
  const headers = { host: HOST, origin: `https://${HOST}`, cookie }
  return (await t.send('POST', SSO, headers, { query: new URL(location).search })).json()
}
/** The role, or why the login was refused. */
async function outcome(claims: object) {
  const { role, message } = await logIn({ sub: 'anybody', ...claims })
  return role ?? message
}

describe('groups', () => {
  it.each([
    ['/guests', '/guests', true],
    ['guests', '/guests', true],
    ['/guests', 'guests', true],
    ['/Guests/', '/guests', true],
    ['/it/guests', '/it/guests', true],
    ['it/guests', '/it/guests', true],
    ['/G\u00e4ste', '/ga\u0308ste', true],
    ['CN=Guests,DC=corp', 'CN=Guests,DC=corp', true],
    ['guests', '/it/guests', false],
    ['/it', '/it/guests', false],
    ['guests', '//guests', false],
    ['guests', 'guests/', false],
    ['guests', 'staff,guests', false],
    ['gaste', 'gäste', false],
  ])('the rule %j and the group %j match: %s', async (group, claimed, matches) => {
    await save({ groups: [{ group, role: 'viewer' }], otherwise: 'operator' })
    expect(await outcome({ groups: [claimed] })).toBe(matches ? 'viewer' : 'operator')
  })

  const ZITADEL = 'urn:zitadel:iam:org:project:roles'
  it.each<[string, object, string]>([
    [ZITADEL, { [ZITADEL]: { admins: { 1: 'example.org' } } }, 'administrator'],
    [ZITADEL, { [ZITADEL]: [{ guests: { 1: 'example.org' } }] }, 'viewer'],
    [ZITADEL, { [ZITADEL]: { staff: { admins: 'admins' } } }, 'operator'],
    ['roles', { roles: { admins: false, guests: true } }, 'viewer'],
    ['roles', { roles: { admins: [], guests: {} } }, 'viewer'],
    ['groups', { groups: [{ value: 'guests', display: 'admins' }] }, 'viewer'],
    ['groups', { groups: [{ id: 7, name: 'admins' }] }, 'administrator'],
    ['groups', { groups: [{ name: 'admins', path: '/customers/admins' }] }, 'operator'],
    [
      'resource_access.vm.example.org.roles',
      { resource_access: { 'vm.example.org': { roles: ['admins'] } } },
      'administrator',
    ],
    [
      'resource_access.vm.example.org.roles',
      { resource_access: { vm: { roles: ['admins'] }, 'vm.example.org': { roles: ['guests'] } } },
      'viewer',
    ],
    ['https://example.org/app.roles', { 'https://example.org/app': { roles: 'admins' } }, 'administrator'],
  ])('the claim %s in %j gives the role %s', async (groupsClaim, claims, role) => {
    await save({ ...GUESTS, groupsClaim })
    expect(await outcome(claims)).toBe(role)
  })

  it('that Entra ID leaves out are not taken for none', async () => {
    const overage = { _claim_names: { groups: 'src1' }, _claim_sources: { src1: { endpoint: provider.issuer } } }
    await save(GUESTS)
    expect(await outcome(overage)).toContain('You are in too many groups')
    await save({ otherwise: 'viewer' })
    expect(await outcome(overage)).toBe('viewer')
  })
})

describe('names', () => {
  it.each<[object, RegExp]>([
    [{ preferred_username: 'jürgen.müller', email: 'JM@example.org' }, /^jm@example\.org$/],
    [
      { preferred_username: 'anna_example.com#EXT#@corp.onmicrosoft.com', email: 'anna@example.com' },
      /^anna@example\.com$/,
    ],
    [{ preferred_username: 'Zoë', email: 'boss@example.org', email_verified: false }, /^zoe$/],
    [{ preferred_username: 'Anna Meier' }, /^anna\.meier$/],
    [{ preferred_username: "sean.o'neil@example.org" }, /^sean\.oneil@example\.org$/],
    [{ unique_name: 'CORP\\anna' }, /^corp\.anna$/],
    [{ preferred_username: 'Łukasz Søren-Weiß' }, /^lukasz\.soren-weiss$/],
    [{ preferred_username: `_${'x'.repeat(100)}` }, /^x{64}$/],
    [{ preferred_username: 'Иван2', sub: 'f81d4fae' }, /^f81d4fae$/],
    [{ preferred_username: '田中', sub: '田中' }, /^user-[0-9a-f]{4}$/],
    [{ sub: 'auth0|64f1' }, /^auth0-64f1$/],
    [{ preferred_username: 'ádmin' }, /^admin-[0-9a-f]{4}$/],
  ])('%j logs in as %s', async (claims, name) => {
    expect(await logIn(claims)).toMatchObject({ username: expect.stringMatching(name), role: 'viewer' })
  })

  it('that look alike belong to different users, who keep them', async () => {
    const local = { name: 'rene', role: 'administrator', password: 'the password of rene' }
    expect((await t.send('POST', '/api/v1/users', admin, local)).statusCode).toBe(201)
    const everybody = [
      { preferred_username: 'rené' },
      { preferred_username: 'léa' },
      { preferred_username: 'lèa' },
      { preferred_username: 'lea' },
      { preferred_username: 'José', email: 'team@example.org' },
      { preferred_username: 'Joël', email: 'team@example.org' },
    ].map((claims, index) => ({ ...claims, sub: `alike-${index}` }))
    const namesOf = async () => {
      const names = []
      for (const claims of everybody) names.push((await logIn(claims)).username)
      return names
    }
    const names = await namesOf()
    const distinct = (name: string) => expect.stringMatching(new RegExp(`^${name}-[0-9a-f]{4}$`))
    expect(names).toEqual([distinct('rene'), 'lea', distinct('lea'), distinct('lea'), 'team@example.org', 'joel'])
    expect(new Set(names).size).toBe(everybody.length)
    expect(await namesOf()).toEqual(names)
    expect((await t.send('GET', '/api/v1/users/lea', admin)).json().fullName).toBe('léa')
  })

  it('do not stand in for a subject', async () => {
    expect(await outcome({ sub: ' ', preferred_username: 'nobody' })).toContain('has no subject')
  })
})

describe('the client secret', () => {
  const announcing = (...methods: string[]) => ({ token_endpoint_auth_methods_supported: methods })
  it.each<Quirks>([
    { secretIn: 'header', announces: announcing('client_secret_basic'), burnsCodes: true },
    { secretIn: 'header', announces: announcing('client_secret_basic', 'client_secret_post') },
    { secretIn: 'header' },
    { secretIn: 'body', announces: announcing('client_secret_basic') },
  ])('is sent as a provider wants it: %j', async quirks => {
    provider.quirks = quirks
    await save()
    expect(await outcome({ groups: ['admins'] })).toBe('administrator')
    await save({ clientSecret: 'wrong' })
    expect(await outcome({ groups: ['admins'] })).toContain('rejected the client ID or the client secret')
  })

  it('is sent in the other way at the next login when the first attempt has used up the code', async () => {
    provider.quirks = { secretIn: 'header', burnsCodes: true }
    expect(await outcome({})).toContain('Log in again')
    expect(await outcome({})).toBe('viewer')
  })
})

describe('the UserInfo endpoint', () => {
  it.each([401, 403, 404, 503])('may respond with %i when the ID token has everything', async userInfoStatus => {
    await save(GUESTS)
    provider.quirks = { userInfoStatus }
    const claims = { upn: `adfs-${userInfoStatus}@corp.example`, groups: 'guests' }
    expect(await logIn(claims)).toMatchObject({ username: claims.upn, role: 'viewer' })
  })

  it('does not make a guest an operator by failing', async () => {
    await save(GUESTS)
    provider.moreClaims = { groups: ['/guests'] }
    const guest = { sub: 'guest', preferred_username: 'guest' }
    expect(await outcome(guest)).toBe('viewer')
    provider.quirks = { userInfoStatus: 401 }
    expect(await outcome(guest)).toContain('add the groups to the ID token')
    provider.quirks = { userInfoStatus: 503 }
    expect(await outcome(guest)).toContain('HTTP status 503')
  })

  it('must describe the same user as the ID token', async () => {
    provider.moreClaims = { sub: 'somebody else' }
    expect(await outcome({ preferred_username: 'mixed', groups: ['admins'] })).toContain('unexpected response')
  })
})

describe('a provider that cannot be used', () => {
  it.each<[Record<string, unknown>, string]>([
    [{ id_token_signing_alg_values_supported: ['HS256'] }, '(it uses HS256). Choose a signing key'],
    [{ id_token_signing_alg_values_supported: ['HS512', 'none'] }, 'Choose a signing key'],
    [{ issuer: 'https://localhost/inner' }, 'reports its issuer as https://localhost/inner. Enter that as the issuer'],
    [
      { issuer: 'http://localhost/realms/test' },
      'reports its issuer as http://localhost/realms/test. Its issuer must use HTTPS',
    ],
    [{ authorization_endpoint: 'http://localhost/authorize' }, 'which does not use HTTPS'],
    [{ jwks_uri: undefined }, 'has no valid "jwks_uri"'],
    [{ token_endpoint_auth_methods_supported: ['private_key_jwt'] }, 'it offers private_key_jwt'],
  ])('is refused when the settings are saved: %j', async (announces, text) => {
    provider.quirks = { announces }
    const response = await save()
    expect([response.statusCode, response.json().message]).toEqual([422, expect.stringContaining(text)])
  })

  const algorithms = { id_token_signing_alg_values_supported: ['RS256', 'HS256', 'none'] }
  it.each<[Quirks, string]>([
    [{ idToken: 'HS256' }, 'Choose a signing key'],
    [{ idToken: 'HS256', announces: algorithms }, 'Choose a signing key'],
    [{ idToken: 'none', announces: algorithms }, 'Choose a signing key'],
    [{ idToken: 'encrypted' }, 'Remove this client’s encryption key'],
  ])('is refused at the login when only its ID token shows it: %j', async (quirks, text) => {
    provider.quirks = quirks
    await save()
    expect(await outcome({ groups: ['admins'] })).toContain(text)
  })
})
