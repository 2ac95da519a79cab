import { once } from 'node:events'
import { connect as connectHttp2 } from 'node:http2'
import { request } from 'node:https'
import { type AddressInfo, createServer } from 'node:net'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type ApiClient, apiClient } from '../../testing/api-client.ts'
import { TEST_PASSWORD, type TestApp, testApp } from '../../testing/app.ts'
import { freePort } from '../../testing/ports.ts'
import { operationsOfMembers } from '../../testing/route-table.ts'
import { created, tokenWith } from '../../testing/tenants.ts'

const OF_MEMBERS = await operationsOfMembers()

/** The tests build on each other. */

const PASSWORD = 'q7 long enough 4 us'
let t: TestApp
let admin: ApiClient
let adminSession: object
let customerToken: object
let port: number
let managementPort: number

const set = (settings: object) => admin.send('PUT', '/settings/customer-port', settings)

async function begin(at: number, method: string, path: string, headers: object = {}, body?: object) {
  const all = { ...headers, ...(body && { 'content-type': 'application/json' }) }
  const options = { host: '127.0.0.1', port: at, method, path, headers: all, rejectUnauthorized: false, agent: false }
  const [response] = await once(request(options).end(body && JSON.stringify(body)), 'response')
  return response
}
async function call(...wanted: Parameters<typeof begin>) {
  const response = await begin(...wanted)
  return { status: response.statusCode, cookie: response.headers['set-cookie']?.[0], body: await text(response) }
}
const logIn = (at: number, username: string, password: string) =>
  call(at, 'POST', '/api/v1/session', {}, { username, password })
const statusAt = async (at: number, headers: object) => (await call(at, 'GET', '/api/v1/vms', headers)).status

beforeAll(async () => {
  t = await testApp({ host: 'alpha', tls: true })
  adminSession = await t.logIn()
  await t.app.listen({ host: '127.0.0.1', port: 0 })
  managementPort = (t.app.server.address() as AddressInfo).port
  port = await freePort()
  admin = apiClient(t, await t.token('administrator'))
  await created(admin, '/projects', { name: 'acme' })
  await created(admin, '/users', { name: 'ana', role: 'none', password: PASSWORD })
  await created(admin, '/grants', { user: 'ana', roleId: 'administrator', projectId: 'acme' })
  customerToken = await tokenWith(admin, 'acme', { roleId: 'administrator', projectId: 'acme' })
})
afterAll(() => t.close())

it('is closed by default', async () => {
  expect(await admin.get('/settings/customer-port')).toEqual({ enabled: false, port: 8443, sources: [] })
  expect(t.deps.core.workers.states().find(({ name }) => name === 'customer-port')?.lastSuccessAt).toBeFalsy()
  await expect(statusAt(port, customerToken)).rejects.toMatchObject({ code: 'ECONNREFUSED' })
  expect((await set({ enabled: true, port })).statusCode).toBe(200)
})

it('serves the sessions and tokens of customers', async () => {
  const { status, cookie } = await logIn(port, 'ana', PASSWORD)
  expect(status).toBe(200)
  for (const headers of [{ cookie: cookie?.split(';')[0] }, customerToken])
    expect(await statusAt(port, headers)).toBe(200)
})

it('has no other routes than those of members and their login', async () => {
  const { paths } = JSON.parse((await call(port, 'GET', '/api/v1/openapi.json')).body)
  const found: string[] = []
  const session = connectHttp2(`https://127.0.0.1:${port}`, { rejectUnauthorized: false })
  for (const [path, methods] of Object.entries<Record<string, { operationId: string }>>(paths))
    for (const [method, { operationId }] of Object.entries(methods)) {
      const stream = session.request({ ':method': method.toUpperCase(), ':path': path.replaceAll(/\{\w+\}/g, 'x') })
      const [headers] = await once(stream.end(), 'response')
      stream.close()
      if (headers[':status'] !== 404 && !OF_MEMBERS.has(operationId)) found.push(path.replace('/api/v1', ''))
    }
  session.close()
  expect(found.filter(path => !/^\/(account|sessions?)(\/|$)/.test(path)).sort()).toEqual([
    '',
    '/healthz',
    '/hosts/{id}/sessions/{sessionId}',
    '/openapi.json',
    '/setup',
  ])
})

it('takes no session or token with a permission in the whole installation', async () => {
  const byGrant = await tokenWith(admin, 'auditor', { roleId: 'viewer', installation: true })
  for (const headers of [adminSession, await t.token('administrator'), await t.token('viewer'), byGrant]) {
    expect(await statusAt(port, headers)).toBe(401)
    expect(await statusAt(managementPort, headers)).toBe(200)
  }
})

it('does not reveal that the password of an administrator is right', async () => {
  const messageOf = async (password: string) => {
    const { status, cookie, body } = await logIn(port, 'admin', password)
    return { status, cookie, message: JSON.parse(body).message }
  }
  expect(await messageOf(TEST_PASSWORD)).toEqual(await messageOf('not the password'))
  expect((await logIn(managementPort, 'admin', TEST_PASSWORD)).status).toBe(200)
})

it('ends the stream of a customer who becomes an administrator', async () => {
  const headers = await tokenWith(admin, 'promoted', { roleId: 'viewer', projectId: 'acme' })
  const stream = await begin(port, 'GET', '/api/v1/events', headers)
  expect(stream.statusCode).toBe(200)
  const tokenId = await admin.idOf('/tokens', 'promoted')
  await created(admin, '/grants', { tokenId, roleId: 'administrator', installation: true })
  await once(stream.resume(), 'close')
})

it('stays as it was when the new port is in use or reserved', async () => {
  await using other = createServer().listen(await freePort(), '127.0.0.1')
  await once(other, 'listening')
  const refusal = await set({ enabled: true, port: (other.address() as AddressInfo).port })
  expect(refusal.json().message).toContain('It is in use')
  expect((await set({ enabled: true, port: 5900 })).json().message).toContain('reserved for remote-viewer')
  expect(await admin.get('/settings/customer-port')).toMatchObject({ port })
  expect(await statusAt(port, customerToken)).toBe(200)
})

it('closes its connections when it is disabled', async () => {
  const stream = await begin(port, 'GET', '/api/v1/events', customerToken)
  const closed = new Promise(resolve => stream.on('error', () => {}).once('close', resolve))
  stream.resume()
  await set({ enabled: false, port })
  await closed
  await expect(statusAt(port, customerToken)).rejects.toMatchObject({ code: 'ECONNREFUSED' })
})
