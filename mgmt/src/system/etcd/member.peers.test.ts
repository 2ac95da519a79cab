import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { get } from 'node:https'
import { expect, onTestFinished, test } from 'vitest'
import { etcdMembers } from '../../testing/etcd.ts'

test('a member accepts a peer from any of its addresses, but only with a certificate of the cluster', async () => {
  const cluster = await etcdMembers(1, { secure: true })
  onTestFinished(cluster.destroy)
  await cluster.start()
  const { hostId, peerUrl } = cluster.members[0]?.settings.peers[0] ?? expect.fail('there is no member')
  const files = cluster.tls?.(hostId) ?? expect.fail('there is no certificate')
  const statusWith = async (identity: object) => {
    const options = { ca: readFileSync(files.ca), localAddress: '127.0.0.2', agent: false, ...identity }
    const [response] = await once(get(`${peerUrl}/version`, options), 'response')
    return response.resume().statusCode
  }
  expect(await statusWith({ cert: readFileSync(files.cert), key: readFileSync(files.key) })).toBe(200)
  await expect(statusWith({})).rejects.toThrow()
})
