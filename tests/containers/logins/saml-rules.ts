import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Session } from '../../../mgmt/src/auth/auth.schema.ts'
import type { SamlStatus } from '../../../mgmt/src/auth/saml/saml.schema.ts'
import type { Alert } from '../../../mgmt/src/model/alerts/alert.schema.ts'
import { startSamlProvider } from '../../lib/identity/simplesamlphp.ts'
import { until } from '../../lib/wait.ts'
import { type StageContext, TASK_MS } from '../../system/context.ts'
import { newVisitor, ROUTER, statusOfVms } from './users.ts'

const SAML = '/api/v1/session/saml'
const SETTINGS = '/api/v1/settings/saml'
const SECURITY = '/api/v1/settings/security'
const SHA1 = { 'signature.algorithm': 'http://www.w3.org/2000/09/xmldsig#rsa-sha1' }
const MFA = {
  authproc: { 1: { class: 'saml:AuthnContextClassRef', AuthnContextClassRef: 'https://refeds.org/profile/mfa' } },
}
const soon = { deadlineMs: TASK_MS }

export function samlRulesStage(context: StageContext): void {
  describe('a SAML provider', () => {
    let provider: Awaited<ReturnType<typeof startSamlProvider>>
    beforeAll(async () => {
      provider = await startSamlProvider(`${context.api.url}${SAML}/acs`)
    })
    afterAll(() => provider.stop())

    const metadataUrl = () => provider.metadataUrl.replace('127.0.0.1', ROUTER)
    const save = (change: object = {}) =>
      context.api.change('PUT', SETTINGS, {
        enabled: true,
        name: 'SAML',
        metadataUrl: metadataUrl(),
        metadataCa: provider.ca,
        otherwise: 'administrator',
        ...change,
      })
    const setRules = (rules: object, api = context.api) => api.change('PUT', SECURITY, rules)

    /** Submits the forms that a browser would. */
    async function logIn() {
      const api = context.api.as()
      const begun = await api.call<{ url: string }>('GET', SAML)
      const browser = await newVisitor(context)
      const loginPage = (await browser.context.request.get(begun.body.url)).url()
      const form = await browser.context.request.post(loginPage, { form: { username: 'barbara', password: 'secret' } })
      const SAMLResponse = /name="SAMLResponse" value="([^"]+)"/.exec(await form.text())?.[1] ?? ''
      await browser.close()
      const cookie = begun.headers['set-cookie']?.[0]?.split(';')[0] ?? ''
      const headers = { cookie, 'content-type': 'application/x-www-form-urlencoded' }
      await api.call('POST', `${SAML}/acs`, { headers, body: String(new URLSearchParams({ SAMLResponse })) })
      const response = await api.call<Session & { message: string }>('POST', SAML, { headers: { cookie } })
      if (response.status === 200) api.adopt(response)
      return { ...response, api }
    }

    it('is set up by the URL of its metadata', async () => {
      await expect(save({ metadataCa: '' })).rejects.toThrow('not issued by a public CA')
      await expect(save({ metadataUrl: `${metadataUrl()}-typo` })).rejects.toThrow('status 404')
      await save({ otherwise: null, groupsAttribute: 'roles' })
      expect((await logIn()).body.message).toContain('these attributes: uid, displayName, groups')
      await save()
      expect((await logIn()).body.username).toBe('barbara')
    })

    it('decides when the session ends', async () => {
      await provider.setSessionSeconds(20)
      const { api, body } = await logIn()
      await provider.setSessionSeconds(3600)
      expect(Date.parse(body.expiresAt) - Date.now()).toBeLessThan(21_000)
      await until('the session has ended', async () => (await statusOfVms(api)) === 401, soon)
    })

    it('may use SHA-1 and omit the second factor, until that is refused by someone whom it does not lock out', async () => {
      await provider.configure(SHA1)
      const { api } = await logIn()
      await expect(setRules({ refuseWeakSamlSignatures: true }, api)).rejects.toThrow('lock you out')
      await expect(setRules({ requireProviderSecondFactor: true }, api)).rejects.toThrow('lock you out')
      await setRules({ refuseWeakSamlSignatures: true, requireProviderSecondFactor: true })
      expect((await logIn()).body.message).toContain('SHA-1')
      await provider.configure()
      expect((await logIn()).body.message).toContain('no second factor')
      await provider.configure(MFA)
      expect((await logIn()).status).toBe(200)
    })

    it('changes its key, and the host learns of it, shows it, and warns of its expiry', async () => {
      await provider.replaceKey({ bits: 1024, days: 3 })
      expect((await logIn()).body.message).toContain('Invalid signature')
      const status = () => context.api.get<SamlStatus>(`${SETTINGS}/status`)
      await until('the key is known', async () => (await status()).certificates[0]?.keyBits === 1024, soon)
      expect((await logIn()).body.message).toContain('short key')
      await setRules({})
      expect((await logIn()).status).toBe(200)

      const { page } = context.visitor
      await page.goto('/settings?tab=saml')
      await page.getByText('expires soon').scrollIntoViewIfNeeded()
      await context.visitor.screenshot('security saml')
      const alerts = async () => (await context.api.get<{ items: Alert[] }>('/api/v1/alerts')).items
      const alert = await until(
        'there is an alert',
        async () => (await alerts()).find(({ title }) => /SAML/.test(title)),
        soon,
      )
      expect(alert).toMatchObject({ kind: 'certificate', severity: 'critical' })
      await save({ enabled: false })
    })
  })
}
