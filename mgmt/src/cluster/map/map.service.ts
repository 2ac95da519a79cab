import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { volumeKind } from '../../storage/storage.kind.ts'
import type { TakeOverPreviewPort } from '../../vms/failover/failover.port.ts'
import type { Cluster } from '../cluster.schema.ts'
import { failoverStore } from '../failover/failover.store.ts'
import type { AllHosts } from '../placement/placement.ts'
import { findZone } from '../zones/zone.rules.ts'
import { judgeFailure } from './failure.rules.ts'
import { mapOf, onceEach } from './map.rules.ts'
import type { AffectedVm, ClusterMap, FailurePreview, ZoneFailurePreview } from './map.schema.ts'

export interface MapService {
  get(): Promise<ClusterMap>
  /** Changes nothing. Throws `illegal_state` for a host that is not responding. */
  previewFailure(hostId: string): Promise<FailurePreview>
  /** The same for all hosts of a zone. */
  previewZoneFailure(name: string): Promise<ZoneFailurePreview>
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

  const preview = async (hostIds: readonly string[], cluster: Cluster) => {
    const vms = onceEach(await all().vms())
    const members = cluster.id === null ? undefined : cluster.members
    const { keepsQuorum, restarting, others } = judgeFailure(hostIds, { members, leases: await currentLeases(), vms })
    const hostOf = new Map(vms.map(({ id, state }) => [id, state.hostId]))
    const restarts = (await options.failover().previewTakeOver(restarting, hostIds)).flatMap((vm): AffectedVm[] => {
      const hostId = hostOf.get(vm.id)
      return hostId === undefined ? [] : [{ ...vm, hostId, outcome: vm.targetId ? 'restarts' : 'stops' }]
    })
    return { keepsQuorum, vms: [...restarts, ...others] }
  }

  return {
    async get() {
      const [hosts, vms, volumes] = await Promise.all([all().hosts(), all().vms(), readKind(store, volumeKind).list()])
      return mapOf(hosts, vms, new Map(volumes.map(({ id, config }) => [id, config.poolId])))
    },

    async previewFailure(hostId) {
      const [cluster, hosts] = await Promise.all([options.cluster(), all().hosts()])
      const member = cluster.members.find(({ id }) => id === hostId)
      const hostName = (member ?? hosts.find(({ id }) => id === hostId))?.name
      if (hostName === undefined) throw notFound('host', hostId)
      if (member?.status === 'unreachable')
        throw new ApiError('illegal_state', `${hostName} is already not responding.`)
      return { hostId, hostName, ...(await preview([hostId], cluster)) }
    },

    async previewZoneFailure(name) {
      const cluster = await options.cluster()
      const zone = findZone(name, cluster.members)
      if (zone === undefined) throw new ApiError('not_found', `No host is in the zone ${name}.`)
      const hostIds = cluster.members.flatMap(each =>
        each.zone === zone && each.status !== 'unreachable' ? each.id : [],
      )
      if (hostIds.length === 0) throw new ApiError('illegal_state', `The zone ${zone} is already not responding.`)
      return { zone, hostIds, ...(await preview(hostIds, cluster)) }
    },
  }
}
