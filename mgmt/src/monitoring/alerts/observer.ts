import { setTimeout as delay } from 'node:timers/promises'
import type { Cluster } from '../../cluster/cluster.schema.ts'
import type { Core } from '../../core/api/ports.ts'
import { idFromName } from '../../core/lib/id.ts'
import { mapInSlices } from '../../core/lib/in-slices.ts'
import type { HealthReport } from '../../host/health/health.schema.ts'
import type { AlertKind } from '../../model/alerts/alert.schema.ts'
import { runsVms } from '../../model/members/role.rules.ts'
import type { MonitoringPort } from '../monitoring.port.ts'
import type { Seen, Situation } from './alert.plan.ts'
import { failingChecks } from './failing-checks.ts'
import { monitoringProblems, type Problem } from './problems.rules.ts'
import { ownSources, type Source, sharedSources, sourcesOfHost } from './sources.ts'
import type { StoppedHosts } from './stopped-hosts.ts'

/** A source that hangs, such as a disk that is failing, must not keep the others from being reported. */
const SOURCE_TIMEOUT_MS = 10_000
/** The cluster may stay read-only until just before the next observation. */
const READ_ONLY_MARGIN_MS = 30_000
/** After a start or a loss of quorum, a host needs a moment to reach the others and to update its copy of the store. */
const CATCH_UP_MS = 30_000

/** With more, each check begins in a turn of the event loop of its own: many of them look at every VM. */
const MANY_VMS = 250

/** A stable id, so that two hosts that see the same problem write the same record. */
const alertId = ({ kind, subject }: Pick<Problem, 'kind' | 'subject'>) => idFromName(`${kind} ${subject}`)

const seenOn = (hostId: string | null, problems: readonly Problem[]): Seen[] =>
  problems.map(problem => ({ id: alertId(problem), hostId, problem }))

/** A source for one host, or without `hostId` for the cluster. */
type Check = Source & { key: string; name: string; hostId: string | null }

const checksOf = (hostId: string | null, sources: Record<string, Source>): Check[] =>
  Object.entries(sources).map(([name, source]) => ({ ...source, key: `${hostId} ${name}`, name, hostId }))

/**
 * The host that reports cluster-wide problems: the first that is responding. Any other can take over, a witness last,
 * because it does not see the pools.
 */
function isReporter({ id, hostId, members }: Cluster): boolean {
  const online = members.filter(({ status }) => status === 'online')
  const able = online.some(runsVms) ? online.filter(runsVms) : online
  return id === null || able.map(member => member.id).sort()[0] === hostId
}

/** Polls all sources, and caches each result until the next poll. */
export function createObserver(
  core: Pick<Core, 'hostId' | 'log'>,
  port: MonitoringPort,
  options: { health(): Promise<HealthReport>; stopped: StoppedHosts; scale: number },
) {
  const { health, stopped, scale } = options
  const results = new Map<string, { hostId: string | null; kinds: readonly AlertKind[]; at: number; seen: Seen[] }>()
  const failing = failingChecks(core.log)
  const running = new Set<string>()
  let readOnlyAt = 0
  let cutOffAt = performance.now()

  const poll = async ({ key, name, hostId, kinds, every, check }: Check): Promise<void> => {
    const before = results.get(key)
    if (running.has(key) || (before !== undefined && performance.now() - before.at < every * 1000 * scale)) return
    running.add(key)
    const found = await failing.attempt(key, name, check)
    running.delete(key)
    // Its last result applies until it responds again.
    if (found !== undefined) results.set(key, { hostId, kinds, at: performance.now(), seen: seenOn(hostId, found) })
  }

  return {
    /** Resolves with all current problems, and with whether this host reports those of the cluster. */
    async observe(): Promise<Pick<Situation, 'seen' | 'isObserved'> & { isReporter: boolean; hasQuorum: boolean }> {
      const cluster = await port.cluster()
      if (cluster.readOnlyReason !== null) readOnlyAt = Date.now() + READ_ONLY_MARGIN_MS
      if (cluster.readOnlyReason !== null) cutOffAt = performance.now()
      const caughtUpForMs = performance.now() - cutOffAt - CATCH_UP_MS * scale
      const isFirst = isReporter(cluster) && (cluster.id === null || caughtUpForMs >= 0)
      const shared = { stopped, caughtUpAt: Date.now() - caughtUpForMs }
      const hosts = port.hosts().filter(({ state }) => state.status === 'online')
      const own = hosts.find(({ id }) => id === core.hostId)
      const checks = [
        ...hosts.flatMap(host => checksOf(host.id, sourcesOfHost(host, port))),
        ...(own ? checksOf(own.id, ownSources(own, port, health, cluster, readOnlyAt)) : []),
        ...(isFirst ? checksOf(null, sharedSources(port, cluster, shared)) : []),
      ]
      if (!isFirst) for (const [key, { hostId }] of results) if (hostId === null) results.delete(key)
      const hasMany = hosts.reduce((sum, { state }) => sum + state.vms.total, 0) > MANY_VMS
      const polled = Promise.all(hasMany ? await mapInSlices(checks, 1, poll) : checks.map(poll))
      await Promise.race([polled, delay(SOURCE_TIMEOUT_MS * scale, undefined, { ref: false })])
      const overdue = failing.overdue(checks.map(({ key }) => key))
      const gaps = own ? seenOn(own.id, monitoringProblems(own, overdue)) : []
      const known = [...results.values()]
      const hostIds = new Set([...cluster.members, ...port.hosts()].map(({ id }) => id))
      // A removed host can no longer resolve its alerts.
      const isOrphan = (hostId: string | null) => isFirst && hostId !== null && !hostIds.has(hostId)
      return {
        seen: [...known.flatMap(({ seen }) => seen), ...gaps],
        isObserved: ({ kind, hostId }) =>
          isOrphan(hostId) || known.some(result => result.hostId === hostId && result.kinds.includes(kind)),
        isReporter: isFirst,
        hasQuorum: cluster.readOnlyReason === null,
      }
    },
  }
}
