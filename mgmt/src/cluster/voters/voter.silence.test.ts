import { expect, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import type { EtcdClient } from '../../system/etcd/client.ts'
import type { Member } from '../membership/member.store.ts'
import { voterSilence } from './voter.silence.ts'

const MINUTE = 60_000
const member = (address: string): Member => ({
  format: 1,
  id: newId(),
  name: address,
  addresses: [address],
  port: 443,
  version: '1',
  level: 1,
  ports: { api: 2381, store: 2379, storePeers: 2380, gossip: 7946 },
  state: 'active',
  voter: true,
  joinedAt: new Date(0).toISOString(),
})

test('measures how long the members of etcd have not responded, whatever the state of their hosts', async () => {
  const [alpha, bravo] = [member('192.0.2.1'), member('192.0.2.2')]
  /** The response of etcd on bravo. */
  let state: 'works' | 'ended' | 'cut off' = 'works'
  const client: EtcdClient = {
    metrics: async () => '',
    async call(endpoint, _path, _body, response) {
      const isBravo = endpoint.hostId === bravo.id
      if (isBravo && state === 'ended') throw new Error('connection refused')
      const leader = isBravo && state === 'cut off' ? '0' : '7'
      return response.parse({ header: { cluster_id: '1', member_id: '7' }, version: '3.6', leader })
    },
    stream: () => expect.fail('nothing is followed'),
    close: () => {},
  }
  let at = 0
  const silence = voterSilence(client, alpha.id, () => at)
  /** Queries every 2 seconds, as the leader does. */
  const minutes = async (count: number) => {
    for (const end = at + count * MINUTE; at < end;) {
      at += 2_000
      await silence([alpha, bravo])
    }
    const silent = await silence([alpha, bravo])
    return [alpha, bravo].map(({ id }) => Math.floor((silent.get(id) ?? Number.NaN) / MINUTE))
  }
  expect(await minutes(5)).toEqual([0, 0])
  state = 'ended'
  expect(await minutes(5)).toEqual([0, 5])
  state = 'cut off'
  expect(await minutes(6)).toEqual([0, 11])
  state = 'works'
  expect(await minutes(1)).toEqual([0, 0])

  // Another host was the leader for an hour.
  state = 'ended'
  at += 60 * MINUTE
  expect((await silence([alpha, bravo])).get(bravo.id)).toBe(0)
})
