import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { z } from 'zod'
import { PERMISSIONS } from '../../mgmt/src/core/api/permissions.ts'
import { servedBy } from '../../mgmt/src/core/api/serving.rules.ts'
import { kindsNamed } from '../../mgmt/src/core/kinds/registry.ts'
import type { TestApp } from '../../mgmt/src/testing/app.ts'
import { appWithRoutes, type Route } from '../../mgmt/src/testing/route-table.ts'

let routes: Route[]
let built: TestApp

beforeAll(async () => {
  const app = await appWithRoutes()
  built = app
  routes = app.routes
})
afterAll(() => built.close())

const namesOf = (list: Route[]) => list.map(({ name }) => name).sort()
const changes = ({ method }: Route) => method !== 'GET'
/** Consoles, pictures, archives and event streams are not JSON. */
const isBytes = ({ options }: Route) => options.websocket === true || options.schema?.produces !== undefined

describe('every route', () => {
  it('is found', () => {
    expect(routes.length).toBeGreaterThan(40)
    expect(new Set(namesOf(routes)).size).toBe(routes.length)
  })

  it('states a permission that exists', () => {
    const known: readonly unknown[] = PERMISSIONS
    expect(namesOf(routes.filter(({ options }) => !known.includes(options.config?.permission)))).toEqual([])
  })

  it('that changes something states its name in the audit log', () => {
    const silent = routes.filter(
      route => changes(route) && !/^[a-z-]+(\.[a-z-]+)*$/.test(route.options.config?.audit ?? ''),
    )
    expect(namesOf(silent)).toEqual([])
  })

  it('that only reads leaves no audit record', () => {
    const noisy = routes.filter(
      route => !changes(route) && !isBytes(route) && route.options.config?.audit !== undefined,
    )
    expect(namesOf(noisy)).toEqual([])
  })

  it('has a schema for its response, and a summary of one line', () => {
    const bare = routes.filter(route => {
      const schema = route.options.schema
      const answers = Object.keys(schema?.response ?? {}).some(code => /^[23]/.test(code))
      return schema?.summary === undefined || !(answers || isBytes(route))
    })
    expect(namesOf(bare)).toEqual([])
  })

  it('has an operation id of its own, in camel case', () => {
    const ids = routes.map(({ options }) => options.schema?.operationId ?? '')
    expect(namesOf(routes.filter((_, index) => !/^[a-z]+([A-Z][a-z0-9]+)+$/.test(ids[index] ?? '')))).toEqual([])
    expect(ids.filter((id, index) => ids.indexOf(id) !== index)).toEqual([])
  })

  it('with parameters in its path has a schema for them', () => {
    const bare = routes.filter(({ url, options }) => url.includes(':') && options.schema?.params === undefined)
    expect(namesOf(bare)).toEqual([])
  })

  it('lives below /api/v1, except what other systems look for elsewhere', () => {
    const others = routes.filter(({ url }) => !url.startsWith('/api/v1'))
    expect(namesOf(others)).toEqual(['GET /healthz', 'GET /metrics'])
  })
})

describe('in a cluster', () => {
  const by = ({ method, url, options }: Route) => options.config?.servedBy ?? servedBy(method, url)

  /** All hosts share the cluster, and each joins or leaves it itself. */
  const isOfClusters = ({ url }: Route) => url.startsWith('/api/v1/cluster')
  /** Its declaration says that no host owns it. */
  const isOfSharedKind = ({ url }: Route) => {
    const kinds = kindsNamed(url.split('/')[3] ?? '')
    return kinds.length > 0 && kinds.every(({ isOwned }) => !isOwned)
  }

  it('every route is served by a host that its path or the route itself names', () => {
    expect(namesOf(routes.filter(route => by(route) === undefined))).toEqual([])
  })

  it('the host that receives a request only changes its own resources, or shared ones', () => {
    const others = routes.filter(route => !isOfClusters(route) && !isOfSharedKind(route))
    expect(namesOf(others.filter(route => changes(route) && by(route) === 'any'))).toEqual([
      'DELETE /api/v1/account/tokens/:id',
      'DELETE /api/v1/session',
      'DELETE /api/v1/tokens/:id',
      'DELETE /api/v1/users/:name',
      'PATCH /api/v1/users/:name',
      'POST /api/v1/account/actions/change-password',
      'POST /api/v1/account/tokens',
      'POST /api/v1/account/two-factor/actions/add-passkey',
      'POST /api/v1/account/two-factor/actions/add-totp',
      'POST /api/v1/account/two-factor/actions/begin-passkey',
      'POST /api/v1/account/two-factor/actions/begin-totp',
      'POST /api/v1/account/two-factor/actions/remove-factor',
      'POST /api/v1/account/two-factor/actions/replace-recovery-codes',
      'POST /api/v1/alerts/:id/actions/acknowledge',
      'POST /api/v1/audit/actions/verify',
      'POST /api/v1/session',
      'POST /api/v1/session/saml',
      'POST /api/v1/session/saml/acs',
      'POST /api/v1/session/single-sign-on',
      'POST /api/v1/settings/security/actions/apply-recommended',
      'POST /api/v1/setup',
      'POST /api/v1/setup/actions/join',
      'POST /api/v1/tokens',
      'POST /api/v1/users',
      'POST /api/v1/users/:name/actions/reset-password',
      'POST /api/v1/users/:name/actions/reset-two-factor',
      // It opens a port here.
      'POST /api/v1/vms/:id/console/viewer',
      'PUT /api/v1/account/ssh-keys',
      'PUT /api/v1/prices',
      'PUT /api/v1/settings/audit-retention',
      'PUT /api/v1/settings/customer-port',
      'PUT /api/v1/settings/downloads',
      'PUT /api/v1/settings/ldap',
      'PUT /api/v1/settings/memory',
      'PUT /api/v1/settings/proxy',
      'PUT /api/v1/settings/recycle-bin',
      'PUT /api/v1/settings/saml',
      'PUT /api/v1/settings/security',
      'PUT /api/v1/settings/single-sign-on',
      'PUT /api/v1/settings/two-factor',
      'PUT /api/v1/settings/update-feed',
    ])
  })
})

describe('without a login', () => {
  it('only the necessary routes are open', () => {
    expect(namesOf(routes.filter(({ options }) => options.config?.permission === 'public'))).toEqual([
      'GET /api/v1',
      // For hosts that have a former key of the cluster.
      'GET /api/v1/cluster/removal-notice',
      'GET /api/v1/openapi.json',
      'GET /api/v1/session/saml',
      'GET /api/v1/session/single-sign-on',
      'GET /api/v1/setup',
      'GET /healthz',
      // Hosts that prove their authorisation with a code.
      'POST /api/v1/cluster/pairing',
      'POST /api/v1/cluster/pairing/admission',
      'POST /api/v1/cluster/pairing/join',
      'POST /api/v1/cluster/pairing/overview',
      'POST /api/v1/cluster/pairing/plan',
      'POST /api/v1/session',
      'POST /api/v1/session/saml',
      'POST /api/v1/session/saml/acs',
      'POST /api/v1/session/single-sign-on',
      'POST /api/v1/setup',
      'POST /api/v1/setup/actions/join',
    ])
  })

  it('all others refuse before they read the request', async () => {
    const closed = routes.filter(({ options }) => options.config?.permission !== 'public')
    for (const { name, method, url } of closed) {
      const path = url.replaceAll(/:[a-zA-Z]+/g, 'no-such-thing')
      const headers = { 'content-type': 'application/json' }
      const request = {
        method: method as 'POST',
        url: path,
        headers,
        ...(method === 'GET' ? {} : { payload: '{"odd":' }),
      }
      const answer = await built.app.inject(request)
      expect([401, 403], `${name} answered ${answer.statusCode}: ${answer.body}`).toContain(answer.statusCode)
    }
  })
})

it('no request body may have unknown properties', () => {
  const isLoose = ({ anyOf, oneOf, type, additionalProperties }: z.core.JSONSchema.JSONSchema): boolean =>
    (anyOf ?? oneOf)?.some(isLoose) ?? (type === 'object' && additionalProperties !== false)
  const bodies = routes.flatMap(({ name, options: { schema } }) =>
    schema?.body instanceof z.ZodType ? [{ name, body: schema.body }] : [],
  )
  expect(bodies.length).toBeGreaterThan(40)
  const loose = bodies.filter(({ body }) => isLoose(z.toJSONSchema(body, { io: 'input', unrepresentable: 'any' })))
  expect(loose.map(({ name }) => name)).toEqual([])
})
