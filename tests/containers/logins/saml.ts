import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Visitor } from '../../lib/browser.ts'
import { startSamlProvider } from '../../lib/identity/simplesamlphp.ts'
import type { StageContext } from '../../system/context.ts'
import { newVisitor } from './users.ts'

const SAML = '/api/v1/session/saml'

export function samlStage(context: StageContext): void {
  describe('with SimpleSAMLphp', () => {
    let provider: Awaited<ReturnType<typeof startSamlProvider>>
    let barbara: Visitor
    beforeAll(async () => {
      provider = await startSamlProvider(`${context.api.url}${SAML}/acs`)
      barbara = await newVisitor(context)
    })
    afterAll(async () => {
      await barbara.close()
      await provider.stop()
    })

    /** What the provider responds to a new request, now that barbara is logged in there. */
    const newResponse = async () => {
      const { body, headers } = await context.api.as().call<{ url: string }>('GET', SAML)
      const form = await (await barbara.context.request.get(body.url)).text()
      const encoded = /name="SAMLResponse" value="([^"]+)"/.exec(form)?.[1] ?? ''
      return { cookie: headers['set-cookie']?.[0]?.split(';')[0] ?? '', xml: Buffer.from(encoded, 'base64').toString() }
    }
    /** The name of the user, or the error. */
    const outcomeOf = async ({ cookie, xml }: { cookie: string; xml: string }) => {
      const api = context.api.as()
      const body = String(new URLSearchParams({ SAMLResponse: Buffer.from(xml).toString('base64') }))
      const headers = { cookie, 'content-type': 'application/x-www-form-urlencoded' }
      expect((await api.call('POST', `${SAML}/acs`, { headers, body })).status).toBe(303)
      const { body: result } = await api.call<{ username?: string; message?: string }>('POST', SAML, {
        headers: { cookie },
      })
      return result.username ?? result.message
    }

    it('the administrator loads the metadata in the browser', async () => {
      const { page } = context.visitor
      await page.goto('/settings?tab=saml')
      await page.getByText(`${context.api.url}${SAML}/acs`).waitFor()
      const file = { name: 'metadata.xml', mimeType: 'text/xml', buffer: Buffer.from(provider.metadata) }
      await page.getByLabel('Load the metadata from a file').setInputFiles(file)
      await page.getByRole('button', { name: 'Add a group' }).click()
      await page.getByLabel('Group 1', { exact: true }).fill('R&D')
      await page.getByLabel('Role of group 1').selectOption('operator')
      await page.getByRole('button', { name: 'Save and turn on' }).click()
      await page.getByRole('button', { name: 'Turn off' }).waitFor()
      expect(await context.visitor.accessibilityFindings()).toEqual([])
      await context.visitor.screenshot('logins saml')
    })

    it('a user logs in at the provider, and arrives at the page that she wanted', async () => {
      const { page } = barbara
      await page.goto('/networks')
      await page.getByRole('button', { name: 'Continue with SAML' }).click()
      await page.locator('#username').fill('barbara')
      await page.locator('#password').fill('secret')
      await page.locator('#password').press('Enter')
      await page.getByRole('heading', { name: 'Networks', level: 1 }).waitFor()
      await page.goto('about:blank')
      expect(await context.api.get('/api/v1/users/barbara')).toMatchObject({
        fullName: 'Barbara Liskov',
        role: 'operator',
        source: 'saml',
      })
    })

    it.each(['saml20.sign.response', 'saml20.sign.assertion'])(
      'without %s, a response counts unchanged, once, in its own browser',
      async option => {
        await provider.configure({ [option]: false })
        const { cookie, xml } = await newResponse()
        expect(await outcomeOf({ cookie, xml: xml.replace('faculty', 'admins') })).toContain('Invalid signature')
        expect(await outcomeOf({ ...(await newResponse()), xml })).toContain('InResponseTo')
        expect(await outcomeOf({ cookie, xml })).toBe('barbara')
        expect(await outcomeOf({ cookie, xml })).toContain('Log in again')
      },
    )

    it.each([
      ['Invalid signature', { 'saml20.sign.response': false, 'saml20.sign.assertion': false }],
      ['transient', { NameIDFormat: 'urn:oasis:names:tc:SAML:2.0:nameid-format:transient' }],
      ['Check the clocks', { 'assertion.lifetime': -600 }],
      ['not addressed to', { AssertionConsumerService: 'https://other.example/acs' }],
    ])('a wrong setting at the provider is reported: %s', async (reason, options) => {
      await provider.configure(options)
      expect(await outcomeOf(await newResponse())).toContain(reason)
    })

    it('turning it off ends her session', async () => {
      const status = async () => (await barbara.context.request.get('/api/v1/vms')).status()
      expect(await status()).toBe(200)
      await context.api.change('PUT', '/api/v1/settings/saml', { enabled: false, name: 'SAML', metadata: '' })
      expect(await status()).toBe(401)
    })
  })
}
