import { afterAll, beforeAll, expect, it } from 'vitest'
import { testApp } from '../../testing/app.ts'
import { testCluster } from '../../testing/cluster.ts'
import { type ClusterIscsi, HostIscsi } from './iscsi.schema.ts'

/** Two hosts of a cluster, which are both connected with one request. */
let cluster: Awaited<ReturnType<typeof testCluster>>
const BACKUP = 'iqn.2026-12.example.nas:backup'
const chap = { user: 'cluster', password: 'correct-password' }
beforeAll(async () => {
  cluster = await testCluster(['alpha', 'bravo'])
})
afterAll(() => cluster.close())

const first = () => cluster.hosts[0] ?? expect.fail('no host')
const send = async (method: 'GET' | 'POST' | 'DELETE', path: string, body?: object) =>
  await first().send(method, `/api/v1/cluster/iscsi${path}`, await first().token('administrator'), body)
const ended = async (response: Awaited<ReturnType<typeof send>>) => {
  expect(response.statusCode).toBe(202)
  return await first().deps.core.tasks.wait(response.json().taskId)
}
const get = async (): Promise<ClusterIscsi> => (await send('GET', '')).json()

it('a wrong password is reported by the first host, and no other one is asked to connect', async () => {
  const wrong = { target: BACKUP, portals: ['10.0.0.5'], chap: { ...chap, password: 'wrong' } }
  expect((await ended(await send('POST', '/targets', wrong))).error?.message).toContain('rejected this host')
  expect((await get()).targets).toEqual([])
})

it('all hosts are connected with one request, each under its own name', async () => {
  const task = await ended(await send('POST', '/targets', { target: BACKUP, portals: ['10.0.0.5'], chap }))
  expect([task.status, task.log.map(({ message }) => message)]).toEqual([
    'succeeded',
    expect.arrayContaining(['alpha is connected', 'bravo is connected']),
  ])
  const response = await send('GET', '')
  expect(response.body).not.toContain(chap.password)
  const { hosts, targets }: ClusterIscsi = response.json()
  expect(new Set(hosts.map(({ initiatorName }) => initiatorName)).size).toBe(2)
  expect(targets).toMatchObject([{ target: BACKUP, user: 'cluster' }])
  expect(targets[0]?.hosts.map(({ state }) => state)).toEqual(['connected', 'connected'])
})

it('a host that does not respond is shown as such', async () => {
  const bravo = cluster.hosts[1] ?? expect.fail('no host')
  await bravo.cutOff()
  await expect.poll(async () => (await get()).targets[0]?.hosts.map(({ state }) => state)).toContain('unknown')
  await bravo.reconnect()
  await expect.poll(async () => (await get()).targets[0]?.hosts.map(({ state }) => state)).not.toContain('unknown')
})

it('all hosts are disconnected with one request', async () => {
  const [target] = (await get()).targets
  expect((await ended(await send('DELETE', `/targets/${target?.id}`))).error).toBeNull()
  expect((await get()).targets).toEqual([])
  for (const { id, send } of cluster.hosts) {
    const own = await send('GET', `/api/v1/hosts/${id}/iscsi`, await first().token('administrator'))
    expect(HostIscsi.parse(own.json()).targets).toEqual([])
  }
})

/** Sends a request while another task works on a host, which ends once the request's task waits for it. */
async function whileBusy(index: number, request: () => ReturnType<typeof send>) {
  const { id, deps } = cluster.hosts[index] ?? expect.fail('no host')
  const { promise, resolve } = Promise.withResolvers<void>()
  const targets = [{ kind: 'hosts' as const, id, name: 'busy' }]
  await deps.core.tasks.start({ kind: 'host.other', title: 'Other work', targets, requestor: 'admin' }, () => promise)
  const response = await request()
  const path = `/api/v1/tasks/${response.json().taskId}`
  const task = async () => (await first().send('GET', path, await first().token('administrator'))).body
  await expect.poll(task).toMatch(/Waiting for another task|"failed"/)
  resolve()
  return await ended(response)
}

it.each([
  ['this host', 0],
  ['another host', 1],
])('connecting and disconnecting all hosts wait for a task on %s', async (_, index) => {
  const connect = () => send('POST', '/targets', { target: BACKUP, portals: ['10.0.0.5'], chap })
  expect((await whileBusy(0, connect)).error).toBeNull()
  const [target] = (await get()).targets
  expect(target?.hosts.map(({ state }) => state)).toEqual(['connected', 'connected'])
  expect((await whileBusy(index, () => send('DELETE', `/targets/${target?.id}`))).error).toBeNull()
  expect((await get()).targets).toEqual([])
})

it('two hosts that add the same target at once share one record, and connect to the portals of both', async () => {
  const headers = await first().token('administrator')
  const added = cluster.hosts.map(async ({ send, deps }, index) => {
    const body = { target: BACKUP, portals: [`10.0.${index}.5`], chap }
    const { taskId, resourceId } = (await send('POST', '/api/v1/cluster/iscsi/targets', headers, body)).json()
    expect((await deps.core.tasks.wait(taskId)).error).toBeNull()
    return resourceId
  })
  const ids = await Promise.all(added)
  expect((await get()).targets.flatMap(({ id }) => [id, id])).toEqual(ids)
  for (const { id, send } of cluster.hosts) {
    const own = async () => HostIscsi.parse((await send('GET', `/api/v1/hosts/${id}/iscsi`, headers)).json())
    await expect.poll(async () => (await own()).targets.map(({ portals }) => portals.length)).toEqual([2])
  }
})

it('a service with several simulated hosts connects each of them', async () => {
  const server = await testApp()
  try {
    const admin = await server.token('administrator')
    const body = { target: BACKUP, portals: ['10.0.0.5'], chap }
    const { taskId } = (await server.send('POST', '/api/v1/cluster/iscsi/targets', admin, body)).json()
    const { log } = await server.deps.core.tasks.wait(taskId)
    expect(log.map(({ message }) => message.endsWith('is connected'))).toEqual([true, true, true])
  } finally {
    await server.close()
  }
})
