import { ApiError } from '../../core/api/errors.ts'
import type { MemberPort } from '../../core/api/peers.ts'
import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import type { ChangeExecutor, ChangePort } from '../../host/changes/change.port.ts'
import type { Change } from '../../host/changes/change.schema.ts'
import type { HostPort, HostStatePort } from '../../host/overview/host.port.ts'
import type { CephNetworkPort } from '../../storage/types/ceph/network.port.ts'
import { keepsAddresses } from '../../storage/types/ceph/network.rules.ts'
import { hasSubnet } from '../type.rules.ts'
import { allHosts, type OwnHosts } from './all-hosts.ts'
import { diagnose } from './diagnosis.rules.ts'
import type { HostNetworkDriver } from './host-network.driver.ts'
import type { HostNetworkPort, UplinkPort } from './host-network.port.ts'
import { changeTitle, destinationsOf, named, ofHosts, pathsBetween, routedSubnetsOf } from './host-network.rules.ts'
import type { HostNetworkConfig, HostNetworkOverview, HostNetworkTest } from './host-network.schema.ts'
import { hostNetworkStore } from './host-network.store.ts'
import { type LocalHosts, localHosts } from './local-hosts.ts'
import { brokenPaths, lastPathInUse, managementFailures } from './paths/paths.rules.ts'
import { isIn, probeFrom } from './probe.steps.ts'
import { failuresOf } from './state.rules.ts'
import { APPLY_SECONDS, trialExecutor, type WantedTrial } from './trial.steps.ts'
import { configIssues, type Issue, uplinkInUse } from './validation.rules.ts'

export interface HostNetworkService
  extends Service,
    HostNetworkPort,
    UplinkPort,
    OwnHosts,
    Pick<LocalHosts, 'currentState'> {
  get(): Promise<{ overview: HostNetworkOverview; revision: number }>
  /**
   * Applies a config on all hosts until it is confirmed. `checkRevision` throws for one that the client has not seen.
   * Throws `invalid_request`, `in_use`, `illegal_state`.
   */
  change(
    wanted: { config: HostNetworkConfig; confirmWithinSeconds: number },
    checkRevision: (revision: number) => void,
    requestor: Requestor,
  ): Promise<Change>
  /** Tests the configuration that is in effect, also a pending one. Throws `invalid_request`. */
  test(addresses: readonly string[]): Promise<HostNetworkTest>
  readonly executor: ChangeExecutor
}

interface Ports {
  readonly hosts: HostPort & HostStatePort
  readonly peers: MemberPort
  readonly changes: ChangePort
  readonly cephNetworks: CephNetworkPort
}

const invalid = (issues: readonly Issue[]) =>
  new ApiError('invalid_request', issues[0]?.message ?? '', {
    details: { issues: issues.map(issue => ({ in: 'body', ...issue })) },
  })

/** `ports` are read late, so that they may be created after this. */
export function createHostNetworkService(core: Core, driver: HostNetworkDriver, ports: Ports): HostNetworkService {
  const store = hostNetworkStore(core.store)
  const closing = new AbortController()
  const local = localHosts(core, { driver, store, hostIds: () => ports.hosts.hostIds() })
  const inEffect = () => ofHosts(local.inEffect(), hosts.ids())
  const requireInNetworks = (addresses: readonly string[]) => {
    const outside = addresses.find(address => !inEffect().networks.some(network => isIn(network, address)))
    if (outside !== undefined)
      throw invalid([{ path: 'addresses', message: `${outside} is not an address in any host network.` }])
  }
  const own: OwnHosts = {
    async readState(hostId) {
      ports.hosts.get(hostId)
      return await local.readState(hostId)
    },
    async probe(hostId, addresses) {
      ports.hosts.get(hostId)
      requireInNetworks(addresses)
      return await probeFrom(driver, inEffect(), hostId, addresses)
    },
  }
  const hosts = allHosts(ports, own, core.roles)

  return {
    ...own,
    start: local.start,
    async close() {
      closing.abort()
      await local.close()
    },
    currentState: local.currentState,
    executor: trialExecutor({ store, local, hosts }, closing.signal),

    async get() {
      const states = await hosts.states()
      const { value, revision } = await store.get()
      const isPending = value.trial !== undefined && value.trial.id === local.trial()?.id
      const pending = isPending && value.trial ? ofHosts(value.trial.config, hosts.ids()) : null
      return { overview: { config: ofHosts(value.config, hosts.ids()), pending, hosts: states }, revision }
    },

    async change({ config, confirmWithinSeconds }, checkRevision, requestor) {
      const { value, revision } = await store.get()
      if (value.trial !== undefined && value.trial.id === local.trial()?.id)
        throw new ApiError('illegal_state', 'A change of host networks is pending. Confirm or revert it first.')
      checkRevision(revision)
      ports.changes.requireNone(core.hostId)
      const states = await hosts.states()
      const guests = await store.guestNetworks()
      const inUse =
        uplinkInUse(value.config, config, guests) ?? lastPathInUse(ofHosts(value.config, hosts.ids()), config, states)
      if (inUse !== undefined) throw new ApiError('in_use', inUse)
      for (const { network, pool } of await ports.cephNetworks.inUse()) {
        const before = named(value.config.networks, network)
        if (before === undefined || keepsAddresses(before, named(config.networks, network), hosts.ids())) continue
        const message = `The Ceph pool "${pool}" uses the network "${network}", so its name, addresses and purpose must stay. Move the pool to another network first.`
        throw new ApiError('in_use', message)
      }
      const guestSubnets = guests.flatMap(({ name, config: guest }) =>
        hasSubnet(guest) ? [{ name, subnet: guest.subnet }] : [],
      )
      const issues = configIssues(config, { before: value.config, hosts: states, guestSubnets })
      if (issues.length > 0) throw invalid(issues.map(({ path, message }) => ({ path: `config.${path}`, message })))
      const hostIds = states.map(({ hostId }) => hostId)
      const wanted: WantedTrial = {
        trial: { id: newId(), config, hostIds, seconds: APPLY_SECONDS + confirmWithinSeconds },
        revision,
        participants: states.flatMap(({ hostId, state }) => (state === null ? [] : [hostId])),
        knownFailures: states.flatMap(({ hostName, state }) =>
          state === null ? [] : [...failuresOf(state, hostName), ...managementFailures(state.paths, hostName)],
        ),
      }
      const title = changeTitle(ofHosts(value.config, hostIds), config)
      return await ports.changes.propose(
        { hostId: core.hostId, kind: 'host-networks', title, confirmWithinSeconds, addresses: [], wanted },
        requestor,
      )
    },

    async test(addresses) {
      requireInNetworks(addresses)
      const tested = (await hosts.states()).map(async host => {
        if (host.state === null) return { host, probes: [] }
        return await hosts.probe(host.hostId, addresses).then(
          probes => ({ host, probes }),
          (error: Error) => ({ host: { ...host, state: null, problem: error.message }, probes: [] }),
        )
      })
      const results = await Promise.all(tested)
      const probes = results.flatMap(result => result.probes)
      const states = results.map(({ host }) => host)
      return { probes, findings: diagnose(inEffect(), states, probes) }
    },

    pathsTo: (hostId, purpose) => pathsBetween(local.inEffect(), core.hostId, hostId, purpose),
    lacksManagement: hostId => brokenPaths(local.paths()).some(path => path.hostId === hostId && path.network === null),
    destinations: () => local.inEffect().networks.flatMap(destinationsOf),
    addresses: () => inEffect().networks.flatMap(network => network.hosts.map(({ address }) => address)),

    async requireUplink(name) {
      const configs = [(await store.get()).value.config, local.inEffect()]
      const count = configs.filter(({ uplinks }) => named(uplinks, name) !== undefined).length
      if (count === configs.length) return
      const message =
        count === 0
          ? `There is no uplink "${name}".`
          : `The uplink "${name}" is part of a pending change. Confirm or revert it first.`
      throw invalid([{ path: 'config.uplink', message }])
    },
    routedSubnets: () => routedSubnetsOf(local.inEffect().networks),
    uplinkState: name => named(local.lastState(core.hostId)?.uplinks ?? [], name),
  }
}
