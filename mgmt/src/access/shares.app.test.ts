import { once } from 'node:events'
import type { ClientRequest, IncomingMessage } from 'node:http'
import { Agent, request } from 'node:https'
import type { AddressInfo, Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'
import { WebSocket } from 'ws'
import { EVENT_STREAMS } from '../core/events/event.routes.ts'
import { CONNECTIONS, REQUESTS } from '../core/http/caller-limits.ts'
import { RUNNING_TASKS } from '../core/tasks/task-runner.ts'
import { apiClient } from '../testing/api-client.ts'
import { type TestApp, testApp } from '../testing/app.ts'
import { created, tokenWith } from '../testing/tenants.ts'
import { CONSOLES } from '../vms/console/console-sessions.ts'

/** Users of the project acme exhaust each limit, from the same address as zenith and the administrator, who go on working. */

interface Caller {
  headers: { authorization: string }
  vmId: string
}

let t: TestApp
let port: number
let admin: Caller
let zoe: Caller
/** Two personal tokens of the user ana, and two other tokens of her project. */
let ana: Caller
let anaAgain: Caller
let al: Caller
let abe: Caller
const open: { destroy(): unknown }[] = []

const times = <T>(count: number, make: (index: number) => T) => Array.from({ length: count }, (_, index) => make(index))

beforeAll(async () => {
  t = await testApp({ host: 'alpha', tls: true })
  await t.logIn()
  await t.app.listen({ host: '127.0.0.1', port: 0 })
  port = (t.app.server.address() as AddressInfo).port
  const headers = await t.token('administrator')
  const api = apiClient(t, headers)
  const vmIn = async (projectId: string) => {
    if (projectId !== 'default') await created(api, '/projects', { name: projectId, poolIds: ['local'] })
    return (
      await api.createVm({ name: `${projectId}-vm`, projectId, memoryMiB: 256, disks: [{ sizeGiB: 1 }], start: true })
    ).id
  }
  const caller = (own: Caller['headers'], vmId: string) => ({ headers: own, vmId })
  const grantOn = (projectId: string) => ({ roleId: 'administrator', projectId })
  admin = caller(headers, await vmIn('default'))
  const zenithVmId = await vmIn('zenith')
  zoe = caller(await tokenWith(api, 'zoe', grantOn('zenith')), zenithVmId)
  const vmId = await vmIn('acme')
  al = caller(await tokenWith(api, 'al', grantOn('acme')), vmId)
  abe = caller(await tokenWith(api, 'abe', { roleId: 'administrator', vmId }), vmId)
  await created(api, '/users', { name: 'ana', role: 'none', password: 'q7 long enough 4 us' })
  await created(api, '/grants', { user: 'ana', ...grantOn('acme') })
  const personal = async (name: string) => {
    const wanted = { name: `ana/${name}`, role: 'none', expiresInDays: null } as const
    const { secret } = await t.deps.tokens.create(wanted, { owner: 'ana', personal: true })
    return caller({ authorization: `Bearer ${secret}` }, vmId)
  }
  ana = await personal('one')
  anaAgain = await personal('two')
})
afterEach(async () => {
  for (const each of open.splice(0)) each.destroy()
  vi.restoreAllMocks()
  await expect.poll(() => new Promise(resolve => t.app.server.getConnections((_, count) => resolve(count)))).toBe(0)
})
afterAll(() => t.close())

function newAgent(): Agent {
  const agent = new Agent({ keepAlive: true, rejectUnauthorized: false })
  open.push(agent)
  return agent
}

/** Begins a request, by default on a connection of its own, which stays open. */
function begin({ headers }: Caller, path: string, method = 'GET', agent = newAgent()): ClientRequest {
  return request({ host: '127.0.0.1', port, path: `/api/v1${path}`, method, headers, agent }).on('error', () => {})
}

async function responseTo(caller: Caller, path: string): Promise<IncomingMessage> {
  const [response] = await once(begin(caller, path).end(), 'response')
  return response.on('error', () => {})
}
const statusOf = async (caller: Caller, path: string) => (await responseTo(caller, path)).resume().statusCode

/** Returns a function that sends POST requests over one connection. */
function poster() {
  const agent = newAgent()
  return async (by: Caller, path: string, body: object = {}) => {
    const sent = begin(by, path, 'POST', agent).setHeader('content-type', 'application/json')
    const [response] = await once(sent.end(JSON.stringify(body)), 'response')
    return { status: response.statusCode, body: await text(response) }
  }
}

/** Fills the share of ana, then that of her project, with what `tryOne` opens. */
async function expectShares(limits: { perUser: number; perProject: number }, tryOne: (by: Caller) => Promise<boolean>) {
  const fill = async (count: number, callerOf: (index: number) => Caller) => {
    for (let index = 0; index < count; index++) expect(await tryOne(callerOf(index)), `number ${index}`).toBe(true)
  }
  await fill(limits.perUser, index => (index % 2 === 0 ? ana : anaAgain))
  expect(await tryOne(anaAgain), 'a user beyond their share').toBe(false)
  await fill(limits.perProject - limits.perUser, () => al)
  expect(await tryOne(abe), 'a project beyond its share').toBe(false)
  expect(await tryOne(zoe), 'another project').toBe(true)
  expect(await tryOne(admin), 'an administrator').toBe(true)
}

it('event streams', async () => {
  await expectShares(EVENT_STREAMS, async by => (await statusOf(by, '/events')) === 200)
})

it('consoles', async () => {
  await expectShares(CONSOLES, async ({ headers, vmId }) => {
    const url = `wss://127.0.0.1:${port}/api/v1/vms/${vmId}/console/vnc`
    const socket = new WebSocket(url, { headers, rejectUnauthorized: false }).on('error', () => {})
    open.push({ destroy: () => socket.terminate() })
    const refusal = once(socket, 'close').then(([, reason]) => String(reason))
    const outcome = await Promise.race([once(socket, 'message').then(() => 'open'), refusal])
    expect(outcome).toMatch(/^open$|^Too many consoles/)
    return outcome === 'open'
  })
})

it('requests in progress', async () => {
  const { service } = t.deps.features.vms
  const answered = Promise.withResolvers<Buffer>()
  let arrive = () => {}
  vi.spyOn(service, 'screenshot').mockImplementation(() => {
    arrive()
    return answered.promise
  })
  await expectShares(REQUESTS, async by => {
    const arrived = new Promise<void>(resolve => {
      arrive = resolve
    })
    const refused = responseTo(by, `/vms/${by.vmId}/screenshot`).catch(() => undefined)
    const response = await Promise.race([arrived, refused])
    if (response) expect(response).toMatchObject({ statusCode: 429, headers: { 'retry-after': '1' } })
    return !response
  })
  answered.resolve(Buffer.alloc(0))
})

it.each(['/vms', '/hosts'])('idle connections after a request for %s', async path => {
  const idleConnection = async (by: Caller) => {
    const response = await responseTo(by, path)
    const { socket } = response
    await once(response.resume(), 'end')
    return socket
  }
  const others = [await idleConnection(zoe), await idleConnection(admin)]
  const own: Socket[] = []
  for (let index = 0; index < CONNECTIONS.perUser + 2; index++) own.push(await idleConnection(ana))
  await expect.poll(() => own.filter(({ destroyed }) => destroyed)).toEqual(own.slice(0, 2))
  expect(others.filter(({ destroyed }) => destroyed)).toEqual([])
})

it('running tasks', async () => {
  const { tasks } = t.deps.core
  const end = Promise.withResolvers<void>()
  const run = (requestor: string, count: number) =>
    Promise.all(
      times(count, () => tasks.start({ kind: 'test', title: 'Wait', targets: [], requestor }, () => end.promise)),
    )
  const post = poster()
  const snapshotStatus = async (by: Caller) => (await post(by, `/vms/${by.vmId}/snapshots`, { name: 'now' })).status
  const started = await run('token:ana/one', RUNNING_TASKS.perUser)
  expect(await snapshotStatus(anaAgain)).toBe(429)
  started.push(...(await run('token:al', RUNNING_TASKS.perProject - RUNNING_TASKS.perUser)))
  expect(await snapshotStatus(abe)).toBe(429)
  for (const other of [zoe, admin]) expect(await snapshotStatus(other)).toBe(202)
  end.resolve()
  for (const { id } of started) await tasks.wait(id)
  expect(await snapshotStatus(ana)).toBe(202)
})

it('security groups', async () => {
  const post = poster()
  const add = (by: Caller, name: string) => post(by, '/security-groups', { name })
  for (let index = 0; index < 250; index++) expect((await add(al, `group-${index}`)).status).toBe(201)
  expect((await add(ana, 'more')).body).toContain('The limit of 250 security groups has been reached in this project')
  for (const other of [zoe, admin]) expect((await add(other, 'more')).status).toBe(201)
})

it('the space that announced uploads are going to need', async () => {
  const { availableBytes } = (await apiClient(t, admin.headers).get('/pools/local')).state
  const post = poster()
  const announce = async (by: Caller, name: string) =>
    (await post(by, '/uploads', { name, sizeBytes: Math.floor(availableBytes * 0.6) })).status
  expect(await announce(ana, 'first')).toBe(201)
  expect(await announce(al, 'second')).toBe(507)
  for (const other of [zoe, admin]) expect(await announce(other, 'first')).toBe(201)
})
