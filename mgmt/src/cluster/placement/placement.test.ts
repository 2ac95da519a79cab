import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { type TestHost, testCluster } from '../../testing/cluster.ts'

describe('a new VM without a requested host', () => {
  let cluster: Awaited<ReturnType<typeof testCluster>>
  let [alpha, bravo]: TestHost[] = []
  let headers: { authorization: string }
  beforeAll(async () => {
    cluster = await testCluster(['alpha', 'bravo'])
    ;[alpha, bravo] = cluster.hosts
    headers = (await alpha?.token('administrator')) ?? expect.fail('there is no host')
  }, 60_000)
  afterAll(() => cluster.close())

  const create = async (body: object, more = {}) => {
    const response = await alpha?.send('POST', '/api/v1/vms', { ...headers, ...more }, body)
    if (response === undefined) return expect.fail('there is no host')
    return { status: response.statusCode, headers: response.headers, body: response.json() }
  }
  const vmsOf = (host: TestHost | undefined) => host?.deps.features.vms.service.list().map(({ name }) => name)
  const logOf = async (taskId: string) => {
    const { log } = (await alpha?.send('GET', `/api/v1/tasks/${taskId}`, headers))?.json() ?? {}
    return log.map(({ message }: { message: string }) => message)
  }

  it('is placed on the one with the most free resources, and its task says why', async () => {
    const first = await create({ name: 'first', disks: [{ sizeGiB: 1 }] })
    expect(first.status).toBe(202)
    expect(await logOf(first.body.taskId)).toContainEqual(
      expect.stringMatching(/^Placed on alpha, the least loaded of 2 suitable hosts/),
    )
    await expect.poll(async () => (await alpha?.send('GET', '/api/v1/vms', headers))?.json().total).toBe(1)
    const second = await create({ name: 'second', disks: [{ sizeGiB: 1 }] })
    expect(await logOf(second.body.taskId)).toContainEqual(expect.stringMatching(/^Placed on bravo/))
    expect([vmsOf(alpha), vmsOf(bravo)]).toEqual([['first'], ['second']])
  })

  it('has the processor that both hosts have, unless another is chosen: then it is placed where that is', async () => {
    const { body } = await create({ name: 'movable' })
    await expect
      .poll(async () => (await alpha?.send('GET', `/api/v1/vms/${body.resourceId}`, headers))?.json().config?.cpuModel)
      .toBe('cluster')
    const { body: newer } = await create({ name: 'newer', cpuModel: 'x86-64-v3' })
    expect(await logOf(newer.taskId)).toContainEqual(expect.stringMatching(/^Placed on alpha, the only suitable host/))
  })

  it('is created once when the request is repeated, whichever host receives it', async () => {
    const key = { 'idempotency-key': newId() }
    const [first, again] = [await create({ name: 'third' }, key), await create({ name: 'third' }, key)]
    expect([again.status, again.body, again.headers['idempotency-replayed']]).toEqual([202, first.body, 'true'])
    expect((await create({ name: 'third' })).body.code).toBe('name_taken')
  })

  it('is refused with the reasons against each host', async () => {
    const { status, body } = await create({ name: 'huge', memoryMiB: 900 * 1024 })
    expect([status, body.code]).toEqual([409, 'illegal_state'])
    expect(body.message).toMatch(
      /^No host is suitable for "huge": alpha has .* of memory free, but 903.5 GiB are needed; bravo has/,
    )
  })

  it('is validated like any other', async () => {
    const { status, body } = await create({ name: 'odd', cpus: 'many' })
    expect([status, body.code]).toEqual([400, 'invalid_request'])
  })
})
