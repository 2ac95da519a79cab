import type { EtcdClient } from '../../system/etcd/client.ts'
import { memberStatus } from '../../system/etcd/members.ts'
import { endpointsOf } from '../membership/member.addresses.ts'
import type { Member } from '../membership/member.store.ts'

const ASK_EVERY_MS = 10_000
/** After this time without queries, earlier results are discarded, because another host was the leader. */
const FORGET_MS = 3 * ASK_EVERY_MS

/**
 * How many milliseconds the etcd member of each host has been unresponsive, by host id. Even if a host's API responds,
 * its member may have exited, have damaged data, or be isolated.
 */
export type VoterSilence = (hosts: readonly Member[]) => Promise<ReadonlyMap<string, number>>

/** `now` returns milliseconds of a monotonic clock. */
export function voterSilence(client: EtcdClient, ownId: string, now = () => performance.now()): VoterSilence {
  const heardAt = new Map<string, number>()
  let askedAt = Number.NEGATIVE_INFINITY

  const ask = async (host: Member) => {
    const asked = endpointsOf([{ ...host, voter: true }], ownId).map(async endpoint => {
      if (!(await memberStatus(client, endpoint)).hasLeader) throw new Error('it has no leader')
    })
    await Promise.any(asked).then(
      () => heardAt.set(host.id, now()),
      () => {},
    )
  }

  return async hosts => {
    const start = now()
    if (start - askedAt > FORGET_MS) heardAt.clear()
    for (const id of heardAt.keys()) if (!hosts.some(host => host.id === id)) heardAt.delete(id)
    // The first query counts as a response.
    for (const { id } of hosts) if (!heardAt.has(id)) heardAt.set(id, start)
    if (start - askedAt >= ASK_EVERY_MS) {
      askedAt = start
      await Promise.all(hosts.map(ask))
    }
    return new Map([...heardAt].map(([id, at]) => [id, now() - at]))
  }
}
