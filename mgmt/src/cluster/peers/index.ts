import { readFile } from 'node:fs/promises'
import { createSecureContext } from 'node:tls'
import type { FastifyInstance } from 'fastify'
import { ApiError } from '../../core/api/errors.ts'
import type { MemberPort } from '../../core/api/peers.ts'
import type { Core } from '../../core/api/ports.ts'
import type { WithoutHost } from '../../core/api/silent-host.ts'
import type { NumberedEventHub } from '../../core/events/index.ts'
import type { Workers } from '../../core/workers/workers.ts'
import { commonCpuLevel } from '../../model/hardware/cpu-level.rules.ts'
import { roleOf, standInOf } from '../../model/members/role.rules.ts'
import type { StreamPort } from '../cluster.port.ts'
import { failoverStore } from '../failover/failover.store.ts'
import type { Members } from '../membership/members.ts'
import type { MembershipFiles } from '../membership/membership.ts'
import { createFailoverCapacity, type FailoverCapacityService } from '../placement/failover-capacity.ts'
import { neededImages } from '../placement/placement.images.ts'
import type { ClusterLoadPort, PlacementPort } from '../placement/placement.port.ts'
import { totalCapacity } from '../placement/placement.rules.ts'
import { type AllHosts, allHosts, capacitiesOf, type OwnLists } from '../placement/placement.ts'
import { hostToStartOn, whyReserved } from '../placement/start-host.ts'
import { CLUSTER_PORTS } from '../tcp-ports.ts'
import { describeCertificate, type MemberCertificate } from './certificates.ts'
import { createPeerClient, type PeerClient, type PeerPaths } from './client.ts'
import type { Contact } from './contacts.ts'
import { type Forwarding, forwardRequests } from './forward.ts'
import { type Heartbeat, watchMembers } from './heartbeat.ts'
import { type Application, listenForMembers, type MemberListener } from './listener.ts'
import { chooseOtherHost, judgeOtherHosts, localResources, whyOnlyOnItsHost } from './other-host.ts'
import { followOthers, type Others } from './others.ts'
import { createOwners, type Holdings } from './owners.ts'
import { whoReaches } from './reached.ts'
import { exchangeRevisions, revisionsOf } from './revisions.ts'
import { streamServer } from './streams.ts'

export type { PeerRequest } from './client.ts'
export type { Holdings } from './owners.ts'

/** Connections between this host and the other members. */
export interface Peers
  extends Pick<PeerClient, 'request'>,
    PlacementPort,
    ClusterLoadPort,
    StreamPort,
    Omit<MemberPort, 'request'> {
  /** Has forwarded requests see what their sender has seen. To be called before any hook that reads the store. */
  exchangeRevisions(app: FastifyInstance): void
  /** Has each request served by the host that it concerns. To be called before the routes are registered. */
  forward(app: FastifyInstance, features: { holdings: Holdings; withoutHost: WithoutHost; own: OwnLists }): void
  /** The hosts, VMs and pools of the cluster. */
  all(): AllHosts
  readonly failoverCapacity: FailoverCapacityService
  /** The application that serves requests of members. */
  serve(application: Omit<Application, 'streams'>): void
  /** Starts to listen for members and to connect to them, with the certificate of the membership. */
  start(members: Members): Promise<void>
  stop(): Promise<void>
  /** Reads the certificates again, without a restart. */
  renewKeys(): Promise<void>
  contactOf(hostId: string): Contact
  /** Undefined for a host that has not responded yet. */
  certificateOf(hostId: string): MemberCertificate | undefined
  /** Checks now whether a member responds, for callers that received other information. */
  probe(hostId: string): Promise<void>
  /** Publishes events of other hosts here, until the returned function is called. */
  hold(): () => void
}

interface Running {
  client: PeerClient
  certificate: MemberCertificate
  members: Members
  others: Others
  heartbeat: Heartbeat
  workers: Workers
  listener: MemberListener | undefined
}

const ALONE = 'This host is not in a cluster.'

export function createPeers(options: {
  core: Pick<Core, 'store' | 'owns' | 'hostId' | 'roles' | 'log' | 'workers'> & { events: NumberedEventHub }
  files: MembershipFiles
  /** The name of this host, which has no member's record while it is standalone. */
  hostName(): string
  /** Address to listen on; the port is that of the member's record. */
  address: string
  /** Of this host's cluster. */
  generation(): number | undefined
  /** The addresses of a member in the migration networks. */
  migrationPaths?(hostId: string): PeerPaths
  lacksManagement?: Forwarding['lacksManagement']
}): Peers {
  const { core, files, address, migrationPaths = () => [], lacksManagement = () => false } = options
  let application: Application | undefined
  const streams = streamServer()
  const revisions = revisionsOf(core.store)
  let withoutHost: WithoutHost = {}
  let running: Running | undefined
  let holders = 0
  let own: OwnLists | undefined

  const readKeys = async () => {
    const [ca, cert, key] = await Promise.all([readFile(files.ca), readFile(files.cert), readFile(files.key)])
    const secureContext = createSecureContext({ ca, cert, key, minVersion: 'TLSv1.3' })
    return { keys: { ca, cert, key }, secureContext, certificate: describeCertificate(cert) }
  }

  const others = () => {
    if (running === undefined) return undefined
    const hostIds = running.members.all().flatMap(({ id }) => (core.owns({ hostId: id }) ? [] : [id]))
    return { peers: running.client, hostIds }
  }

  /** What hosts are chosen by. */
  const cluster = () => {
    if (own === undefined) throw new Error('the lists of this host are not known yet')
    return { store: core.store, all: allHosts(own, () => running?.others) }
  }

  core.events.subscribe(
    undefined,
    event => event.type === 'resource' && event.change === 'deleted' && running?.others.deleted(event.kind, event.id),
    () => core.log.error('deletions no longer reach the lists of other hosts'),
  )

  const failoverCapacity = createFailoverCapacity(core.store, () => cluster().all)

  const standIn = () => {
    if (running === undefined || !core.roles.isWitness(core.hostId)) return undefined
    const { members, client } = running
    const statusOf = (id: string) => (client.contacts.of(id).responds ? 'online' : 'unreachable')
    const others = members.all().filter(({ id }) => id !== core.hostId)
    return standInOf(
      others.map(({ id, name, isWitness }) => ({ id, name, role: roleOf(isWitness), status: statusOf(id) })),
    )
  }

  const request: Peers['request'] = async (hostId, wanted) => {
    if (running === undefined) throw new Error(ALONE)
    return await running.client.request(hostId, wanted)
  }

  return {
    exchangeRevisions: app => exchangeRevisions(app, revisions),
    forward(app, features) {
      withoutHost = features.withoutHost
      own = features.own
      const closing = new AbortController()
      app.addHook('onClose', async () => closing.abort())
      const owners = createOwners(core, features.holdings, others, closing.signal)
      forwardRequests(app, {
        core,
        owners,
        revisions,
        peers: () => running?.client,
        others: () => running?.others,
        own: features.own,
        standIn,
        lacksManagement,
      })
    },
    serve(served) {
      application = { ...served, streams: streams.accept }
    },
    async start(members) {
      if (running !== undefined) return
      const { keys, secureContext, certificate } = await readKeys()
      const workers = core.workers.group()
      const client = createPeerClient({ hostId: core.hostId, members, secureContext, signal: workers.signal })
      const port = members.get(core.hostId)?.ports.api ?? CLUSTER_PORTS.api
      const listener = application && (await listenForMembers(application, keys, members, { address, port }))
      // Every host determines for itself which others respond, so this event is not forwarded.
      client.contacts.onChange((id, { responds, since }) => {
        if (!responds) core.log.warn({ host: client.nameOf(id) }, 'another host is not responding')
        else if (since !== null) core.log.info({ host: client.nameOf(id) }, 'another host responds')
        const at = since ?? new Date().toISOString()
        core.events.relay({ type: 'resource', seq: 0, at, kind: 'members', id, change: 'updated' })
      })
      const others = followOthers({
        core,
        members,
        peers: client,
        withoutHost,
        isHeld: () => holders > 0,
        workers,
        relay: core.events.relay,
      })
      const isOther = (hostId: string) => !core.owns({ hostId })
      const heartbeat = watchMembers({ members, client, isOther, workers })
      running = { client, certificate, members, others, heartbeat, workers, listener }
      if (holders > 0) others.follow()
    },
    async renewKeys() {
      const { keys, secureContext, certificate } = await readKeys()
      if (running === undefined) return
      running.certificate = certificate
      running.client.setSecureContext(secureContext)
      running.listener?.setKeys(keys)
    },
    async stop() {
      const ended = running
      running = undefined
      await ended?.workers.close()
      await ended?.listener?.close()
    },
    hostIds() {
      const ids = running?.members.all().map(({ id }) => id) ?? []
      return ids.length === 0 ? [core.hostId] : ids
    },
    hostName: hostId => running?.client.nameOf(hostId) ?? (hostId === core.hostId ? options.hostName() : hostId),
    request,
    async openStream(hostId, path, signal, network) {
      if (running === undefined) throw new ApiError('unavailable', ALONE)
      return await running.client.stream(hostId, path, signal, network && migrationPaths(hostId))
    },
    serveStreams: streams.use,
    all: () => cluster().all,
    hostToStartOn: async vm => (running === undefined ? undefined : await hostToStartOn(vm, cluster())),
    otherHost: async (vm, to, coming, batch) => await chooseOtherHost(vm, to, coming, cluster(), batch),
    otherHosts: async (vm, coming, batch) => await judgeOtherHosts(vm, coming, cluster(), batch),
    failoverCapacity,
    whyNotAdmitted: failoverCapacity.whyNotAdmitted,
    whyReserved: async (vm, starting) => await whyReserved(vm, starting, cluster()),
    allVms: async () => await cluster().all.vms(),
    allPools: async () => await cluster().all.pools(),
    hostCapacities: async () => capacitiesOf(await cluster().all.hosts(), await cluster().all.vms(), []),
    totalCapacity: async () => totalCapacity(capacitiesOf(await cluster().all.hosts(), [], [])),
    whyOnlyOnItsHost: vm => whyOnlyOnItsHost(core.store, vm),
    localResources: (vm, batch) => localResources(core.store, vm, batch),
    localImageName: async id => (await neededImages(core.store, [id])).find(({ isShared }) => !isShared)?.name,
    async whoReaches(hostId) {
      const found = others()
      if (found === undefined) throw new ApiError('illegal_state', ALONE)
      const id = core.owns({ hostId }) ? hostId : await whoReaches(found.peers, hostId, found.hostIds)
      return id && found.peers.nameOf(id)
    },
    async awaitingFailover(hostId) {
      const lease = await failoverStore(core.store).lease(hostId)
      // No failover acts on a lease from before a forced quorum.
      return lease?.yields && !lease.fenced && lease.generation === options.generation() ? lease.vmIds : []
    },
    hostStatuses: async () => await cluster().all.hosts(),
    commonCpuLevel: () => commonCpuLevel(running?.members.all().filter(({ isWitness }) => !isWitness) ?? []),
    hold() {
      holders += 1
      running?.others.follow()
      return () => {
        holders -= 1
      }
    },
    probe: async hostId => await running?.heartbeat.probe(hostId),
    certificateOf: hostId => (core.owns({ hostId }) ? running?.certificate : running?.client.certificateOf(hostId)),
    contactOf: hostId => running?.client.contacts.of(hostId) ?? { responds: true, since: null },
  }
}
