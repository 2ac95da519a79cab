import { responseTimeout } from '../../core/lib/response-timeout.ts'
import type { Workers } from '../../core/workers/workers.ts'
import type { Members } from '../membership/members.ts'
import type { PeerClient } from './client.ts'

/** A request that takes little time. */
export const PING = '/api/v1/'
const EVERY_MS = 10_000
const RESPONSE_MS = 10_000

export interface Heartbeat {
  /** Checks now whether a member responds. */
  probe(hostId: string): Promise<void>
}

/**
 * Regularly checks whether every other member responds, also without requests from clients, because the selection of
 * voters depends on it. Unavailable members are contacted more often already.
 */
export function watchMembers(options: {
  members: Pick<Members, 'all'>
  isOther: (hostId: string) => boolean
  client: Pick<PeerClient, 'request' | 'contacts'>
  workers: Workers
}): Heartbeat {
  const { members, isOther, client, workers } = options
  const ask = async (hostId: string, freshConnection = false) => {
    const [late, before] = [new AbortController(), client.contacts.of(hostId)]
    const cancel = responseTimeout(RESPONSE_MS, () => late.abort())
    try {
      ;(await client.request(hostId, { path: PING, freshConnection, signal: late.signal })).resume()
    } catch {
      if (late.signal.aborted) client.contacts.lost(hostId, before)
    } finally {
      cancel()
    }
  }
  workers.add('heartbeats', {
    title: 'Checking whether other hosts respond',
    everyMs: EVERY_MS,
    run() {
      // Not awaited: a silent host must not delay the next check of the others.
      for (const { id } of members.all()) if (isOther(id) && client.contacts.of(id).responds) void ask(id)
    },
  })
  return {
    async probe(hostId) {
      if (workers.signal.aborted || !isOther(hostId)) return
      // An open connection to a host that was switched off reports no error for a long time.
      await (client.contacts.of(hostId).responds ? ask(hostId, true) : client.contacts.retry(hostId))
    },
  }
}
