import { once } from 'node:events'
import { Agent, request } from 'node:https'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { may, type Permission, type Role } from '../../core/api/permissions.ts'
import { newId } from '../../core/lib/id.ts'
import { declaredOperations } from '../../testing/route-table.ts'
import { pairSites, type TestSite, testSite } from '../../testing/sites.ts'

const LONG = { timeout: 300_000 }
const OPERATIONS = (await declaredOperations())
  .filter(({ path }) => path.startsWith('/api/v1'))
  .map(({ method, path, sites, permission }) => ({
    method,
    path: path.slice('/api/v1'.length),
    isOpen: sites === 'open',
    permission: permission as Permission,
  }))
type Operation = (typeof OPERATIONS)[number]

let hq: TestSite
let edge: TestSite
const agent = new Agent({ keepAlive: true, rejectUnauthorized: false })
const ids = new Map<string | undefined, string>()

beforeAll(async () => {
  hq = await testSite('hq')
  edge = await testSite('edge', { seed: 1 })
  await pairSites(hq, edge)
  for (const kind of ['hosts', 'vms', 'pools', 'networks', 'projects', 'sites'])
    ids.set(kind, (await edge.api.get(`/${kind}`)).items[0].id)
}, LONG.timeout)
afterAll(async () => void (await Promise.all([hq.close(), edge.close()])))

/** Changes have a broken body, which is only read once the caller is admitted. */
async function statusOf(
  site: TestSite,
  base: string,
  role: Role,
  { method, path }: Pick<Operation, 'method' | 'path'>,
): Promise<number> {
  const url = base + path.replace('{id}', ids.get(path.split('/')[1]) ?? '{id}').replaceAll(/\{\w+\}/g, newId())
  const body = ['GET', 'HEAD'].includes(method) ? '' : '{'
  const headers = { ...(await site.token(role)), 'content-type': 'application/json', 'content-length': body.length }
  const sent = request({ host: '127.0.0.1', port: site.port, method, path: url, headers, agent }).end(body)
  const [response] = await once(sent, 'response')
  if (response.headers['content-type']?.startsWith('text/event-stream')) response.destroy()
  else await response.toArray()
  return response.statusCode
}

it.each([
  ['administrator', 'administrator', 'administrator'],
  ['operator', 'administrator', 'operator'],
  ['viewer', 'operator', 'viewer'],
  ['none', 'administrator', undefined],
  ['administrator', 'operator', 'operator'],
  ['administrator', 'viewer', 'viewer'],
  ['administrator', null, undefined],
] as const)(
  'every route treats the role %s, through a link that grants %s, as %s',
  LONG,
  async (own, role, effective) => {
    expect((await edge.api.send('PATCH', '/sites/hq', { accepts: { role } })).statusCode).toBe(200)
    const wrong: string[] = []
    let succeeded = 0
    for (const operation of OPERATIONS) {
      const isAllowed = effective !== undefined && may(effective, operation.permission) && operation.isOpen
      const expected = isAllowed ? await statusOf(edge, '/api/v1', effective, operation) : 403
      const status = await statusOf(hq, '/api/v1/sites/edge/api', own, operation)
      if (status !== expected) wrong.push(`${operation.method} ${operation.path}: ${status}, not ${expected}`)
      if (status === 200) succeeded += 1
    }
    expect(wrong).toEqual([])
    if (effective !== undefined) expect(succeeded).toBeGreaterThan(80)
  },
)

it('treats HEAD like GET', LONG, async () => {
  await edge.api.send('PATCH', '/sites/hq', { accepts: { role: 'administrator' } })
  const headOf = (path: string) => statusOf(hq, '/api/v1/sites/edge/api', 'administrator', { method: 'HEAD', path })
  expect([await headOf('/vms'), await headOf('/cluster/code')]).toEqual([200, 403])
  // The proxy to further sites is a route without a declaration.
  expect(await headOf(`/sites/hq/api/vms`)).toBe(403)
})
