import type { Cluster } from '../../cluster/cluster.schema.ts'
import { adviceWithoutQuorum } from '../../cluster/quorum/quorum.rules.ts'
import { delayTargets } from '../../cluster/zones/zone.rules.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { HealthReport } from '../../host/health/health.schema.ts'
import type { Host } from '../../host/overview/host.schema.ts'
import type { AlertKind } from '../../model/alerts/alert.schema.ts'
import { FULL_PERCENT } from '../../model/guest/health.rules.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import type { MonitoringPort } from '../monitoring.port.ts'
import { commitProblems, pathProblems } from './cluster-health.rules.ts'
import { componentProblems } from './components.rules.ts'
import { EVENT_SECONDS } from './conditions.rules.ts'
import { hostRules, poolRules, vmRules } from './custom/rule-sources.ts'
import {
  bmcProblems,
  capacityProblems,
  lostStorageProblems,
  pausedProblems,
  riskProblem,
  storageFencingProblems,
  strandedProblem,
} from './high-availability.rules.ts'
import { clockJumpProblems, damageProblem, shortageProblems } from './host-state.rules.ts'
import { isolationProblems, reachProblem } from './isolation.rules.ts'
import { keyProblems } from './keys.rules.ts'
import { isLost, lostPoolProblem } from './lost-pool.rules.ts'
import { memoryProblems } from './memory.rules.ts'
import { channelProblems } from './notification.rules.ts'
import * as problems from './problems.rules.ts'
import { resourcePoolProblems } from './resource-pools.rules.ts'
import { routerProblems } from './router.rules.ts'
import { samlProblems } from './saml.rules.ts'
import { databaseProblems, limitProblems } from './shared-limits.rules.ts'
import { siteProblems } from './sites.rules.ts'
import type { StoppedHosts } from './stopped-hosts.ts'
import { nvmeProblems } from './storage-paths.rules.ts'
import { failedTaskProblems, failoverProblems, restartProblems } from './tasks.rules.ts'
import { feedProblems } from './update-feed.rules.ts'
import { upsProblems } from './ups.rules.ts'
import { deepChainProblems, fullFileSystemProblems, hungVmProblems, staleSnapshotProblems } from './vm-health.rules.ts'
import { workerProblems } from './workers.rules.ts'
import { delayProblems, zoneQuorumProblems } from './zones.rules.ts'

/** A source of problems, which is polled. Users see its name when it keeps failing. */
export interface Source {
  kinds: readonly AlertKind[]
  /** In seconds: some sources start programs or wake hardware. */
  every: number
  check(): Promise<problems.Problem[]> | problems.Problem[]
}

const MINUTE = 60
const LOAD_SECONDS = 600
/** The event of a failover does not wait longer for VMs that have found no host. */
const TAKE_OVER_MS = 120_000

/** These health checks have alerts of their own. */
const REPORTED_ELSEWHERE = new Set(['pool', 'state partition'])

export function sourcesOfHost(host: Host, port: MonitoringPort): Record<string, Source> {
  const { id } = host
  return {
    load: {
      kinds: ['processor', 'memory'],
      every: MINUTE,
      check: () => problems.loadProblems(host, port.load(id, LOAD_SECONDS)),
    },
    'memory budget': { kinds: ['memory'], every: 0, check: () => memoryProblems(host) },
    'host rules': hostRules(host, port),
    'boot mirror': {
      kinds: ['mirror'],
      every: MINUTE / 2,
      check: async () => problems.mirrorProblems(host, await port.mirror(id)),
    },
    'disk health': {
      kinds: ['disk'],
      every: 60 * MINUTE,
      check: async () => problems.diskProblems(host, await port.diskHealth(id)),
    },
    'hardware health': {
      kinds: ['service', 'disk'],
      every: 5 * MINUTE,
      check: async () => componentProblems(host, await port.componentHealth(id)),
    },
    time: {
      kinds: ['time'],
      every: 5 * MINUTE,
      check: async () => problems.timeProblems(host, await port.time(id)),
    },
    updates: {
      kinds: ['update'],
      every: 5 * MINUTE,
      check: async () => problems.updateProblems(host, await port.update(id)),
    },
  }
}

/** Problems of the host that this service runs on. */
export function ownSources(
  host: Host,
  port: MonitoringPort,
  health: () => Promise<HealthReport>,
  cluster: Cluster,
  readOnlyAt: number,
): Record<string, Source> {
  const isRecent = ({ createdAt }: { createdAt: string }) => Date.now() - Date.parse(createdAt) < EVENT_SECONDS * 1000
  const failed = (checks: HealthReport['checks']) =>
    Object.entries(checks).flatMap(([check, reason]) =>
      reason === null || REPORTED_ELSEWHERE.has(check) ? [] : [problems.failedCheck(host, check, reason)],
    )
  const lostPool = async (pool: Pool) => {
    const volumes = await port.volumesIn(pool.id)
    const vms = (await port.vmsIn('running', 'paused')).map(({ name, config }) => ({
      name,
      usesPool: config.disks.some(({ volumeId }) => volumes.has(volumeId)),
    }))
    return lostPoolProblem(host, pool, { members: cluster.members, vms })
  }
  return {
    'state files': {
      kinds: ['service'],
      every: 5 * MINUTE,
      check: () => port.damagedFiles().map(file => damageProblem(host, file)),
    },
    'system disk space': {
      kinds: ['service'],
      every: MINUTE / 2,
      check: async () => shortageProblems(host, await port.shortages()),
    },
    'clock jumps': { kinds: ['service'], every: 0, check: () => clockJumpProblems(host, port.clockJump()) },
    cluster: {
      kinds: ['cut-off'],
      every: 0,
      check: () => (cluster.readOnlyReason === null ? [] : [problems.cutOff(host, adviceWithoutQuorum(cluster))]),
    },
    'cluster database': {
      kinds: ['service'],
      every: MINUTE / 2,
      check: async () => commitProblems(host, await port.slowCommits()),
    },
    'shared limits': { kinds: ['service'], every: 0, check: () => limitProblems(host, port.reachedLimits()) },
    'resource pools': {
      kinds: ['service'],
      every: MINUTE / 2,
      check: async () => resourcePoolProblems(host, port.resourcePoolProblem()),
    },
    keys: { kinds: ['service'], every: MINUTE, check: async () => keyProblems(host, await port.keys()) },
    'VM rules': vmRules(port),
    'pool rules': poolRules(port, { shared: false }),
    witness: {
      kinds: ['service'],
      every: MINUTE,
      check: async () => (host.state.role === 'witness' ? problems.witnessProblems(host, await port.vmsByMac()) : []),
    },
    health: { kinds: ['service'], every: MINUTE / 2, check: async () => failed((await health()).checks) },
    'background work': {
      kinds: ['service'],
      every: MINUTE / 2,
      check: async () => workerProblems(host, (await health()).workers, { now: Date.now(), readOnlyAt }),
    },
    fencing: { kinds: ['service'], every: 0, check: () => problems.fencingProblems(host, port.fencingProblem()) },
    failover: {
      kinds: ['service'],
      every: 0,
      check: () => [...pausedProblems(host, port.fencedVmNames()), ...port.stranded().map(strandedProblem)],
    },
    'lost storage': { kinds: ['service'], every: 0, check: () => lostStorageProblems(host, port.lostStorage()) },
    'zone latency': {
      kinds: ['service'],
      every: MINUTE / 2,
      async check() {
        const own = cluster.members.find(({ id }) => id === host.id)
        if (own === undefined) return []
        const found = delayTargets(own.id, cluster.members).map(async other =>
          delayProblems(own, other, await port.roundTripTo(other.id)),
        )
        return (await Promise.all(found)).flat()
      },
    },
    networks: {
      kinds: ['service'],
      every: 0,
      check: async () => problems.networkProblems(host, await port.networks()),
    },
    'guest traffic': {
      kinds: ['service'],
      every: MINUTE / 2,
      check: async () => isolationProblems(host, await port.isolation()),
    },
    'host networks': {
      kinds: ['service'],
      every: 0,
      check: async () => problems.hostNetworkProblems(host, await port.hostNetworks(host.id)),
    },
    'network paths': {
      kinds: ['service'],
      every: 0,
      check: async () => pathProblems(host, (await port.hostNetworks(host.id))?.paths ?? []),
    },
    protections: { kinds: ['vm'], every: 0, check: () => port.unacceptedLosses() },
    'import waves': { kinds: ['service'], every: 0, check: () => port.importProblems() },
    UPS: { kinds: ['service'], every: 0, check: async () => upsProblems(host, await port.ups(host.id)) },
    NVMe: { kinds: ['service'], every: MINUTE / 4, check: async () => nvmeProblems(host, await port.nvme(host.id)) },
    certificate: {
      kinds: ['certificate'],
      every: 5 * MINUTE,
      check: () => problems.certificateProblems(host, port.certificate(), Date.now()),
    },
    VMs: {
      kinds: ['vm'],
      every: MINUTE / 4,
      async check() {
        const stopped = (await port.vmsIn('crashed', 'paused')).flatMap(problems.vmProblems)
        const found = [...stopped, ...(await port.vmsIn('unknown')).flatMap(hungVmProblems)]
        const full = port.vmsWith({ minFileSystemPercent: FULL_PERCENT }).flatMap(fullFileSystemProblems)
        // The guard pauses and kills VMs that run on other hosts by now.
        const judged = found.map(async each => ({ ...each, isInDoubt: await port.mayHaveFailedOver(each.resource.id) }))
        return [...(await Promise.all(judged)), ...full, ...(await port.vmsAtRisk()).map(riskProblem)]
      },
    },
    'backing files': {
      kinds: ['vm'],
      every: 10 * MINUTE,
      check: async () => [
        ...deepChainProblems(await port.attachedVolumes()),
        ...staleSnapshotProblems(port.staleSnapshots()),
      ],
    },
    pools: {
      kinds: ['pool-unreachable', 'pool-space', 'pool-overcommitted', 'service', 'mirror'],
      every: MINUTE / 4,
      async check() {
        const pools = await port.pools()
        return [
          ...(await Promise.all(pools.filter(isLost).map(lostPool))),
          ...pools.flatMap(pool => problems.poolUpkeepProblems(host, pool)),
          ...pools.filter(({ config }) => !config.shared).flatMap(problems.spaceProblems),
          ...pools.flatMap(problems.poolMirrorProblems),
        ]
      },
    },
    tasks: {
      kinds: ['task', 'vms-restarted'],
      every: MINUTE,
      check: () => [
        ...failedTaskProblems(port.failedTasks().filter(isRecent), host),
        ...restartProblems(port.restarts().filter(isRecent)),
        ...port
          .takeOvers()
          .filter(task => isRecent(task) && (task.endedAt ?? Date.now() - Date.parse(task.createdAt) > TAKE_OVER_MS))
          .flatMap(task => failoverProblems(task, host)),
      ],
    },
  }
}

/** Cluster-wide problems, which only one host reports. It has had quorum since `caughtUpAt`. */
export function sharedSources(
  port: MonitoringPort,
  cluster: Cluster,
  { stopped, caughtUpAt }: { stopped: StoppedHosts; caughtUpAt: number },
): Record<string, Source> {
  const copiesOf = async (pool: Pool) => {
    try {
      return problems.copiesProblems(pool, await port.disksOfPool(pool.id))
    } catch (error) {
      // An existing Ceph cluster has its own monitoring.
      if (error instanceof ApiError && error.code === 'illegal_state') return []
      // Each host reports a pool that does not respond at all.
      if (pool.state.status === 'offline') return []
      throw error
    }
  }
  return {
    'pool rules': poolRules(port, { shared: true }),
    notifications: {
      kinds: ['service'],
      every: 0,
      check: async () => (await port.channels()).flatMap(channelProblems),
    },
    members: {
      kinds: ['host-unreachable', 'host-off'],
      every: 0,
      async check() {
        const missing = cluster.members.filter(({ status }) => status === 'unreachable')
        const stops = missing.length === 0 ? undefined : await stopped.all()
        return missing.map(({ since, ...member }) =>
          problems.absence(member, {
            stoppedAt: stops?.get(member.id),
            // Until then, this host may have been the one that was cut off.
            since: since !== null && Date.parse(since) > caughtUpAt ? since : undefined,
            isFenced: port.isFenced(member.id),
          }),
        )
      },
    },
    pools: {
      kinds: ['pool-space', 'pool-overcommitted'],
      every: MINUTE / 4,
      check: async () => (await port.pools()).filter(({ config }) => config.shared).flatMap(problems.spaceProblems),
    },
    routers: {
      kinds: ['service'],
      every: MINUTE / 4,
      check: async () => (await port.routers()).flatMap(routerProblems),
    },
    projects: { kinds: ['service'], every: MINUTE / 2, check: () => port.undecidedProjects().map(reachProblem) },
    SAML: {
      kinds: ['certificate'],
      every: MINUTE,
      async check() {
        const own = port.hosts().find(({ id }) => id === cluster.hostId)
        return own === undefined ? [] : samlProblems(own, await port.saml(), Date.now())
      },
    },
    sites: { kinds: ['service'], every: 0, check: () => port.sites().flatMap(siteProblems) },
    'database size': {
      kinds: ['service'],
      every: 0,
      check() {
        const own = port.hosts().find(({ id }) => id === cluster.hostId)
        return own === undefined ? [] : databaseProblems(own, port.databaseFullness())
      },
    },
    zones: { kinds: ['service'], every: 0, check: () => zoneQuorumProblems(cluster.members) },
    BMCs: { kinds: ['service'], every: MINUTE / 4, check: async () => (await port.bmcs()).flatMap(bmcProblems) },
    'storage fencing': {
      kinds: ['service'],
      every: MINUTE / 2,
      check: async () => (await port.storageFencing()).flatMap(storageFencingProblems),
    },
    schedules: { kinds: ['vm'], every: MINUTE / 2, check: () => port.scheduleProblems() },
    backups: { kinds: ['backup'], every: MINUTE / 2, check: () => port.backupProblems() },
    'update feed': {
      kinds: ['update'],
      every: MINUTE / 2,
      async check() {
        const own = port.hosts().find(({ id }) => id === cluster.hostId)
        return own === undefined ? [] : feedProblems(own, cluster.members.length > 1, await port.updateFeed())
      },
    },
    'failover capacity': {
      kinds: ['memory'],
      every: MINUTE / 2,
      async check() {
        const capacity = await port.failoverCapacity()
        return capacity === undefined ? [] : capacityProblems(capacity)
      },
    },
    Ceph: {
      kinds: ['pool-copies'],
      every: MINUTE,
      async check() {
        const pools = (await port.pools()).filter(({ config }) => config.type === 'ceph')
        return (await Promise.all(pools.map(copiesOf))).flat()
      },
    },
  }
}
