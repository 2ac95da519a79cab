import { randomUUID } from 'node:crypto'
import { isIPv6 } from 'node:net'
import { join } from 'node:path'
import { z } from 'zod'
import * as files from '../../system/files/files.ts'
import { flushNeighbours, interfaceNames } from '../../system/network/ip.ts'
import * as ovs from '../../system/network/ovs.ts'
import { flushBlockedUdp } from '../../system/network/ovs-conntrack.ts'
import { readPorts } from '../../system/network/ovs-ports.ts'
import { databasesAt, type Transact } from '../../system/network/ovsdb.ts'
import { responds } from '../../system/network/reach.ts'
import { ensureWireguard, newKeys, removeWireguard, renderWireguard } from '../../system/network/wireguard.ts'
import * as systemctl from '../../system/systemd/systemctl.ts'
import { bridgeMac, bridgeOf, isOurBridge } from '../network.rules.ts'
import { gatesOf, planGates } from '../routers/gateway/gates.plan.ts'
import { namesBehind, ROUTER_TABLES, renderRouter } from '../routers/router.render.ts'
import { createConnectionFlusher } from '../routers/translations/translation.driver.ovs.ts'
import { POLICY_TABLES, renderPolicy } from '../security/policy.render.ts'
import { createDhcp6Servers } from './ipv6/dhcp6.driver.dnsmasq.ts'
import { renderLayer2 } from './layer2/layer2.render.ts'
import { createArrivalFilter } from './migration/arrival.driver.ovs.ts'
import { writeBindings } from './migration/binding.driver.ovn.ts'
import { bindingsOf, isArriving } from './migration/binding.rules.ts'
import { meshMtu, mtuOf } from './mtu.rules.ts'
import { createNamePublisher } from './names.driver.dnsmasq.ts'
import type { OverlayDriver, OverlayState } from './overlay.driver.ts'
import { INTEGRATION_BRIDGE, MESH, MESH_PORT, meshAddressOf } from './overlay.rules.ts'
import { appliesChanges, awaitFlows, chassisName, tunnelError } from './ovn.probes.ts'
import { NORTHBOUND_TABLES, planChassis, publishedIn, renderNorthbound } from './ovn.render.ts'
import { type KnownRows, knownRowsOf, planRows } from './ovsdb.plan.ts'
import { createOvnAnnouncements } from './virtual/virtual.driver.ovn.ts'

export interface OvnOptions {
  /** For the key of this host. */
  stateDir: string
  /** For generated files. */
  runDir: string
  /** For the files that dnsmasq reads. */
  dhcpDir: string
}

export const SOCKET = '/run/ovn/databases.sock'
const databases = databasesAt(SOCKET)
const switchDatabase = databasesAt('/run/openvswitch/db.sock')
const DATABASES = 'limiquantix-ovn-databases.service'
const NORTHD = 'limiquantix-ovn-northd.service'
export const CONTROLLER = 'limiquantix-ovn-controller.service'
/** In the order in which they start. */
const UNITS = [DATABASES, NORTHD, CONTROLLER]
/** A restarted ovn-controller leaves the old flows in place for this long, while it computes the new ones. */
const KEEP_FLOWS_MS = 2_000
/** A second on a server; more than 30 s on a busy emulated host, as that of `make run` can be. */
const START_MS = 120_000
const APPLY_MS = 20_000
/**
 * The time after a change in which the regular checks delete blocked UDP connections. OVN only blocks one at its next packet,
 * late replies must not reopen it, and each flush reads the whole table.
 */
const FLUSH_BLOCKED = { fromMs: 5_000, untilMs: 300_000 }
const TUNNEL_MS = 3_000
/** libvirt gives the interface of a VM the MTU of its bridge, which by default is that of its smallest port. */
const BRIDGE_MTU = 9216
const Keys = z.object({ privateKey: z.string(), publicKey: z.string() })

const routerOf = ({ routers = [] }: OverlayState, networkId: string) =>
  routers.find(({ networks }) => networks.some(({ id }) => id === networkId))

const namesByNetwork = (state: OverlayState) =>
  new Map(
    state.networks.map(network => {
      const router = routerOf(state, network.id)
      return [network.id, publishedIn(network, router ? namesBehind(router) : [])]
    }),
  )

const tunnelledIn = ({ networks, layer2 = [] }: OverlayState) => [...networks, ...layer2]

const arrivingIn = (state: OverlayState): string[] =>
  [...tunnelledIn(state), ...(state.policy?.segments ?? [])].flatMap(({ ports }) =>
    ports.flatMap(port => (isArriving(port, state.isHere) ? port.id : [])),
  )

/** The value of `ovn-bridge-mappings`. */
function bridgeMappings({ policy, routers = [] }: OverlayState): string {
  const bridges = new Set([...(policy?.segments ?? []).map(({ bridge }) => bridge), ...gatesOf(routers)])
  return [...bridges].map(bridge => `${bridge}:${bridge}`).join()
}

/** The northbound database after a write. `identity` differs when it has been created anew. */
export interface Northbound {
  readonly identity: string
  readonly rows: KnownRows
}

/**
 * Reconciles both OVN databases with `state`. Each is changed in one transaction. The result of the `last` call spares
 * reading all rows, but then changes by others are not repaired.
 */
export async function writeDatabases(
  transact: Transact,
  state: OverlayState,
  chassis = state.hostId,
  last?: Northbound,
): Promise<Northbound> {
  const { networks, layer2 = [], peers, policy, routers = [], isHere } = state
  const read = async (database: string, tables: readonly string[]) => {
    const rows = await transact(
      database,
      tables.map(table => ({ op: 'select', table, where: [] })),
    )
    return new Map(tables.map((table, index) => [table, rows[index] ?? []]))
  }
  const write = async (database: string, operations: readonly object[]) => {
    if (operations.length > 0) await transact(database, operations)
  }
  const [north, south] = ['OVN_Northbound', 'OVN_Southbound']
  // First, so that ports on these hosts find them.
  const hosts = peers.map(({ hostId }) => hostId)
  await write(south, planChassis(await read(south, ['Chassis']), hosts))
  const unrouted = networks.filter(({ id }) => routerOf(state, id) === undefined)
  const overlays = [
    ...renderNorthbound(unrouted, { chassis, isHere }),
    ...layer2.flatMap(network => renderLayer2(network, { chassis, isHere })),
    ...routers.flatMap(router => renderRouter(router, { chassis, isHere })),
  ]
  const rows = [...overlays, ...(policy === undefined ? [] : renderPolicy(policy, overlays))]
  const identity = String((await read(north, ['NB_Global'])).get('NB_Global')?.[0]?._uuid ?? randomUUID())
  const tables = [...NORTHBOUND_TABLES, ...POLICY_TABLES, ...ROUTER_TABLES]
  const known = last?.identity === identity ? last.rows : knownRowsOf(await read(north, tables))
  const { operations, after } = planRows(known, rows, randomUUID)
  await write(north, operations)
  await writeBindings(transact, bindingsOf(tunnelledIn(state), isHere), chassis)
  return { identity, rows: after }
}

async function findFailure(): Promise<string | null> {
  const dead = UNITS.find(unit => !systemctl.unitRuns(unit))
  if (dead !== undefined) return `${dead} is not running`
  if (!(await appliesChanges(databases, APPLY_MS))) return 'OVN is not applying changes to the switch'
  const error = await tunnelError(switchDatabase)
  return error === undefined ? null : `Open vSwitch cannot create a tunnel (${error})`
}

/** OVN with databases of its own on each host, and WireGuard between the hosts. */
export function createOvnOverlay({ stateDir, runDir, dhcpDir }: OvnOptions): OverlayDriver {
  const keyFile = join(stateDir, 'overlay-key.json')
  const meshDir = join(runDir, 'overlay')
  const meshFile = join(meshDir, 'wireguard.conf')
  const publishNames = createNamePublisher(dhcpDir)
  const serveDhcp6 = createDhcp6Servers(runDir)
  const filterArrivals = createArrivalFilter(databases)
  const flushObsolete = createConnectionFlusher(runDir, () => appliesChanges(databases, APPLY_MS))
  /** Undefined until it is known: an earlier process of this service may have started it. */
  let isPresent: boolean | undefined
  /** The last `apply` has succeeded. */
  let isComplete = false
  /** The last mesh that was set up. */
  let mesh: { config: string; mtu: number } | undefined
  let gateways = ''
  let mappings = ''
  /** The last state that was written to the databases. */
  let written = ''
  let changedAt = 0
  let northbound: Northbound | undefined
  /** The id of the router of each network that has one. */
  let routed = new Map<string, string | undefined>()

  const runs = async () => {
    isPresent ??= (await ovs.listBridges()).some(({ name }) => name === INTEGRATION_BRIDGE)
    return isPresent
  }

  const readKeys = async () => {
    const text = await files.readText(keyFile)
    if (text !== undefined) return Keys.parse(JSON.parse(text))
    const keys = newKeys()
    await files.replaceFile(keyFile, JSON.stringify(keys), 0o600)
    return keys
  }

  const connect = async ({ hostId, peers, networks, layer2 }: OverlayState, isCheck: boolean) => {
    const { privateKey } = await readKeys()
    const known = peers.flatMap(({ hostId: id, publicKey, address }) =>
      publicKey === undefined || address === undefined
        ? []
        : [
            {
              publicKey,
              address: meshAddressOf(id),
              endpoint: `${isIPv6(address) ? `[${address}]` : address}:${MESH_PORT}`,
            },
          ],
    )
    const next = known.length === 0 ? '' : renderWireguard(privateKey, MESH_PORT, known)
    const mtu = meshMtu(networks, layer2)
    if (next === mesh?.config && mtu === mesh.mtu && !isCheck) return
    if (next === '') {
      await removeWireguard(MESH)
      await files.remove(meshFile)
    } else {
      if (next !== mesh?.config) {
        await files.makeDirectory(meshDir, 0o700)
        await files.replaceFile(meshFile, next, 0o600)
      }
      await ensureWireguard(MESH, `${meshAddressOf(hostId)}/32`, mtu, meshFile)
    }
    mesh = { config: next, mtu }
  }

  const prepareSwitch = async (hostId: string) => {
    await ovs.setExternalIds({
      'ovn-remote': `unix:${SOCKET}`,
      'ovn-encap-type': 'geneve',
      'ovn-encap-ip': meshAddressOf(hostId),
      // Otherwise it creates no tunnels to hosts that have other databases.
      'ovn-is-interconn': 'true',
      // Otherwise it fetches its rows in rounds, and may replace the flows after a restart before it has them all.
      'ovn-monitor-all': 'true',
      'ovn-ofctrl-wait-before-clear': String(KEEP_FLOWS_MS),
    })
    await ovs.ensureControlledBridge(INTEGRATION_BRIDGE, BRIDGE_MTU)
  }

  const stop = async () => {
    isComplete = false
    await serveDhcp6([])
    for (const unit of UNITS.toReversed()) await systemctl.stopUnit(unit)
    for (const { bridge, name } of await readPorts())
      if (name.endsWith(`-to-${INTEGRATION_BRIDGE}`)) await ovs.deletePort(bridge, name)
    await ovs.transact(planGates([], await readPorts()).removals)
    await ovs.deleteBridge(INTEGRATION_BRIDGE)
    await removeWireguard(MESH)
    await files.remove(meshFile)
    isPresent = false
    mesh = undefined
    gateways = ''
  }

  /** An interface of the host in each network, as its gateway. */
  const makeGateways = async ({ networks }: OverlayState, isCheck: boolean) => {
    const ids = networks.map(({ id }) => id)
    const wanted = ids.join()
    if (wanted === gateways && !isCheck) return
    const names = new Set(ids.map(bridgeOf))
    for (const port of await ovs.listPorts(INTEGRATION_BRIDGE))
      if (isOurBridge(port) && !names.has(port)) await ovs.deletePort(INTEGRATION_BRIDGE, port)
    for (const { id, config } of networks) {
      const port = { name: bridgeOf(id), mac: bridgeMac(id), mtu: mtuOf(config), interfaceId: id }
      await ovs.ensureInternalPort(INTEGRATION_BRIDGE, port)
    }
    gateways = wanted
  }

  /** Behind a router, all guests have its MAC address for the host. */
  const forgetNeighbours = async (state: OverlayState) => {
    const next = new Map(state.networks.map(({ id }) => [id, routerOf(state, id)?.id]))
    const moved = [...next.keys()].filter(id => routed.has(id) && routed.get(id) !== next.get(id))
    if (moved.length > 0) await appliesChanges(databases, APPLY_MS)
    for (const id of moved) await flushNeighbours(bridgeOf(id))
    routed = next
  }

  return {
    ...createOvnAnnouncements(databases, switchDatabase),
    publicKey: async () => (await readKeys()).publicKey,
    async apply(state, isCheck) {
      if (tunnelledIn(state).length === 0 && state.policy === undefined) {
        if (await runs()) await stop()
        return await publishNames(new Map())
      }
      const isFull = isCheck || !isComplete
      isPresent = true
      isComplete = false
      if (isFull) await prepareSwitch(state.hostId)
      await makeGateways(state, isFull)
      if (isFull) for (const unit of [DATABASES, NORTHD]) await systemctl.startUnit(unit, START_MS)
      const gates = planGates(state.routers ?? [], await readPorts())
      await ovs.transact(gates.additions)
      const bridges = bridgeMappings(state)
      if (isFull || bridges !== mappings) await ovs.setExternalIds({ 'ovn-bridge-mappings': bridges })
      mappings = bridges
      const text = JSON.stringify(state)
      if (isFull || text !== written)
        northbound = await writeDatabases(
          databases,
          state,
          await chassisName(switchDatabase),
          isFull ? undefined : northbound,
        )
      if (text !== written) changedAt = performance.now()
      written = text
      await filterArrivals(arrivingIn(state))
      await ovs.transact(gates.removals)
      // After the databases are filled: with empty ones it would remove the flows of running VMs.
      if (isFull) await systemctl.startUnit(CONTROLLER, START_MS)
      // Last, so that the VMs of this host reach each other without it.
      await connect(state, isFull)
      await forgetNeighbours(state)
      await publishNames(namesByNetwork(state))
      await serveDhcp6(state.networks)
      await flushObsolete(state.routers ?? [], state.isHere)
      const age = performance.now() - changedAt
      if (age > FLUSH_BLOCKED.fromMs && age < FLUSH_BLOCKED.untilMs) await flushBlockedUdp()
      isComplete = true
    },

    async plugged() {
      if (!(await runs())) return new Set()
      // The database keeps the ports of VMs that were running when the host lost power.
      const existing = new Set(await interfaceNames())
      const ports = (await readPorts()).filter(
        ({ bridge, name }) => bridge === INTEGRATION_BRIDGE && existing.has(name),
      )
      return new Set(ports.flatMap(({ interfaces }) => interfaces.flatMap(each => each.externalIds['iface-id'] ?? [])))
    },

    async observe(hostIds) {
      const probes = hostIds.map(id => responds(meshAddressOf(id), TUNNEL_MS))
      const [failure, responses] = await Promise.all([findFailure(), Promise.all(probes)])
      return { failure, unreachable: hostIds.filter((_, index) => !responses[index]) }
    },

    awaitPort: (adapterId, timeoutMs) => awaitFlows(switchDatabase, adapterId, timeoutMs),
  }
}
