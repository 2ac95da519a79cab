import { ifSaved, NEVER_SAVED, systemSetting } from '../core/api/system-setting.ts'
import { SUPPORTED_LEVEL } from '../core/level/level.rules.ts'
import { kindRestorer } from '../core/restore/kind-restorer.ts'
import type { Feature, FeatureContext, Ports } from '../feature.ts'
import { run as filter } from '../system/network/nft.ts'
import { affinityRoutes } from './affinity/affinity.routes.ts'
import { type AffinityService, createAffinityService } from './affinity/affinity.service.ts'
import { adaptAffinityRule } from './affinity/restore.rules.ts'
import { BalancingConfig } from './balancing/balancing.schema.ts'
import { balancing } from './balancing/index.ts'
import type { NeighbourPort } from './cluster.port.ts'
import { clusterRoutes } from './cluster.routes.ts'
import { type ClusterService, createClusterService } from './cluster.service.ts'
import { createDiscovery } from './discovery/discovery.ts'
import { createFoundService, type FoundService } from './discovery/found.service.ts'
import { guardKeys } from './failover/guard/guard.keys.ts'
import { agentOf } from './gossip/agent.ts'
import { createGossip } from './gossip/gossip.ts'
import { joinCodes } from './join/codes.ts'
import { requestHost } from './join/host.client.ts'
import { joinRoutes } from './join/join.routes.ts'
import { createJoinService, type JoinService } from './join/join.service.ts'
import { pairingRoutes } from './join/pairing.routes.ts'
import { createPairingService } from './join/pairing.service.ts'
import { confirmOnAllHosts } from './level/confirm.ts'
import { mapRoutes } from './map/map.routes.ts'
import { createMapService } from './map/map.service.ts'
import type { Self } from './membership/forming.ts'
import { type LocalActions, localActions } from './membership/local-actions.ts'
import { createRoleService } from './membership/role.service.ts'
import { createPeers, type Peers } from './peers/index.ts'
import { failoverCapacityRoutes } from './placement/failover-capacity.routes.ts'
import { FailoverCapacityConfig } from './placement/failover-capacity.schema.ts'
import { placementRoutes } from './placement/placement.routes.ts'
import { previewPlacement } from './placement/placement.ts'
import { reservedVms } from './placement/reservations.ts'
import { noPortLimit, portLimit } from './port-limit.ts'
import { quorumRoutes } from './quorum/quorum.routes.ts'
import { createQuorumService } from './quorum/quorum.service.ts'
import { roleRoutes } from './roles/role.routes.ts'
import { encryptionUpkeep } from './trust/encryption-upkeep.ts'
import { keyRoutes, memberKeyRoutes } from './trust/keys.routes.ts'
import { createLockOut } from './trust/lock-out.ts'
import { noticeWatch } from './trust/notice-watch.ts'
import { ownKeys } from './trust/own-keys.ts'
import { noticeFor, removalNotices } from './trust/removal-notice.ts'
import { createRotationService, type RotationService } from './trust/rotation.service.ts'
import { roundTripTo } from './zones/delay.ts'
import { zoneRoutes } from './zones/zone.routes.ts'

export { earlyContact } from './level/early-contact.ts'
export { openLevels } from './level/levels.ts'
export { openLocalMember } from './membership/local-member.ts'
export { followRoles } from './roles/roles.ts'
export { voterOf } from './voters/voter.ts'

export function clusterFeature(
  context: FeatureContext,
  ports: Ports,
): Feature<
  ClusterService &
    NeighbourPort & {
      readonly affinity: AffinityService
      readonly joining: JoinService
      readonly peers: Peers
      readonly keys: RotationService
      hostsToLockOut(): Promise<string[]>
      roundTripTo(hostId: string): Promise<number | undefined>
    }
> {
  const { core, config, version, hostName, setup, levels } = context
  const { address, port } = config.listen
  const isSim = config.mode === 'sim'
  let known: { createdAt: string; model: string; own: Pick<Self, 'addresses' | 'cpuLevel'> } = {
    createdAt: new Date().toISOString(),
    model: '',
    own: { addresses: isSim ? [address] : [] },
  }
  const host = () => {
    try {
      const { createdAt, state } = ports.hosts.get(core.hostId).host
      const { vendor, product } = state.system
      const { level: cpuLevel } = state.cpu
      const addresses = isSim ? [address] : state.addresses
      const own = { addresses, ...(cpuLevel !== undefined && { cpuLevel }) }
      known = { createdAt, model: `${vendor} ${product}`.trim(), own }
    } catch {
      // The host has not been read yet, in the first seconds.
    }
    return known
  }
  let reported: Pick<Self, 'guestCpu'> = {}
  const self = (): Self => {
    // Reading it makes libvirt probe QEMU, which a standalone host need not do at every boot.
    if (isSim || local.isMember())
      void ports.hosts.guestCpu(core.hostId).then(guestCpu => {
        if (guestCpu !== undefined) reported = { guestCpu }
      })
    const own = { ...host().own, ...reported }
    return { name: hostName(), ...own, port, ports: config.cluster.ports, version, level: SUPPORTED_LEVEL }
  }
  const notices = removalNotices(context.local)
  const local: LocalActions = localActions(context.local, self, () => service.reconnect(), core.workers, notices)
  const lockOut = createLockOut(core, context.local, () => keys)
  const migrationPaths = (hostId: string) => ports.hostNetworks.pathsTo(hostId, 'migration')
  const lacksManagement = (hostId: string) => ports.hostNetworks.lacksManagement(hostId)
  const generation = () => context.local.current?.membership.generation
  const { files } = context.local
  const peers = createPeers({ core, files, hostName, address, generation, migrationPaths, lacksManagement })
  const gossip = createGossip(core, {
    agent: agentOf(config),
    self,
    probe: hostId => void peers.probe(hostId),
    search: signal => found.search(signal),
    isWritable: () => local.writable() === true,
    generation,
  })
  const service = createClusterService(core, {
    local,
    levels,
    peers,
    gossip,
    limit:
      config.mode === 'appliance' ? portLimit(filter, core.log, () => ports.hostNetworks.addresses()) : noPortLimit,
    whyNeeded: () => ports.storage.whyNeeded(),
    lossesOfLeaving: () => ports.protections.lossesOfLeaving(core.hostId),
    planRescue: (hostId, recovers) => ports.failover.planRescue(hostId, recovers),
    lockOut,
    sinceWhen: () => host().createdAt,
  })

  const codes = joinCodes(setup)
  const pairing = createPairingService({
    setup,
    codes,
    request: requestHost,
    self: () => {
      const { fingerprint256: fingerprint } = ports.certificate.describe()
      return { id: core.hostId, name: hostName(), port, fingerprint }
    },
  })
  const joining = createJoinService(core, {
    pairing,
    codes,
    setup,
    local,
    levels,
    roles: context.roles,
    guests: () => ports.guests,
    hosts: () => ports.hosts,
    contact: peers.probe,
  })
  const failed = (error: Error) => core.log.warn({ err: error }, 'host discovery failed')
  const found: FoundService = createFoundService(core, {
    discover: config.cluster.discovery ? () => createDiscovery(failed, isSim ? address : undefined) : undefined,
    async self() {
      const { id, name: clusterName, members } = await service.get()
      const state = id !== null ? 'cluster' : setup.code() === undefined ? 'ready' : 'new'
      const name = members.find(member => member.id === core.hostId)?.name ?? hostName()
      const { model } = host()
      return { id: core.hostId, name, port, version, model, state, clusterName: id === null ? null : clusterName }
    },
    isMember: id => service.isMember(id),
    onMembershipChange: local.onChange,
  })
  const hostsAround = async () => {
    const members = (await service.get()).members.filter(({ id }) => id !== core.hostId)
    return [
      ...members.map(({ id, name, status }) => ({ id, name, isRunning: status !== 'unreachable', isMember: true })),
      ...found.list().map(({ id, name }) => ({ id, name, isRunning: true, isMember: false })),
    ]
  }
  const roles = createRoleService(core, {
    whyNeeded: () => ports.storage.whyNeeded(),
    expectsVms: async () =>
      (await reservedVms(core.store, await peers.hostStatuses())).some(({ hostId }) => hostId === core.hostId),
  })
  core.roles.onChange(() => {
    for (const kind of ['members', 'hosts']) core.events.resource(kind, core.hostId, 'updated')
  })
  const affinity = createAffinityService(core, {
    ...peers,
    isWitness: core.roles.isWitness,
    vms: () => peers.all().vms(),
  })
  const map = createMapService(core, {
    all: peers.all,
    cluster: () => service.get(),
    generation: () => ports.protection.activeGeneration(),
    failover: () => ports.failover,
  })
  const guard = guardKeys(config.runDir, files)
  const own = ownKeys(context.local, { actions: local, hostKeyring: context.hostKeyring, peers, guard })
  const keys: RotationService = createRotationService(core, own, service, peers)
  const balanced = balancing(context, ports, peers)
  return {
    service: {
      ...service,
      joining,
      peers,
      keys,
      hostsToLockOut: lockOut.overdue,
      hostsAround,
      affinity,
      roundTripTo: id => roundTripTo(core.store, id),
    },
    restorers: [kindRestorer(affinity, { topic: 'affinity-rules', adapt: adaptAffinityRule })],
    routes: [
      clusterRoutes(service, found, () => confirmOnAllHosts(core, levels, ports)),
      quorumRoutes(createQuorumService(core, { cluster: service, local, gossip })),
      roleRoutes(roles, service),
      keyRoutes(keys, query => noticeFor(context.local, query)),
      memberKeyRoutes(keys),
      joinRoutes(joining),
      pairingRoutes(joining),
      affinityRoutes(affinity),
      balanced.routes,
      mapRoutes(map),
      zoneRoutes(service, map),
      failoverCapacityRoutes(peers.failoverCapacity),
      placementRoutes(query => previewPlacement(query, core.store, peers.all())),
    ],
    systemSettings: [
      systemSetting({
        key: 'balancing',
        title: 'Load balancing',
        scope: 'cluster',
        schema: BalancingConfig,
        async read() {
          const found = await balanced.service.get()
          return ifSaved({ ...found, settings: found.balancing.config })
        },
        write: saved => balanced.service.update(saved, NEVER_SAVED),
      }),
      systemSetting({
        key: 'failover-capacity',
        title: 'Failover capacity',
        scope: 'cluster',
        schema: FailoverCapacityConfig,
        async read() {
          const { capacity, revision } = await peers.failoverCapacity.get()
          return ifSaved({ settings: capacity.config, revision })
        },
        write: saved => peers.failoverCapacity.update(saved, NEVER_SAVED),
      }),
    ],
    background: {
      cluster: service,
      'hosts on the network': found,
      'load balancing': balanced.service,
      'lock-out of removed hosts': lockOut,
      'notice of removal': noticeWatch(core, context.local, notices, id => peers.contactOf(id).responds),
      'encryption of secrets': encryptionUpkeep(context.local, context.hostKeyring, core.workers),
    },
  }
}
