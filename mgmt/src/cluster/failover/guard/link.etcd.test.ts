import { expect, onTestFinished, test } from 'vitest'
import { HeaderResponse } from '../../../core/store/replicated/messages.ts'
import type { Lease } from '../../../model/members/failover.schema.ts'
import { toBase64 } from '../../../system/etcd/client.ts'
import { etcdMembers } from '../../../testing/etcd.ts'
import { etcdLink } from './link.etcd.ts'

const lease: Lease = { format: 1, hostId: 'a', turn: '1', generation: 1, yields: true, vmIds: [], problem: null }

test('the lease is renewed through any address that responds, and only if it is unchanged', async () => {
  const { members, client, start, destroy } = await etcdMembers(1)
  onTestFinished(destroy)
  await start()
  const [{ endpoint } = expect.fail('no member')] = members
  const put = async (key: string, value: object) => {
    const body = { key: toBase64(key), value: toBase64(JSON.stringify(value)) }
    return (await client.call(endpoint, 'kv/put', body, HeaderResponse)).header
  }
  const { cluster_id, revision: ofVm } = await put('vms/one', {})
  const cluster = String(cluster_id)
  // The first one fails, because the member does not speak TLS.
  const endpoints = [{ ...endpoint, url: endpoint.url.replace('http:', 'https:') }, endpoint]
  const link = etcdLink(client, () => ({ endpoints, leaseKey: 'lease', vmKeyPrefix: 'vms/' }))

  expect(await link.read(cluster)).toEqual({ revision: 0, isFenced: false })
  const revision = (await link.replace(cluster, lease, 0)) ?? expect.fail('it was not stored')
  expect(await link.read(cluster)).toEqual({ revision, isFenced: false })
  const marked = await put('lease', { ...lease, fenced: true })
  expect(await link.replace(cluster, lease, revision)).toBeUndefined()
  expect(await link.read(cluster)).toEqual({ revision: marked.revision, isFenced: true })
  expect([await link.revisionOfVm(cluster, 'one'), await link.revisionOfVm(cluster, 'two')]).toEqual([ofVm, 0])
  await expect(link.read('1')).rejects.toThrow('no voting host')
})
