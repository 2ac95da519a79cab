import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { volumeKind } from '../../storage/storage.kind.ts'
import type { TakeOverPreviewPort } from '../../vms/failover/failover.port.ts'
import type { Cluster } from '../cluster.schema.ts'
import { failoverStore } from '../failover/failover.store.ts'
import type { AllHosts } from '../placement/placement.ts'
import { judgeFailure } from './failure.rules.ts'
import { mapOf, onceEach } from './map.rules.ts'
import type { AffectedVm, ClusterMap, FailurePreview } from './map.schema.ts'

export interface MapService {
  get(): Promise<ClusterMap>
  /** Changes nothing. Throws `illegal_state` for a host that is not responding. */
  previewFailure(hostId: string): Promise<FailurePreview>
}

export function createMapService(
  { store }: Pick<Core, 'store'>,
  options: {
    all(): Pick<AllHosts, 'hosts' | 'vms'>
    cluster(): Promise<Cluster>
    /** Undefined while high availability is disabled. */
    generation(): number | undefined
    failover(): TakeOverPreviewPort
  },
): MapService {
  const { all } = options

  const currentLeases = async () => {
    const generation = options.generation()
    if (generation === undefined) return undefined
    return (await failoverStore(store).leases()).flatMap(({ lease }) => (lease.generation === generation ? lease : []))
  }

  return {
    async get() {
      const [hosts, vms, volumes] = await Promise.all([all().hosts(), all().vms(), readKind(store, volumeKind).list()])
      return mapOf(hosts, vms, new Map(volumes.map(({ id, config }) => [id, config.poolId])))
    },

    async previewFailure(hostId) {
      const [cluster, hosts, vms] = await Promise.all([options.cluster(), all().hosts(), all().vms()])
      const member = cluster.members.find(({ id }) => id === hostId)
      const hostName = (member ?? hosts.find(({ id }) => id === hostId))?.name
      if (hostName === undefined) throw notFound('host', hostId)
      if (member?.status === 'unreachable')
        throw new ApiError('illegal_state', `${hostName} is already not responding.`)
      const { keepsQuorum, restarting, others } = judgeFailure(hostId, {
        members: cluster.id === null ? undefined : cluster.members,
        leases: await currentLeases(),
        vms: onceEach(vms),
      })
      const placed = await options.failover().previewTakeOver(restarting, { id: hostId, name: hostName })
      const restarts = placed.map((vm): AffectedVm => ({ ...vm, hostId, outcome: vm.targetId ? 'restarts' : 'stops' }))
      return { hostId, hostName, keepsQuorum, vms: [...restarts, ...others] }
    },
  }
}
