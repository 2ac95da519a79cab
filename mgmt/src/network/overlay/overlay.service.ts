import type { ClusterPort } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import type { InProject } from '../../core/api/project-id.ts'
import { mapInSlices } from '../../core/lib/in-slices.ts'
import type { OverlayConfig } from '../nat.rules.ts'
import type { RoutingPort } from '../routers/router.port.ts'
import type { PlannedRouter } from '../routers/routing.plan.ts'
import { type Candidate, type Group, groupsOf, membershipIn } from '../security/membership.rules.ts'
import { type Policy, planPolicy, type Surroundings, type VmAdapter } from '../security/policy.rules.ts'
import { policyStore } from '../security/policy.store.ts'
import { ofType } from '../type.rules.ts'
import { type Claimant, type ClaimingVm, checkClaims } from './claims.rules.ts'
import { EMPTY_PLAN } from './foreign.rules.ts'
import { type Layer2Config, type Layer2Network, layer2Networks, PORT_NUMBERS } from './layer2/layer2.rules.ts'
import type { OverlayDriver } from './overlay.driver.ts'
import { createOverlayHealth, type OverlayTrouble } from './overlay.health.ts'
import { type Adapter, planAssignments, tunnelKeyOf, withPorts } from './overlay.rules.ts'
import { overlayStore } from './overlay.store.ts'
import { assignedTo, type OverlayNetwork } from './ovn.render.ts'
import { watchTakeovers } from './virtual/takeovers.ts'
import { virtualAddressIn, withVirtualAddresses } from './virtual/virtual.rules.ts'

/** The record of an overlay network. */
export interface OverlayRecord extends InProject {
  readonly id: string
  readonly name: string
  readonly config: OverlayConfig | Layer2Config
}

export interface OverlayService {
  /** Follows the records until `core.workers` is closed. */
  start(): Promise<void>
  /**
   * Reconciles this host with the records. Throws when that is not possible. `isCheck` also repairs external changes.
   */
  sync(isCheck?: boolean): Promise<void>
  /** The address of an adapter in an overlay network, by its MAC address. */
  addressesOf(mac: string): string[]
  /** How many adapters of a network have an address. */
  countOf(networkId: string): number
  /** Why a network does not work as it should on this host. */
  troubleOf(networkId: string): OverlayTrouble | undefined
  /** Why changes of security groups do not reach the switch. */
  policyTrouble(): string | undefined
  /** Whether adapters of this host in a bridged or NAT network go through OVN. */
  carries(networkId: string): boolean
  /** The addresses that DHCP has assigned to an adapter, as far as this host knows. */
  leasedTo(adapter: Adapter): string[]
  /** Whether a VM is in a security group, as of the last `sync`. */
  isFiltered(vm: Candidate): boolean
  /** As of the last `sync`; undefined before the first. */
  routers(): readonly PlannedRouter[] | undefined
  /** The adapters of all hosts, as of the last `sync`; none without overlay networks and security groups. */
  adapters(): readonly Adapter[]
  /** By host id, whether the tunnel to that host works. Hosts that have not been tested yet are missing. */
  tunnels(): Readonly<Record<string, boolean>>
  /** Whether one router has all these networks. */
  isRouted(...networkIds: string[]): boolean
  /** Calls `listener` after a `sync` that has found changed members in security groups. */
  onMembersChange(listener: () => void): void
  /** Resolves when the changes that are known have been applied, or have failed. */
  idle(): Promise<void>
  /** The leases of a NAT network may have changed. */
  leasesChanged(): void
  /** Checks OVN and the tunnels now. */
  checkHealth(): Promise<void>
  /** Waits a short time until those of these adapters that go through OVN are connected. Never rejects. */
  awaitConnected(adapters: readonly { id: string; networkId: string }[]): Promise<void>
  /** Throws `in_use` for an address that belongs to something else. */
  checkAddresses(adapter: Claimant, vm: ClaimingVm): void
  /** Throws when a new network would have the same tunnel key as another. */
  checkKey(networkId: string): Promise<void>
}

export interface OverlayParts {
  readonly driver: OverlayDriver
  readonly cluster: () => Pick<ClusterPort, 'get'>
  readonly routing: () => RoutingPort | undefined
  networks(): Promise<readonly OverlayRecord[]>
  /** All networks that this host has. */
  allNetworks(): Promise<Surroundings['networks']>
  natLeases(adapter: Adapter): string[]
  /** Rejects unless the packet filter drops unencrypted tunnel packets. */
  requireShield(): Promise<void>
}

/** Flows take a fraction of a second. A VM does not wait longer for a network that has a problem. */
const CONNECT_MS = 5_000

/**
 * Overlay networks and security groups on this host. Every host configures its own OVN from the shared records, so
 * that a network works as long as the hosts of its VMs do.
 */
export function createOverlayService(
  core: Core,
  { driver, cluster, routing, networks, allNetworks, natLeases, requireShield }: OverlayParts,
  checkEveryMs: number,
): OverlayService {
  const store = overlayStore(core.store)
  const policies = policyStore(core.store)
  let addresses = new Map<string, string[]>()
  let shown: readonly OverlayNetwork[] = []
  let layer2: readonly Layer2Network[] = []
  let full: readonly string[] = []
  let hasFailed = false
  /** Why the current sync could not store something. It configures the host anyway. */
  let commitError: unknown
  const noteCommitError = (error: unknown) => {
    commitError = error
  }
  let groups: readonly Group[] = []
  let policy: Policy | undefined
  let routers: readonly PlannedRouter[] | undefined
  let addressPlan = EMPTY_PLAN
  let allAdapters: readonly Adapter[] = []
  /** Ids of the adapters in security groups, on all hosts. */
  let filtered = new Set<string>()
  let members = ''
  const memberListeners: (() => void)[] = []
  const isHere = (hostId: string) => core.owns({ hostId })
  const isOverlay = (networkId: string) => shown.some(({ id }) => id === networkId)
  const tunnelled = () => [...shown, ...layer2]
  const followTakeovers = watchTakeovers(core, driver)
  const leasedTo = (adapter: Adapter) =>
    isOverlay(adapter.networkId) ? [...(addresses.get(adapter.mac) ?? [])] : natLeases(adapter)

  /** Assigns and releases addresses. Without quorum, the current ones are kept. */
  const assign = async (all: readonly OverlayRecord[]) => {
    const records = ofType(all, 'overlay')
    const numbered = ofType(all, 'layer2').map(({ id }) => ({ id, subnet: PORT_NUMBERS }))
    // Before the VMs: an address is only assigned to an adapter that is recorded already.
    const current = await store.assignments()
    const { adapters, areAll } = await store.adapters()
    const subnets = records.map(({ id, config }) => ({ id, subnet: config.subnet, gateway: config.gateway }))
    addressPlan = await store.addressPlan()
    const configs = addressPlan.routers.map(({ config }) => config)
    const nextHops = configs.flatMap(({ routes }) => routes.map(({ nextHop }) => nextHop))
    const targets = configs.flatMap(({ floatingIps }) => floatingIps.flatMap(each => each.targetAddress ?? []))
    const plan = planAssignments([...subnets, ...numbered], adapters, current, core.owns, {
      reserved: configs.flatMap(({ loadBalancers }) => loadBalancers.map(({ address }) => address)),
      withheld: [...nextHops, ...targets],
      referenced: [
        ...records.flatMap(({ config }) => config.dnsServers.concat(config.bootServer ?? [])),
        ...(await policies.namedAddresses()),
      ],
    })
    full = plan.full
    try {
      for (const each of plan.assign) await store.assign(each)
      if (areAll) for (const each of plan.release) await store.release(each)
    } catch (error) {
      commitError = error
    }
    const hasChanged = plan.assign.length + plan.release.length > 0
    return { adapters, areAll, assignments: hasChanged ? await store.assignments() : current }
  }

  /** `adapters` is undefined when they were not needed. */
  const read = async (): Promise<{ current: OverlayNetwork[]; plain?: Layer2Network[]; adapters?: VmAdapter[] }> => {
    if (core.roles.isWitness(core.hostId)) return { current: [] }
    // Before the networks and VMs, so that the holder of a new virtual address does not look obsolete.
    const holders = await store.holders.list()
    const records = await networks()
    if (records.length === 0) addressPlan = EMPTY_PLAN
    if (records.length + holders.length === 0 && (await store.assignments()).length === 0) return { current: [] }
    const { adapters, areAll, assignments } = await assign(records)
    const current = withPorts(ofType(records, 'overlay'), adapters, assignments).map(each =>
      withVirtualAddresses(each, holders),
    )
    const obsolete = holders.filter(
      ({ address, adapterId }) => virtualAddressIn(current, address)?.holderId !== adapterId,
    )
    if (areAll) await Promise.all(obsolete.map(store.holders.delete)).catch(noteCommitError)
    return { current, plain: layer2Networks(ofType(records, 'layer2'), adapters, assignments), adapters }
  }

  const readPolicy = async (known: readonly VmAdapter[] | undefined) => {
    groups = core.roles.isWitness(core.hostId) ? [] : await policies.groups()
    const plugged = await driver.plugged()
    const adapters = groups.length + plugged.size === 0 ? [] : (known ?? (await store.adapters()).adapters)
    allAdapters = known ?? adapters
    const groupsOfVm = membershipIn(groups)
    filtered = new Set(
      (await mapInSlices(adapters, 2_000, each => (groupsOfVm(each).length > 0 ? each.id : []))).flat(),
    )
    const all = adapters.length === 0 ? [] : await allNetworks()
    return planPolicy(groups, adapters, { networks: all, plugged, isHere, leasedTo })
  }

  const publishMembers = () => {
    const before = members
    members = [...filtered].join()
    if (members !== before) for (const listener of memberListeners) listener()
  }

  const change = async (isCheck: boolean) => {
    const { current, plain = [], adapters } = await read()
    const needsTunnels = current.length + plain.length > 0
    const peers = needsTunnels ? await store.peers(core.hostId) : []
    if (peers.length > 0) await store.publish(core.hostId, await driver.publicKey()).catch(noteCommitError)
    shown = current
    layer2 = plain
    addresses = new Map()
    for (const { config, ports } of current) {
      for (const port of ports)
        addresses.set(port.mac, [...(addresses.get(port.mac) ?? []), ...assignedTo(config, port)])
    }
    policy = await readPolicy(adapters)
    routers = (await routing()?.plan(current)) ?? []
    if (needsTunnels) await requireShield()
    await driver.apply({ hostId: core.hostId, networks: current, layer2, peers, policy, routers, isHere }, isCheck)
    followTakeovers(routers.flatMap(router => router.networks))
  }

  let isCheckDue = false
  let applying: Promise<unknown> | undefined
  let requested: Promise<unknown> | undefined
  const worker = core.workers.add('overlay-networks', {
    title: 'Configuring overlay networks and security groups',
    alert: false,
    async run() {
      const isCheck = isCheckDue
      isCheckDue = false
      commitError = undefined
      // Also after a failure: a new member is cut off rather than left open.
      const done = change(isCheck).finally(publishMembers)
      applying = Promise.allSettled([done]).then(([{ status }]) => {
        hasFailed = status === 'rejected'
      })
      await applying
      await done
      if (commitError !== undefined) throw commitError
    },
  })
  const sync = async (isCheck = false): Promise<void> => {
    isCheckDue ||= isCheck
    const run = worker.run()
    requested = run.catch(() => {})
    await run.catch(error => {
      if (hasFailed) throw error
    })
  }
  const syncSoon = () => sync().catch(() => {})

  const health = createOverlayHealth(
    core,
    {
      driver,
      cluster,
      isInUse: () => tunnelled().length > 0 || policy !== undefined,
      hasOverlays: () => tunnelled().length > 0,
      hasFailed: () => hasFailed,
      idle: async () => void (await applying),
      repair: () => sync(true),
      onChange() {
        for (const { id } of [...tunnelled(), ...(policy?.segments ?? [])])
          core.events.resource('networks', id, 'updated')
      },
    },
    checkEveryMs,
  )

  return {
    sync,

    async start() {
      const following = { signal: core.workers.signal, log: core.log }
      for (const records of [store, policies]) await records.follow(syncSoon, following)
      routing()?.onChange(syncSoon)
      void syncSoon().then(health.wake)
    },

    idle: async () => void (await requested),
    leasedTo,
    isFiltered: vm => groupsOf(groups, vm).length > 0,
    routers: () => routers,
    adapters: () => allAdapters,
    tunnels: health.tunnels,
    isRouted: (...ids) =>
      routers?.some(router => ids.every(id => router.networks.some(each => each.id === id))) ?? false,
    onMembersChange: listener => void memberListeners.push(listener),
    carries: networkId => policy?.segments.some(({ id }) => id === networkId) ?? false,
    leasesChanged() {
      if (groups.length > 0) void syncSoon()
    },
    policyTrouble() {
      const trouble = health.trouble()
      if (trouble?.status === 'down') return trouble.problem
      return hasFailed ? 'Changes of security groups cannot be applied. See the logs of the host.' : undefined
    },

    addressesOf: mac => [...(addresses.get(mac) ?? [])],
    countOf: networkId => shown.find(({ id }) => id === networkId)?.ports.length ?? 0,
    checkHealth: health.check,

    troubleOf(networkId) {
      const own = full.includes(networkId) ? 'Its subnet has no free address.' : undefined
      return health.trouble() ?? (own === undefined ? undefined : { status: 'degraded', problem: own })
    },

    async awaitConnected(adapters) {
      if (health.trouble()?.status === 'down') return
      const awaited = adapters.filter(
        ({ id, networkId }) => tunnelled().some(each => each.id === networkId) || filtered.has(id),
      )
      await Promise.all(
        awaited.map(async ({ id }) => {
          const isConnected = await driver.awaitPort(id, CONNECT_MS).catch(() => false)
          if (!isConnected)
            core.log.warn({ adapter: id }, 'a network adapter is not connected to its overlay network or filter yet')
        }),
      )
    },

    checkAddresses: (adapter, vm) =>
      checkClaims(
        adapter,
        vm,
        shown.find(({ id }) => id === adapter.networkId),
        addressPlan,
      ),

    async checkKey(networkId) {
      const key = tunnelKeyOf(networkId)
      if ([...(await networks()), ...(routers ?? [])].some(({ id }) => id !== networkId && tunnelKeyOf(id) === key))
        throw new ApiError('unavailable', 'The network could not be created. Try again.')
    },
  }
}
