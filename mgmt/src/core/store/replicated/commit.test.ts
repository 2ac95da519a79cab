import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { EtcdError } from '../../../system/etcd/client.ts'
import { clusterTools, etcdMembers } from '../../../testing/etcd.ts'
import { committer } from './commit.ts'
import type { Connection } from './connection.ts'
import { fillCluster } from './fill.ts'

beforeAll(async () => void (await clusterTools()), 300_000)

it('a commit whose responses were lost repeatedly is recognised, and happens once', async () => {
  const cluster = await etcdMembers(1)
  onTestFinished(() => cluster.destroy())
  await cluster.start()
  const [endpoint] = cluster.endpoints
  if (endpoint === undefined) throw new Error('no member')
  // So that etcd's revisions match those of the store.
  await fillCluster(endpoint, undefined, { entries: [], revision: 2 })

  let lost = 0
  const connection: Pick<Connection, 'call' | 'check' | 'closed' | 'noteWritten'> = {
    async call(path, body, response, timeoutMs) {
      const result = await cluster.client.call(endpoint, path, body, response, timeoutMs ? { timeoutMs } : {})
      if (lost === 0) return result
      lost -= 1
      throw new EtcdError('the response was lost', 'undecided')
    },
    check: async () => true,
    noteWritten() {},
    closed: new AbortController().signal,
  }
  const commit = committer(connection as Connection, 'host', () => true)
  const create = (key: string) =>
    commit([{ op: 'put', key, value: 1 }], [{ key, revision: 0 }], { offset: 0, changes: true })

  lost = 3
  expect(await create('/a')).toMatchObject({ ok: true })
  // The mark can be used again.
  expect(await create('/b')).toMatchObject({ ok: true })
  lost = 2
  expect(await create('/a')).toMatchObject({ ok: false, conflicts: ['/a'] })
  expect(await create('/c')).toMatchObject({ ok: true })
})
