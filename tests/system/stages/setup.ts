import { describe, expect, it } from 'vitest'
import type { ErrorBody } from '../../../mgmt/src/core/api/error-body.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME, PASSWORD, type StageContext, TASK_MS } from '../context.ts'

/** Needs no login except the code that a host shows, or a proof of knowing it. */
const BY_CODE = [
  'POST /api/v1/setup/actions/join',
  'POST /api/v1/cluster/pairing',
  'POST /api/v1/cluster/pairing/admission',
  'POST /api/v1/cluster/pairing/join',
  'POST /api/v1/cluster/pairing/overview',
  'POST /api/v1/cluster/pairing/plan',
]

/** Routes that stay public: those needed before and at login. */
const PUBLIC = new Set([
  ...BY_CODE,
  'GET /api/v1',
  'GET /api/v1/',
  // A host that is locked out has no other way to ask.
  'GET /api/v1/cluster/removal-notice',
  'GET /api/v1/setup',
  'POST /api/v1/setup',
  'POST /api/v1/session',
  'GET /api/v1/session/single-sign-on',
  'POST /api/v1/session/single-sign-on',
  'GET /api/v1/session/saml',
  'POST /api/v1/session/saml',
  'POST /api/v1/session/saml/acs',
  'GET /api/v1/openapi.json',
  'GET /healthz',
])

interface Description {
  paths: Record<string, Record<string, unknown>>
}

/** Every route as method and path, with an unused id instead of each parameter. */
function routesOf(description: Description): { method: string; path: string }[] {
  return Object.entries(description.paths).flatMap(([template, methods]) => {
    const path = template.replaceAll(/\{[^}]+\}/g, '01900000-0000-7000-8000-000000000000')
    return Object.keys(methods).map(method => ({ method: method.toUpperCase(), path }))
  })
}

/** From the setup code on the console to the dashboard in the browser. */
export function setupStage(context: StageContext): void {
  describe('setup', () => {
    it('is refused without the code from the console', async () => {
      const body = { setupCode: 'GUESSED', password: PASSWORD, hostName: HOST_NAME }
      const answer = await context.api.call<ErrorBody>('POST', '/api/v1/setup', { body })
      expect(answer).toMatchObject({ status: 403, body: { code: 'forbidden' } })
      expect(await context.api.get('/api/v1/setup')).toMatchObject({ required: true })
    })

    it('all other requests are refused before', async () => {
      const answer = await context.api.call<ErrorBody>('GET', '/api/v1/vms')
      expect(answer).toMatchObject({ status: 403, body: { code: 'setup_required' } })
    })

    it('is completed in the browser with the code on the serial console', async () => {
      const { page } = context.visitor
      const { machine } = context
      expect(await machine.console()).toContain(machine.setupCode)
      await page.goto('/', { timeout: TASK_MS })
      await page.getByLabel('Setup code').fill(machine.setupCode)
      await page.getByLabel("Administrator's password").fill(PASSWORD)
      await page.getByLabel('Repeat the password').fill(PASSWORD)
      await page.getByLabel('Host name').fill(HOST_NAME)
      await page.getByRole('button', { name: 'Set up this host' }).click()
      await page.getByRole('heading', { name: 'Dashboard' }).waitFor({ timeout: TASK_MS })
      expect(await context.run('hostname')).toBe(HOST_NAME)
    })

    it('works once, and the password logs in', async () => {
      const body = { setupCode: context.machine.setupCode, password: 'another long password', hostName: 'other' }
      expect((await context.api.call('POST', '/api/v1/setup', { body })).status).toBe(409)
      await context.api.login(PASSWORD)
      expect(await context.api.get('/api/v1/session')).toMatchObject({ username: 'admin', hostName: HOST_NAME })
    })

    it('removes the code from the console', async () => {
      await until(
        'the console no longer shows the code',
        async () => {
          return !(await context.run('cat /run/limiquantix/console.txt')).includes(context.machine.setupCode)
        },
        { deadlineMs: 30_000 },
      )
    })

    it('refuses everyone else: every route in its own description responds with 401', async () => {
      const routes = routesOf(await context.api.get<Description>('/api/v1/openapi.json'))
      const nobody = context.api.as()
      const wrong: string[] = []
      const closed = routes.filter(({ method, path }) => !PUBLIC.has(`${method} ${path}`))
      for (const { method, path } of closed) {
        const body = method === 'GET' || method === 'DELETE' ? {} : { body: {} }
        const answer = await nobody.call<ErrorBody | undefined>(method, path, body)
        if (answer.status !== 401 || answer.body?.code !== 'unauthenticated') {
          wrong.push(`${method} ${path}: ${answer.status}`)
        }
      }
      expect(wrong).toEqual([])
      expect(closed.length).toBeGreaterThan(40)
      for (const route of BY_CODE) {
        const [method = '', path = ''] = route.split(' ')
        const { status } = await nobody.call(method, path, { body: { token: 'guessed', code: 'AAAA-AAAA' } })
        expect([route, status >= 400 && status < 500]).toEqual([route, true])
      }
    })

    it('rejects a forged token and a forged cookie', async () => {
      const token = context.api.as('lqx_forged')
      expect((await token.call('GET', '/api/v1/vms')).status).toBe(401)
      const cookie = context.api.as()
      cookie.cookie = '__Host-lqx=forged'
      expect((await cookie.call('GET', '/api/v1/vms')).status).toBe(401)
    })
  })
}
