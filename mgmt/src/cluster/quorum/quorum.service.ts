import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { ClusterPort } from '../cluster.port.ts'
import type { Cluster } from '../cluster.schema.ts'
import type { Gossip } from '../gossip/gossip.ts'
import type { LocalActions } from '../membership/local-actions.ts'
import { memberStore } from '../membership/member.store.ts'
import { forceWarnings, ipv4In } from './quorum.rules.ts'
import type { ForceQuorumPreview } from './quorum.schema.ts'

const RECONNECTING = { everyMs: 250, forMs: 20_000 }

/** The ways out of a lost quorum, apart from forcing it. Neither writes to the store. */
export interface QuorumService {
  previewForce(): Promise<ForceQuorumPreview>
  /** Looks for a member at its new address. Throws `not_found`, `invalid_request`, and `illegal_state` if it is not there. */
  reconnect(hostId: string, address: string): Promise<Cluster>
}

interface Parts {
  cluster: Pick<ClusterPort, 'get'>
  local: Pick<LocalActions, 'successorId'>
  gossip: Pick<Gossip, 'lookAt'>
}

export function createQuorumService(
  core: Pick<Core, 'store' | 'workers'>,
  { cluster, local, gossip }: Parts,
): QuorumService {
  const memberOf = async (hostId: string | undefined) => (await cluster.get()).members.find(({ id }) => id === hostId)

  const whyNotForce = async ({ readOnlyReason }: Cluster) => {
    if (readOnlyReason === null) return 'The cluster has quorum.'
    const successor = await memberOf(await local.successorId(await memberStore(core.store).list()))
    return successor ? `Quorum has already been forced, and this host is about to follow ${successor.name}.` : null
  }

  return {
    async previewForce() {
      const view = await cluster.get()
      const vms = Map.groupBy(await readKind(core.store, vmKind).list(), ({ hostId }) => hostId)
      const hosts = view.members.map(({ id, name, status, since }) => ({
        id,
        name,
        responds: status !== 'unreachable',
        since,
        vms: (vms.get(id) ?? []).map(vm => ({ id: vm.id, name: vm.name })),
      }))
      return { problem: await whyNotForce(view), hosts, warnings: forceWarnings(view) }
    },

    async reconnect(hostId, text) {
      const [member, address] = [await memberOf(hostId), ipv4In(text)]
      if (member === undefined) throw notFound('member', hostId)
      if (address === undefined) {
        const message = `Enter the IPv4 address of ${member.name}, as its console shows it.`
        throw new ApiError('invalid_request', message, { details: { field: 'address' } })
      }
      if (member.status === 'unreachable') gossip.lookAt({ id: hostId, address })
      const isFound = async () => (await memberOf(hostId))?.status !== 'unreachable'
      if (await pollUntil(isFound, { ...RECONNECTING, signal: core.workers.signal })) return await cluster.get()
      throw new ApiError(
        'illegal_state',
        `${member.name} has not responded at ${address} yet. Check the address on its console, and that no firewall blocks the ports of the cluster.`,
      )
    },
  }
}
