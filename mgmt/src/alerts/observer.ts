import { createHash } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { Cluster } from '../cluster/cluster.schema.ts'
import { runsVms } from '../cluster/roles/role.rules.ts'
import type { Core } from '../core/api/ports.ts'
import type { HealthReport } from '../host/health/health.port.ts'
import type { MonitoringPort } from '../monitoring.port.ts'
import type { Seen, Situation } from './alert.plan.ts'
import type { AlertKind } from './alert.schema.ts'
import type { Problem } from './problems.rules.ts'
import { ownSources, type Source, sharedSources, sourcesOfHost } from './sources.ts'
import type { StoppedHosts } from './stopped-hosts.ts'

/** A source that hangs, such as a disk that is failing, must not keep the others from being reported. */
const PATIENCE_MS = 10_000

/** A stable id, so that two hosts that see the same problem write the same record. */
function alertId({ kind, subject }: Pick<Problem, 'kind' | 'subject'>): string {
  const hex = createHash('sha256').update(`${kind} ${subject}`).digest('hex')
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-a${hex.slice(17, 20)}-${hex.slice(20, 32)}`
}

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
  const failures = new Set<string>()
  const running = new Set<string>()

  const look = async (name: string, hostId: string | null, { kinds, every, look }: Source): Promise<void> => {
    const before = results.get(name)
    if (running.has(name) || (before !== undefined && performance.now() - before.at < every * 1000 * scale)) return
    running.add(name)
    try {
      const found = await look()
      const seen = found.map(problem => ({ id: alertId(problem), hostId, problem }))
      results.set(name, { hostId, kinds, at: performance.now(), seen })
      failures.delete(name)
    } catch (error) {
      // Its last result applies until it responds again.
      if (!failures.has(name)) core.log.debug({ err: error, source: name }, 'checking for problems failed')
      failures.add(name)
    } finally {
      running.delete(name)
    }
  }

  return {
    /** Resolves with all current problems, and with whether this host reports those of the cluster. */
    async look(): Promise<Pick<Situation, 'seen' | 'isObserved'> & { isReporter: boolean }> {
      const cluster = await port.cluster()
      const isFirst = isReporter(cluster)
      const hosts = port.hosts().filter(({ state }) => state.status === 'online')
      const all = hosts.flatMap(host => [
        ...Object.entries(sourcesOfHost(host, port)).map(each => [host.id, ...each] as const),
        ...(host.id === core.hostId
          ? Object.entries(ownSources(host, port, health, cluster)).map(each => [host.id, ...each] as const)
          : []),
      ])
      const shared = isFirst ? Object.entries(sharedSources(port, cluster, stopped)) : []
      if (!isFirst) for (const [name, { hostId }] of results) if (hostId === null) results.delete(name)
      const looks = Promise.all([
        ...all.map(([hostId, name, source]) => look(`${hostId} ${name}`, hostId, source)),
        ...shared.map(([name, source]) => look(name, null, source)),
      ])
      await Promise.race([looks, delay(PATIENCE_MS * scale, undefined, { ref: false })])
      const known = [...results.values()]
      const hostIds = new Set([...cluster.members, ...port.hosts()].map(({ id }) => id))
      // A removed host can no longer resolve its alerts.
      const isOrphan = (hostId: string | null) => isFirst && hostId !== null && !hostIds.has(hostId)
      return {
        seen: known.flatMap(({ seen }) => seen),
        isObserved: ({ kind, hostId }) =>
          isOrphan(hostId) || known.some(result => result.hostId === hostId && result.kinds.includes(kind)),
        isReporter: isFirst,
      }
    },
  }
}
