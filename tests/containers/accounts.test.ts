import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Session } from '../../mgmt/src/auth/auth.schema.ts'
import { OidcProvider } from '../lib/oidc-provider.ts'
import type { StageContext } from '../system/context.ts'
import { onContainer } from './lab/suite.ts'
import { ldapStage } from './logins/ldap.ts'
import { samlStage } from './logins/saml.ts'
import { twoFactorStage } from './logins/two-factor.ts'

const SSO = '/api/v1/session/single-sign-on'
/** Where hosts reach the loopback interface of the test. */
const ROUTER = '10.0.2.2'

function singleSignOn(context: StageContext): void {
  let provider: OidcProvider
  beforeAll(async () => {
    provider = await OidcProvider.start(ROUTER)
    provider.redirectUris.add(`${context.api.url}/login`)
    provider.quirks = { secretIn: 'header' }
  })
  afterAll(() => provider.stop())

  /** Goes to the provider and back, as a browser does. */
  const logIn = async (claims: Record<string, unknown>) => {
    provider.user = claims
    const browser = context.api.as()
    const begun = await browser.call<{ url: string }>('GET', SSO)
    const { location = '' } = await provider.visit(begun.body.url)
    const headers = { cookie: begun.headers['set-cookie']?.[0]?.split(';')[0] ?? '', origin: browser.url }
    const response = await browser.call<Session>('POST', SSO, { headers, body: { query: new URL(location).search } })
    browser.adopt(response)
    return { browser, session: response.body }
  }

  it('a guest with accents in the name logs in by single sign-on, with the role of /guests', async () => {
    const { issuer, ca, clientId, clientSecret } = provider
    const rules = { groups: [{ group: '/guests', role: 'viewer' }], otherwise: 'operator' }
    const settings = { enabled: true, name: 'Keycloak', issuer, ca, clientId, clientSecret, ...rules }
    await context.api.change('PUT', '/api/v1/settings/single-sign-on', settings)

    const guest = await logIn({ sub: '1', preferred_username: 'jürgen.müller', groups: ['/guests'] })
    expect(guest.session).toMatchObject({ username: 'jurgen.muller', role: 'viewer' })
    expect((await guest.browser.call('GET', '/api/v1/vms')).status).toBe(200)
    const start = '/api/v1/vms/01900000-0000-7000-8000-000000000000/actions/start'
    expect((await guest.browser.call('POST', start, { body: {} })).status).toBe(403)

    const duplicate = await logIn({ sub: '2', preferred_username: 'jurgen.muller', groups: ['/staff'] })
    expect(duplicate.session).toMatchObject({ username: expect.stringMatching(/^jurgen\.muller-/), role: 'operator' })
    expect(await guest.browser.get('/api/v1/session')).toMatchObject({ role: 'viewer' })
  })
}

function passwords(context: StageContext): void {
  it('a user logs in with a password, however the device encodes its accents', async () => {
    const password = 'Grüße-aus-Köln-1'.normalize('NFC')
    await context.api.post('/api/v1/users', { name: 'anna', role: 'operator', password })
    const logIn = (typed: string) =>
      context.api.as().call('POST', '/api/v1/session', { body: { username: 'Anna', password: typed } })
    for (const form of ['NFC', 'NFD'])
      expect((await logIn(password.normalize(form))).body).toMatchObject({ username: 'anna', role: 'operator' })
    expect((await logIn('Grusse-aus-Koln-1')).status).toBe(401)
  })
}

onContainer({
  title: 'accounts',
  name: 'accounts',
  browser: true,
  stages: [singleSignOn, passwords, ldapStage, samlStage, twoFactorStage],
})
