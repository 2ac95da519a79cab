import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { type TestHost, testCluster } from '../../testing/cluster.ts'

const LAG_MS = 300

let cluster: Awaited<ReturnType<typeof testCluster>>
let alpha: TestHost
let bravo: TestHost
let headers: { authorization: string }

beforeAll(async () => {
  cluster = await testCluster(['alpha', 'bravo'])
  ;[alpha, bravo] = cluster.hosts as [TestHost, TestHost]
  headers = await alpha.token('administrator')
}, 60_000)
afterEach(() => Promise.all(cluster.hosts.map(({ deps }) => deps.core.store.exchange(async () => cluster.store))))
afterAll(() => cluster.close())

/** Hides all later records from a host, until `lagMs` after the first read that missed one. */
async function lag({ deps }: TestHost, lagMs: number) {
  const { store } = cluster
  const { revision } = await store.list('/', { limit: 1 })
  let until: number | undefined
  const isHidden = (at = 0) => {
    if (at <= revision) return false
    until ??= performance.now() + lagMs
    return performance.now() < until
  }
  await deps.core.store.exchange(async () => ({
    ...store,
    get: key => store.get(key).then(entry => (isHidden(entry?.createRevision) ? undefined : entry)),
    async list(prefix, options) {
      const page = await store.list(prefix, options)
      if (!isHidden(page.revision)) return page
      return { revision, entries: page.entries.filter(entry => entry.createRevision <= revision) }
    },
  }))
}

const create = (body: object) => alpha.send('POST', '/api/v1/vms', headers, body)

it('a client finds the VM that it has just created on another host', async () => {
  await lag(alpha, LAG_MS)
  const created = await create({ name: 'web', hostId: bravo.id })
  expect(created.headers).not.toHaveProperty('x-lqx-revision')
  expect((await alpha.send('GET', '/api/v1/vms/web', headers)).json()).toMatchObject({ id: created.json().resourceId })
})

it('another host knows the folder that the client has just created', async () => {
  await lag(bravo, LAG_MS)
  const folder = await alpha.send('POST', '/api/v1/folders', headers, { name: 'Shop' })
  const created = await create({ name: 'shop', hostId: bravo.id, folderId: folder.json().id })
  expect(created.statusCode, created.body).toBe(202)
})

it('a host whose copy is stuck still forwards requests', async () => {
  await lag(alpha, Number.POSITIVE_INFINITY)
  expect((await create({ name: 'db', hostId: bravo.id })).statusCode).toBe(202)
})
