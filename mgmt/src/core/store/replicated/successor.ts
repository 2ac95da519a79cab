import { type Endpoint, type EtcdClient, toBase64 } from '../../../system/etcd/client.ts'
import { GENERATION, RangeResponse } from './messages.ts'

const TIMEOUT_MS = 2_000

/**
 * The generation of an etcd member's cluster, if it supersedes this host's own: an administrator has recovered the
 * cluster from a loss of quorum. Of two clusters with the same generation, the higher cluster id wins.
 */
export async function findSuccessor(
  client: EtcdClient,
  endpoint: Endpoint,
  own: { cluster: bigint; generation: number },
  withQuorum: boolean,
): Promise<number | undefined> {
  // Unless the read is serializable, only a voter with quorum responds.
  const request = { key: toBase64(GENERATION), serializable: !withQuorum }
  const { header, kvs } = await client.call(endpoint, 'kv/range', request, RangeResponse, { timeoutMs: TIMEOUT_MS })
  const [found] = kvs
  // A cluster that is still being filled has none.
  if (found === undefined || header.cluster_id === own.cluster) return undefined
  const generation = Number(found.value)
  const counts = generation > own.generation || (generation === own.generation && header.cluster_id > own.cluster)
  return counts ? generation : undefined
}
