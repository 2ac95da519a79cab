import { readKind } from '../core/kinds/kind-reader.ts'
import { mapInSlices } from '../core/lib/in-slices.ts'
import { damagedFiles } from '../core/state/files.ts'
import { shortageOf } from '../core/state/space.ts'
import type { FeatureContext } from '../feature.ts'
import type { Features } from '../features.ts'
import { hasHealth } from '../model/guest/health.rules.ts'
import { vmKind } from '../model/vms/vm.kind.ts'
import { volumeKind } from '../storage/storage.kind.ts'
import { alertRuleKind } from './alerts/custom/alert-rule.kind.ts'
import type { MonitoringPort } from './monitoring.port.ts'

const FAILED = 100
const RECENT = 200

/** What alerts and monitoring systems read of the features, in one place. */
export const monitoringPort = (
  features: () => Features,
  { core: { tasks, store, clock }, config, samlStatus, local, reachedLimits }: FeatureContext,
): MonitoringPort => ({
  saml: samlStatus,
  damagedFiles: () => damagedFiles(config.stateDir),
  shortages: async () =>
    config.mode === 'sim'
      ? { state: await shortageOf(config.stateDir) }
      : { state: await shortageOf('/var'), run: await shortageOf('/run') },
  clockJump: clock.recentJump,
  async volumesIn(poolId) {
    const all = await readKind(store, volumeKind).list()
    return new Set(all.flatMap(({ id, config }) => (config.poolId === poolId ? id : [])))
  },
  hosts: () => features().hosts.service.list(),
  hostCounters: hostId => features().hosts.service.counters(hostId),
  load: (hostId, seconds, end) => features().hosts.service.metrics(hostId, seconds, end),
  vmLoad: (vmId, seconds, end, only) => features().vms.service.sampled.read(vmId, seconds, end, only),
  vmRecentLoad: vmId => features().vms.service.sampled.recent(vmId),
  vm: vmId => features().vms.service.get(vmId).vm,
  async attachedVolumes() {
    const { list, view } = features().storage.service.volumes
    const volumes = []
    // One at a time, because each reads its files.
    for (const record of await list({ attached: true })) volumes.push(await view(record))
    return volumes
  },
  vms: () => features().vms.service.views(),
  vmCounters: vmId => features().vms.service.sampled.counters(vmId),
  async vmsIn(...states) {
    const { records, powerOf, view } = features().vms.service
    const wanted = records().filter(record => states.includes(powerOf(record)))
    return await mapInSlices(wanted, 500, view)
  },
  vmsWith(health) {
    const { records, guests, view } = features().vms.service
    return records()
      .filter(({ id }) => hasHealth(guests.healthOf(id), health))
      .map(view)
  },
  async vmsByMac() {
    const all = await readKind(store, vmKind).list()
    return Object.fromEntries(all.flatMap(({ name, config }) => config.nics.map(({ mac }) => [mac, name])))
  },
  networks: async () => (await features().networks.service.list()).map(features().networks.service.view),
  routers: () => features().routers.service.list(),
  isolation: () => features().networks.service.isolation.findings(),
  undecidedProjects: () => features().networks.service.isolation.undecidedProjects(),
  hostNetworks: async hostId => features().hostNetworks.service.currentState(hostId),
  pools: async () => await features().storage.service.pools.list(),
  poolTrend: poolId => features().insights.service.trend(poolId),
  disksOfPool: async poolId => await features().storage.service.poolClusters.get(poolId),
  diskHealth: async hostId => (await features().hardware.service.get(hostId)).disks,
  componentHealth: hostId => features().hardware.service.components(hostId),
  mirror: async hostId => await features().mirror.service.get(hostId),
  ups: async hostId => (await features().ups.service.get(hostId)).settings,
  nvme: hostId => features().nvme.service.get(hostId),
  time: async hostId => (await features().time.service.get(hostId)).settings.state,
  update: async hostId => await features().updates.service.get(hostId),
  updateFeed: () => features().updateFeed.service.get(),
  async bmcs() {
    const { service } = features().failover
    return service.activeGeneration() === undefined ? [] : await service.bmcs.list()
  },
  storageFencing: () => features().failover.service.storageFencing.list(),
  fencingProblem: () => features().failover.service.fencingProblem(),
  lostStorage: () => features().failover.service.storageProblem(),
  isFenced: hostId => features().failover.service.isFenced(hostId),
  fencedVmNames() {
    const { isPaused } = features().failover.service
    const { records } = features().vms.service
    return records().flatMap(({ id, name }) => (isPaused(id) ? name : []))
  },
  mayHaveFailedOver: async vmId => (await features().failover.service.whyNotHere(vmId)) !== undefined,
  stranded: () => features().failover.service.stranded(),
  roundTripTo: hostId => features().cluster.service.roundTripTo(hostId),
  certificate: () => features().certificate.service.describe(),
  cluster: async () => await features().cluster.service.get(),
  slowCommits: async () => await features().cluster.service.slowCommits(),
  databaseFullness: () => local.current?.store.fullness() ?? 0,
  reachedLimits,
  resourcePoolProblem: () => features().resourcePools.service.problem(),
  keys: async () => ({
    isRotationInterrupted: await features().cluster.service.keys.isInterrupted(),
    removedHosts: await features().cluster.service.hostsToLockOut(),
    hasUnreadableSecrets: (await features().secrets.service.list()).some(({ status }) => status === 'unreadable'),
  }),
  sites: () => features().sites.service.list(),
  alerts: () => features().alerts.service.list(),
  waitingAlerts: () => features().alerts.service.waiting(),
  backupProblems: async () => [
    ...(await features().backups.service.problems()),
    ...(await features().recoveryPlans.service.problems()),
    ...(await features().standbys.service.problems()),
    ...(await features().replication.service.problems()),
  ],
  unacceptedLosses: () => features().protections.service.problems(),
  scheduleProblems: () => features().schedules.service.problems(),
  importProblems: () => features().vmware.service.waves.watch.problems(),
  backupInventory: () => features().backups.service.inventory(),
  alertRules: async () => await readKind(store, alertRuleKind).list(),
  channels: async () => await features().notifications.service.list(),
  failedTasks: () =>
    tasks
      .list({ status: 'failed', limit: FAILED })
      .items.filter(task => task.requestor === 'system' || task.kind === 'audit.verify'),
  takeOvers: () => tasks.list({ limit: RECENT }).items.filter(task => task.kind === 'cluster.failover'),
  restarts: () => tasks.list({ status: 'succeeded', limit: RECENT }).items.filter(task => task.kind === 'vm.restart'),
  staleSnapshots: () => features().vms.service.snapshots.sizes.stale(),
  vmsAtRisk: async () => await features().vms.service.failover.atRisk(),
  async failoverCapacity() {
    if (features().failover.service.activeGeneration() === undefined) return undefined
    return (await features().cluster.service.peers.failoverCapacity.get()).capacity
  },
})
