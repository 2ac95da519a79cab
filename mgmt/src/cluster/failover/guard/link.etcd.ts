import { RangeResponse, TxnResponse } from '../../../core/store/replicated/messages.ts'
import type { Lease } from '../../../model/members/failover.schema.ts'
import { type Endpoint, type EtcdClient, toBase64 } from '../../../system/etcd/client.ts'
import type { EtcdAccess } from './guard.files.ts'
import { isMarked } from './guard.rules.ts'
import type { LeaseLink } from './guard.ts'

/** Long enough for a busy disk, and short enough for several attempts before the VMs are paused. */
const OPTIONS = { timeoutMs: 4_000 }

function expectCluster(cluster: string, { cluster_id }: { cluster_id: bigint }): void {
  if (String(cluster_id) !== cluster) throw new Error('the voting host belongs to another cluster')
}

/** Talks to etcd itself. A read asks all endpoints at once, and the first one to respond is used until the next. */
export function etcdLink(client: Pick<EtcdClient, 'call'>, access: () => EtcdAccess | undefined): LeaseLink {
  let chosen: { endpoint: Endpoint; access: EtcdAccess } | undefined
  const current = () => {
    if (chosen === undefined) throw new Error('the lease was not read yet')
    return chosen
  }
  const range = async (cluster: string, endpoint: Endpoint, key: string) => {
    const { header, kvs } = await client.call(endpoint, 'kv/range', { key: toBase64(key) }, RangeResponse, OPTIONS)
    expectCluster(cluster, header)
    return kvs[0]
  }

  return {
    async read(cluster) {
      const known = access()
      if (known === undefined) throw new Error('no voting host is known')
      const ask = async (endpoint: Endpoint) => ({ endpoint, found: await range(cluster, endpoint, known.leaseKey) })
      const { endpoint, found } = await Promise.any(known.endpoints.map(ask)).catch(cause => {
        throw new Error('no voting host with quorum responds', { cause })
      })
      chosen = { endpoint, access: known }
      const lease: Pick<Lease, 'fenced' | 'revokedBy'> = JSON.parse(found?.value ?? '{}')
      return { revision: found?.mod_revision ?? 0, isFenced: isMarked(lease) }
    },

    async replace(cluster, lease, revision) {
      const { endpoint, access } = current()
      const key = toBase64(access.leaseKey)
      const body = {
        compare: [{ key, target: 'MOD', result: 'EQUAL', mod_revision: revision }],
        success: [{ request_put: { key, value: toBase64(JSON.stringify(lease)) } }],
      }
      const { header, succeeded } = await client.call(endpoint, 'kv/txn', body, TxnResponse, OPTIONS)
      expectCluster(cluster, header)
      return succeeded ? header.revision : undefined
    },

    async revisionOfVm(cluster, vmId) {
      const { endpoint, access } = current()
      return (await range(cluster, endpoint, `${access.vmKeyPrefix}${vmId}`))?.mod_revision ?? 0
    },
  }
}
