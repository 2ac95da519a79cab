import type { HTTPMethods } from 'fastify'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type TestApp, testApp } from '../../testing/app.ts'
import { may, PERMISSIONS, type Permission, ROLES } from '../api/permissions.ts'

interface Operation {
  method: HTTPMethods
  url: string
  permission: Permission
}

/** Never ends, so it never responds to an injected request. */
const isStream = ({ url }: Operation): boolean => /\/(events|logs\/follow)$/.test(url)

const isPermission = (value: unknown): value is Permission => PERMISSIONS.some(permission => permission === value)

/** Every route, read from the published description. */
async function operationsOf(t: TestApp): Promise<Operation[]> {
  const { paths } = (await t.send('GET', '/api/v1/openapi.json')).json()
  return Object.entries<object>(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => {
      const permission: unknown = (operation as Record<string, unknown>)['x-permission']
      if (!isPermission(permission)) throw new Error(`${method} ${path} publishes no permission`)
      const url = path.replaceAll(/\{[^}]+\}/g, '0198c0de-0000-7000-8000-000000000000')
      return { method: method.toUpperCase() as HTTPMethods, url, permission }
    }),
  )
}

describe('the route table', () => {
  let t: TestApp
  let operations: Operation[]
  beforeAll(async () => {
    t = await testApp()
    await t.logIn()
    operations = await operationsOf(t)
  })
  afterAll(() => t.close())

  /** Status of a request with an empty body: what matters is whether authentication lets it through. */
  const status = async ({ method, url }: Operation, headers: object) => {
    const payload = method === 'GET' || method === 'DELETE' ? undefined : {}
    return (await t.send(method, url, headers, payload)).statusCode
  }
  const closed = () => operations.filter(operation => operation.permission !== 'public')

  it('includes the routes of all features', () => {
    const urls = operations.map(operation => operation.url)
    for (const url of ['/tasks', '/tokens', '/hosts', '/volumes', '/images', '/audit', '/session']) {
      expect(urls).toContain(`/api/v1${url}`)
    }
  })

  it('requires a login', async () => {
    for (const operation of closed()) {
      expect([operation.method, operation.url, await status(operation, {})]).toEqual([
        operation.method,
        operation.url,
        401,
      ])
    }
  })

  it('treats a path with a trailing slash like the path without it', async () => {
    const viewer = await t.token('viewer')
    for (const operation of operations.filter(each => !isStream(each))) {
      const { method, url } = operation
      for (const headers of operation.permission === 'public' ? [viewer] : [{}, viewer]) {
        const withSlash = await status({ ...operation, url: `${url}/` }, headers)
        expect([method, url, withSlash]).toEqual([method, url, await status(operation, headers)])
      }
    }
    expect((await t.send('GET', '/api/v1/vms//?name=a/', viewer)).json()).toMatchObject({ items: [] })
    expect((await t.send('GET', '/healthz/', {})).statusCode).toBe((await t.send('GET', '/healthz', {})).statusCode)
  })

  it('audits such a request under the same target', async () => {
    const headers = await t.token('administrator')
    const vm = 'vms/0198c0de-0000-7000-8000-000000000001'
    await t.send('POST', `/api/v1/${vm}/actions/start/`, headers, {})
    const { items } = (await t.send('GET', '/api/v1/audit?limit=1', headers)).json()
    expect(items).toMatchObject([{ action: 'vm.start', target: vm }])
  })

  it.each(ROLES)('gives the role %s exactly its permissions', async role => {
    const headers = await t.token(role)
    for (const operation of closed()) {
      // A stream never ends, and a console requires a WebSocket.
      if (isStream(operation) && may(role, operation.permission)) continue
      // Signing out or changing the password needs a session: 403 whatever the role.
      if (operation.permission === 'self') continue
      const response = await status(operation, headers)
      const refused = response === 403 || response === 401
      expect([operation.method, operation.url, role, refused]).toEqual([
        operation.method,
        operation.url,
        role,
        !may(role, operation.permission),
      ])
    }
  })

  it('never responds with a server error, whatever is missing', async () => {
    const headers = await t.token('administrator')
    for (const operation of operations) {
      if (isStream(operation)) continue
      const response = await status(operation, headers)
      expect([operation.method, operation.url, response < 500]).toEqual([operation.method, operation.url, true])
    }
  })

  it('the service does not start if a route declares no permission or no audit action', async () => {
    const { authenticateRequests } = await import('./authentication.ts')
    const { default: Fastify } = await import('fastify')
    const app = Fastify()
    authenticateRequests(app, { identify: () => undefined, setupDone: async () => true, allowedOrigins: [] })
    expect(() => app.get('/open', () => '')).toThrow('declares no permission')
    expect(() => app.post('/change', { config: { permission: 'vms:write' } }, () => '')).toThrow(
      'declares no audit action',
    )
  })
})
