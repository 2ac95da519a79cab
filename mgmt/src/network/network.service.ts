import type { ClusterPort } from '../cluster/cluster.port.ts'
import { ApiError } from '../core/api/errors.ts'
import type { Core, Service } from '../core/api/ports.ts'
import { inProjectOf } from '../core/api/project-id.ts'
import type { SilentHost } from '../core/api/silent-host.ts'
import { readKind } from '../core/kinds/kind-reader.ts'
import { requireUnused } from '../core/kinds/references.ts'
import { newId } from '../core/lib/id.ts'
import { inTurns } from '../core/lib/in-turn.ts'
import { allSteps } from '../core/lib/together.ts'
import { requireStoredShare } from '../core/shares/share.rules.ts'
import { withFreeName } from '../core/store/own.ts'
import type { NetworkUsagePort } from '../vms/vm.port.ts'
import { attachmentOf, switchOf } from './attachment.rules.ts'
import { checkChange, checkUnused } from './change.rules.ts'
import type { UplinkPort } from './host-networks/host-network.port.ts'
import { natOf, routingOf, subnet6Of, type UsedSubnet } from './nat.rules.ts'
import type { NetworkDriver, NetworkSpec } from './network.driver.ts'
import { networkKind, overlayNetworkKind } from './network.kind.ts'
import type { NetworkPort } from './network.port.ts'
import { bridgeOf, checkConfig, freeNatConfig, setupFailure, uplinkTrouble } from './network.rules.ts'
import type { Lease, Network, NetworkConfig, NetworkCreate, NetworkUpdate } from './network.schema.ts'
import { networkRecords, type StoredNetwork } from './network.store.ts'
import { createNetworkWatch } from './network.watch.ts'
import type { OverlayDriver } from './overlay/overlay.driver.ts'
import { createOverlayService, type OverlayService } from './overlay/overlay.service.ts'
import type { RoutingPort } from './routers/router.port.ts'
import { groupsOf } from './security/membership.rules.ts'
import { policyStore } from './security/policy.store.ts'
import type { Infrastructure } from './shield/shield.render.ts'
import { createShield } from './shield/shield.ts'
import { isTunnelled } from './type.rules.ts'

export interface NetworkService extends Service, Omit<NetworkPort, 'addressBook'> {
  reserve: NetworkDriver['reserve']
  infrastructure(): Infrastructure
  readonly ovn: Pick<OverlayService, 'leasedTo' | 'policyTrouble' | 'idle' | 'routers' | 'adapters' | 'tunnels'>
  /** Networks that VMs of this host can use. */
  list(): Promise<StoredNetwork[]>
  ofUnreachableHost(host: SilentHost): Promise<Network[]>
  get(id: string): Promise<StoredNetwork>
  view(record: StoredNetwork): Network
  leases(id: string): Promise<readonly Lease[]>
  create(input: NetworkCreate): Promise<StoredNetwork>
  update(id: string, change: NetworkUpdate, revision: number): Promise<StoredNetwork>
  /** Throws what `remove` would. */
  checkDeletion(id: string): Promise<unknown>
  remove(id: string, revision: number): Promise<void>
}

/** Changed leases are noticed at once. */
const CHECK_EVERY_MS = 30_000
/** Guests can change leases at any rate. */
const LEASES_PAUSE_MS = 250

const LIMIT = { max: 5_000, noun: 'network', advice: 'Delete unused ones.' }

/** `ports` are read late, so that they may be created after this. */
export function createNetworkService(
  parent: Core,
  { networks: driver, overlay: overlayDriver }: { networks: NetworkDriver; overlay: OverlayDriver },
  ports: {
    readonly usage: NetworkUsagePort
    readonly cluster: Pick<ClusterPort, 'get'>
    readonly hostNetworks?: UplinkPort
    readonly routing?: RoutingPort
  },
  { checkEveryMs = CHECK_EVERY_MS } = {},
): NetworkService {
  const workers = parent.workers.group()
  const core = { ...parent, workers }
  const records = networkRecords(core)
  const policies = policyStore(core.store)
  const watch = createNetworkWatch(core, driver, () => overlay.leasesChanged())
  const shield = createShield(core, driver)
  const overlay = createOverlayService(
    core,
    {
      driver: overlayDriver,
      cluster: () => ports.cluster,
      routing: () => ports.routing,
      networks: async () =>
        (await records.list()).flatMap(({ id, name, projectId, config: { network } }) =>
          isTunnelled(network) ? [{ id, name, projectId, config: network }] : [],
        ),
      allNetworks: async () =>
        (await readySpecs()).map(({ id, config }) => ({
          id,
          config,
          bridge: switchOf(id, config, driver.uplinkBridge),
        })),
      natLeases: ({ networkId, mac }) =>
        watch.leases(networkId).flatMap(lease => (lease.mac === mac ? lease.address : [])),
      requireShield: async () => (shield.isInPlace() ? undefined : await shield.update()),
    },
    checkEveryMs,
  )
  /** Changes run one after another, because all networks share one packet filter. */
  const inTurn = inTurns()

  const specOf = ({ id, config }: StoredNetwork): NetworkSpec => ({ id, bridge: bridgeOf(id), config: config.network })
  const changed = (id: string, how: 'created' | 'updated' | 'deleted') => core.events.resource('networks', id, how)
  const usedBy = (id: string) => ports.usage.usersOfNetwork(id).length
  const isWitness = () => core.roles.isWitness(core.hostId)
  const isNat = ({ config }: StoredNetwork) => config.network.type === 'nat'
  /** A NAT network is a bridge on one host. All hosts but witnesses have the others. */
  const isHere = (record: StoredNetwork) => !isWitness() && (core.owns(record) || !isNat(record))
  const ownRecords = async () => (await records.list()).filter(core.owns)
  const readySpecs = async () =>
    (await records.list()).filter(record => record.phase === 'ready' && isHere(record)).map(specOf)

  /** Subnets that a network must not overlap, without its own. */
  const used = async (type: NetworkConfig['type'], ownId?: string): Promise<UsedSubnet[]> => {
    // An overlay network has a gateway on each host, beside the NAT networks there.
    const others = type === 'overlay' ? await records.list() : await ownRecords()
    const networks = others.flatMap(({ id, name, config: { network } }) => {
      const nat = natOf(network)
      const isRouted = ownId !== undefined && overlay.isRouted(ownId, id)
      if (nat === undefined || id === ownId) return []
      return { subnet: nat.subnet, subnet6: subnet6Of(network), by: `the network "${name}"`, isRouted }
    })
    const own = (await driver.hostSubnets()).map(subnet => ({ subnet, by: 'the host', isHost: true }))
    return [...networks, ...own, ...(ports.hostNetworks?.routedSubnets() ?? [])]
  }

  const requireSupported = async (config: NetworkConfig) => {
    if (config.type === 'bridged' && config.uplink !== undefined) await ports.hostNetworks?.requireUplink(config.uplink)
  }

  const removeHere = async (spec: NetworkSpec) => {
    await driver.remove(spec)
    await driver.filter((await readySpecs()).filter(({ id }) => id !== spec.id))
    watch.forget(spec.id)
    changed(spec.id, 'deleted')
  }
  const undo = async (spec: NetworkSpec) => {
    // Other hosts remove an overlay network when its record is gone, and so does this one after a crash.
    if (isTunnelled(spec.config)) await records.delete(spec.id)
    await removeHere(spec)
    if (isTunnelled(spec.config)) await overlay.sync()
    else await records.delete(spec.id)
  }

  const make = async (name: string, network: NetworkConfig, builtIn: boolean, projectId?: string) => {
    checkConfig(network, await used(network.type))
    const [id, hostId, config] = [newId(), core.hostId, { network, builtIn }]
    if (isTunnelled(network)) await overlay.checkKey(id)
    const record = await records.create({ id, name, projectId, config, phase: 'creating', hostId })
    try {
      if (isTunnelled(network)) await overlay.sync(true)
      await driver.filter([...(await readySpecs()), specOf(record)])
      await watch.apply(specOf(record))
      if (isTunnelled(network)) await overlay.checkHealth()
      const ready = await records.update(record.id, { phase: 'ready' })
      changed(record.id, 'created')
      return ready
    } catch (error) {
      await undo(specOf(record)).catch(cause => core.log.error({ err: cause, network: record.id }, 'cannot be undone'))
      throw setupFailure(name, error)
    }
  }

  /** Removes networks whose creation was interrupted, and completes interrupted deletions. */
  const removeUnfinished = async () => {
    for (const record of await ownRecords()) {
      if (record.phase === 'ready') continue
      core.log.warn({ network: record.id, name: record.name, phase: record.phase }, 'removing an unfinished network')
      await undo(specOf(record))
    }
  }

  const removeBridgesWithoutRecord = async () => {
    const known = new Set((await records.list()).map(record => record.id))
    for (const bridge of await driver.listBridges()) {
      if (known.has(bridge.id)) continue
      core.log.warn({ bridge }, 'removing a bridge without a record')
      await driver.remove(bridge)
    }
  }

  const removeBuiltInNat = async () => {
    for (const record of await ownRecords()) if (record.config.builtIn && isNat(record)) await undo(specOf(record))
  }
  const makeBuiltIn = async () => {
    if (isWitness()) return await removeBuiltInNat()
    const current = (await records.list()).filter(record => record.config.builtIn && isHere(record))
    const has = (type: NetworkConfig['type']) => current.some(record => record.config.network.type === type)
    if (!has('bridged')) {
      await make('uplink', { type: 'bridged', description: 'The physical network of the host', vlan: null }, true)
    }
    if (has('nat')) return
    const config = freeNatConfig(await used('nat'))
    await withFreeName('nat', core.hostId, name => make(name, config, true))
  }

  const converge = async () => await watch.converge(await readySpecs())
  const checkOverlays = async () => {
    const isWell = ({ id, config }: NetworkSpec) => !isTunnelled(config) || watch.observed(id).up
    await overlay.sync(!(await readySpecs()).every(isWell))
  }
  /** The overlay networks that this host has set up. */
  let overlays: readonly NetworkSpec[] = []
  /** Sets up those that another host has created or changed, and removes those that it has deleted. */
  const followOverlays = async () => {
    const specs = await readySpecs()
    const current = specs.filter(({ config }) => isTunnelled(config))
    const gone = overlays.filter(({ id }) => !current.some(each => each.id === id))
    overlays = [...current, ...gone]
    await overlay.sync().catch(overlay.checkHealth)
    for (const spec of gone) await removeHere(spec)
    overlays = current
    await watch.converge(specs).finally(() => {
      for (const { id } of current) changed(id, 'updated')
    })
  }

  /** No failure keeps the service from starting, because VMs and the management work without these. */
  const start = async () => {
    const following = { signal: workers.signal, log: core.log }
    const filter = async () => await driver.filter(await readySpecs())
    await workers.recover('network-recovery', {
      title: 'Cleaning up networks after a restart',
      run: () => inTurn(() => allSteps(removeUnfinished, removeBridgesWithoutRecord, filter)),
    }).attempted
    const upkeep = workers.add('network-records', {
      title: 'Creating built-in networks and removing unfinished ones',
      everyMs: checkEveryMs,
      run: () => inTurn(() => allSteps(removeUnfinished, makeBuiltIn)),
    })
    // Networks report these failures in their status, and a switch that stays down fails the health check.
    const check = workers.add('networks', {
      title: 'Checking and repairing networks',
      everyMs: checkEveryMs,
      alert: false,
      run: () => inTurn(() => allSteps(() => shield.update(true), driver.shieldUplink, checkOverlays, converge)),
    })
    const changes = workers.add('overlay-changes', {
      title: 'Applying changes of overlay networks',
      alert: false,
      run: () => inTurn(followOverlays),
    })
    const leases = workers.add('dhcp-leases', {
      title: 'Reading DHCP leases',
      everyMs: checkEveryMs,
      pauseMs: LEASES_PAUSE_MS,
      run: async () => await watch.refreshLeases(await readySpecs()),
    })
    await shield.follow()
    await overlay.start()
    await readKind(core.store, overlayNetworkKind).follow(() => changes.wake(), following)
    const followRole = () => {
      for (const worker of [changes, upkeep, check]) worker.wake()
    }
    workers.signal.addEventListener('abort', core.roles.onChange(followRole))
    for (const worker of [upkeep, check, leases]) await worker.run().catch(() => {})
    await workers.recover('dhcp-lease-files', {
      title: 'Watching DHCP leases',
      run: ({ signal }) => driver.watchLeases(() => leases.wake(), signal),
    }).attempted
  }

  const view = (record: StoredNetwork): Network => {
    const { up, problem: found, gateway } = watch.observed(record.id)
    const { network, builtIn } = record.config
    const uplink = network.type === 'bridged' ? network.uplink : undefined
    const ofUplink = uplink === undefined ? undefined : uplinkTrouble(ports.hostNetworks?.uplinkState(uplink))
    const trouble = isTunnelled(network) ? overlay.troubleOf(record.id) : ofUplink
    const isUnshielded = network.type !== 'bridged' && !shield.isInPlace()
    const ofFilter = overlay.carries(record.id) ? overlay.policyTrouble() : undefined
    const problem =
      trouble?.problem ?? found ?? ofFilter ?? (isUnshielded ? 'The packet filter rules are missing.' : null)
    return {
      id: record.id,
      name: record.name,
      config: network,
      state: {
        status: up && trouble?.status !== 'down' ? (problem === null ? 'active' : 'degraded') : 'down',
        bridge: switchOf(record.id, network, driver.uplinkBridge),
        gateway,
        leases: network.type === 'overlay' ? overlay.countOf(record.id) : watch.leases(record.id).length,
        usedBy: usedBy(record.id),
        problem,
        builtIn,
        ...(network.type === 'nat' && { hostId: record.hostId }),
      },
      ...inProjectOf(record),
      createdAt: record.createdAt,
      updatedAt: record.updatedAt,
    }
  }

  const checkDeletion = async (id: string) => {
    const record = await records.require(id)
    checkUnused(record.name, record.config.builtIn, ports.usage.usersOfNetwork(id))
    await requireUnused(core.store, networkKind, record)
    return record
  }

  return {
    start,
    async close() {
      await workers.close()
      await inTurn(async () => {})
    },

    list: async () => (await records.list()).filter(record => record.phase === 'ready' && isHere(record)),
    ofUnreachableHost: async ({ id, problem }) =>
      (await records.list())
        // A witness knows nothing of the state of shared networks, which the other hosts list.
        .filter(record => record.hostId === id && record.phase === 'ready' && (isNat(record) || !isWitness()))
        .map(record => {
          const shown = view(record)
          return isHere(record) ? shown : { ...shown, state: { ...shown.state, status: 'down', problem } }
        }),
    get: id => records.require(id),

    async leases(id) {
      await records.require(id)
      return watch.leases(id)
    },

    view,

    create: ({ name, projectId, config }) =>
      inTurn(async () => {
        await requireSupported(config)
        requireStoredShare(await records.list(), { projectId }, LIMIT)
        return await make(name, config, false, projectId)
      }),

    update: (id, { name, config }, revision) =>
      inTurn(async () => {
        const before = await records.require(id)
        if (config !== undefined) await requireSupported(config)
        const network = config ?? before.config.network
        checkChange(before.name, before.config.network, network, usedBy(id))
        if (config !== undefined) checkConfig(config, await used(config.type, id))
        const after = await records.update(id, { name, config: { ...before.config, network } }, revision)
        try {
          if (config !== undefined) {
            if (isTunnelled(config)) await overlay.sync()
            await driver.filter(await readySpecs())
            await watch.apply(specOf(after))
          }
        } catch (error) {
          // Restores the old config, which worked; the next check repairs the rest.
          await records.update(id, { name: before.name, config: before.config })
          await converge().catch(cause =>
            core.log.warn({ err: cause, network: id }, 'a network cannot be restored yet'),
          )
          throw setupFailure(after.name, error)
        }
        changed(id, 'updated')
        return after
      }),

    checkDeletion,
    remove: (id, revision) =>
      inTurn(async () => {
        const record = await checkDeletion(id)
        await records.update(id, { phase: 'deleting' }, revision)
        await undo(specOf(record))
      }),

    async isAvailable(networkId) {
      const record = await records.get(networkId)
      return record?.phase === 'ready' && isHere(record)
    },

    async attachment(networkId, vm) {
      const record = await records.require(networkId)
      const { name, phase, config } = record
      if (!isHere(record))
        throw new ApiError(
          'illegal_state',
          `The network "${name}" is on another host. Choose one that is available on this host.`,
        )
      if (phase !== 'ready') throw new ApiError('illegal_state', `The network "${name}" is not ready.`)
      const [group] = vm === undefined ? [] : groupsOf(await policies.groups(), vm)
      // The first group starts OVN.
      if (group !== undefined) await overlay.idle()
      return attachmentOf({ id: networkId, name, config: config.network }, driver.uplinkBridge, group?.name)
    },

    ovn: overlay,
    infrastructure: shield.infrastructure,
    checkAddresses: overlay.checkAddresses,
    reserve: driver.reserve,
    routingOf: async id => routingOf((await records.get(id))?.config.network),
    isFiltered: overlay.isFiltered,
    isRouted: overlay.isRouted,
    onMembersChange: overlay.onMembersChange,
    awaitConnected: overlay.awaitConnected,
    addressesOf: mac => [...watch.addressesOf(mac), ...overlay.addressesOf(mac)],
  }
}
