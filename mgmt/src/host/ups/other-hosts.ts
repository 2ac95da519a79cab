import type { MemberPort } from '../../core/api/peers.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { askPeer } from '../../core/tasks/run-on-peer.ts'
import { HostUps } from './ups.schema.ts'

const TIMEOUT_MS = 3_000
/** A busy host may miss some requests. One that is silent for longer has probably lost its power. */
const KEEP_MS = 20_000

/** Returns a function that asks the other hosts how far they are. It needs no quorum, and never rejects. */
export function otherHosts(peers: () => MemberPort, ownId: string): () => Promise<HostUps[]> {
  const latest = new Map<string, { ups: HostUps; at: number }>()
  const ask = async (id: string) => {
    const response = await askPeer(peers(), id, {
      path: `/api/v1/hosts/${id}/ups`,
      signal: AbortSignal.timeout(TIMEOUT_MS),
    })
    latest.set(id, { ups: parseStored(HostUps, response), at: performance.now() })
  }
  return async () => {
    await Promise.allSettled(
      peers()
        .hostIds()
        .filter(id => id !== ownId)
        .map(ask),
    )
    return [...latest.values()].flatMap(({ ups, at }) => (performance.now() - at < KEEP_MS ? ups : []))
  }
}
