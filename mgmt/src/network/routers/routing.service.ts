import type { Core, Service } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { MaintenancePort } from '../../host/maintenance/maintenance.port.ts'
import type { GuestPort } from '../../vms/vm.port.ts'
import type { NetworkService } from '../network.service.ts'
import { networkRecords } from '../network.store.ts'
import { overlayStore } from '../overlay/overlay.store.ts'
import { CHECK_MS, createBackendMonitor } from './balancers/backend-monitor.ts'
import { reachOf, TIMES } from './gateway/election.rules.ts'
import { createKeeper } from './gateway/keeper.ts'
import { leaseStore } from './gateway/lease.store.ts'
import { createLeaseWatch } from './gateway/lease-watch.ts'
import type { RouterDriver } from './router.driver.ts'
import { routerKind } from './router.kind.ts'
import type { RoutingPort } from './router.port.ts'
import { type Endpoint, type PlannedRouter, planRouter, type RouterRecord } from './routing.plan.ts'
import { createEndpointKeeper, ENDPOINTS_MS } from './vpn/endpoints.ts'
import type { VpnDriver } from './vpn/vpn.driver.ts'
import { vpnKind, vpnReportRecord } from './vpn/vpn.kind.ts'
import { planVpn } from './vpn/vpn.plan.ts'

export interface RoutingService extends Service, RoutingPort {
  /** Resolves with a function that plans any router as things are now. */
  planner(): Promise<(router: RouterRecord) => PlannedRouter>
}

export interface RoutingParts {
  readonly driver: RouterDriver
  readonly vpnDriver: VpnDriver
  readonly networks: Pick<NetworkService, 'list' | 'view' | 'ovn'>
  readonly managementBridge: string
}

/** What this host does for routers in the background: gateways, VPNs and health checks. Without routers, it does nothing. */
export function createRoutingService(
  core: Core,
  { driver, vpnDriver, networks, managementBridge }: RoutingParts,
  ports: { readonly maintenance: MaintenancePort; readonly guests: Pick<GuestPort, 'running'> },
): RoutingService {
  const [routers, leases, records] = [readKind(core.store, routerKind), leaseStore(core.store), networkRecords(core)]
  const [vpns, vpnReports] = [readKind(core.store, vpnKind), openRecords(core.store, vpnReportRecord)]
  const watch = createLeaseWatch(leases, core.hostId)
  const monitor = createBackendMonitor(driver)
  const workers = core.workers.group()
  const listeners: (() => void)[] = []

  const changed = () => {
    if (!workers.signal.aborted) for (const listener of listeners) listener()
  }

  const usableNetworks = async () => {
    if (ports.maintenance.whyNoVms(core.hostId) !== undefined || networks.ovn.policyTrouble() !== undefined) return []
    const wanted = new Set((await routers.list()).map(({ config }) => config.uplink?.networkId))
    const uplinks = (await networks.list()).filter(({ id }) => wanted.has(id))
    return uplinks.filter(each => networks.view(each).state.status !== 'down').map(({ id }) => id)
  }
  const findings = async () => ({
    networkIds: await usableNetworks(),
    healthy: monitor.healthy(),
    tunnels: networks.ovn.tunnels(),
  })
  const vmHostsOf = (routerId: string) =>
    (networks.ovn.routers()?.find(({ id }) => id === routerId)?.networks ?? []).flatMap(({ ports }) =>
      ports.map(({ hostId }) => hostId),
    )
  const isCutOff = (hostId: string, otherId: string) =>
    reachOf([{ id: core.hostId, value: { tunnels: networks.ovn.tunnels() } }, ...watch.peers()])(hostId, otherId) ===
    false
  const keeper = createKeeper(core, { driver, leases, watch, findings, vmHostsOf })
  const keepGateways = () => keeper.turn(async () => ({ routers: await routers.list(), ids: await routers.ids() }))

  const checkBackends = async () => {
    const balancers = networks.ovn.routers()?.flatMap(({ loadBalancers }) => loadBalancers)
    if (balancers === undefined) return
    const hostIds = new Set(balancers.flatMap(({ backends }) => backends.filter(core.owns).map(each => each.hostId)))
    // While libvirt does not respond, the checks alone decide.
    const running = await Promise.all([...hostIds].map(id => ports.guests.running(id))).then(
      all => new Set(all.flat().flatMap(({ id, isPaused }) => (isPaused ? [] : id))),
      () => undefined,
    )
    await monitor.check(
      balancers,
      (backend: Endpoint) => core.owns(backend) && backend.connected && (running?.has(backend.vmId) ?? true),
    )
  }

  let healthy = ''
  const followBackends = async () => {
    const before = healthy
    const lostHosts = watch.peers().flatMap(({ id }) => (isCutOff(core.hostId, id) ? id : []))
    healthy = [...watch.healthy(), ...lostHosts].sort().join()
    if (healthy !== before) changed()
  }

  /** Runs `work` at a fixed rate, and once more after the last router is gone. Then it waits for a change. */
  const repeat = (name: string, title: string, everyMs: number, work: () => Promise<void>) => {
    const { wake } = workers.add(name, {
      title,
      everyMs,
      pauseMs: everyMs,
      keepsRate: true,
      atOnce: true,
      alert: false,
      async run({ again }) {
        if ((await routers.ids()).length === 0) again(Number.POSITIVE_INFINITY)
        await work()
      },
    })
    listeners.push(() => wake())
  }

  const planner = async (known?: Parameters<RoutingPort['plan']>[0]) => {
    const claims = new Map((await leases.claims.listReadable()).map(({ id, value }) => [id, value]))
    const [allVpns, reports] = [await vpns.list(), await vpnReports.listReadable()]
    const situation = {
      overlays: known ?? (await overlayStore(core.store).networks()),
      configs: new Map((await records.list()).map(({ id, config }) => [id, config.network])),
      managementBridge,
      healthy: watch.healthy(),
      isCutOff: (hostId: string) => isCutOff(core.hostId, hostId),
      vpnOf(routerId: string) {
        const vpn = allVpns.find(({ config }) => config.routerId === routerId)
        const report = reports.find(({ id, value }) => id === vpn?.id && value.hostId === claims.get(routerId)?.hostId)
        return vpn && planVpn(vpn, report?.value, Date.now())
      },
      gatewayOf(routerId: string) {
        const claim = claims.get(routerId)
        if (claim === undefined) return { hostId: undefined, isUp: false }
        const { hostId, isPermanent } = claim
        const isOpen = watch.reportOf(hostId)?.value.routerIds.includes(routerId) ?? false
        return { hostId, isUp: isOpen && (isPermanent || watch.silenceOf(hostId) < TIMES.openMs) }
      },
    }
    return (router: RouterRecord) => planRouter(router, situation)
  }

  return {
    async start() {
      const options = { signal: workers.signal, log: core.log }
      await watch.start(options)
      monitor.resume(watch.reportOf(core.hostId)?.value.healthy ?? [])
      for (const followed of [routers, vpns, leases.claims]) await followed.follow(changed, options)
      repeat('gateways', 'Renewing the lease on the gateways of routers', TIMES.tickMs, keepGateways)
      repeat('backend-checks', 'Checking the backends of load balancers', CHECK_MS, checkBackends)
      repeat('backend-health', 'Reading the health of backends on other hosts', TIMES.tickMs, followBackends)
      repeat('vpns', 'Running VPNs', ENDPOINTS_MS, createEndpointKeeper(core, vpnDriver, leases))
    },

    /** Gates stay open until their time is up, which is long enough for a restart. */
    close: workers.close,

    planner,
    async plan(known) {
      const all = await routers.list()
      return all.length === 0 ? [] : all.map(await planner(known)).filter(router => router.networks.length > 0)
    },
    isCutOff,
    onChange: listener => void listeners.push(listener),
  }
}
