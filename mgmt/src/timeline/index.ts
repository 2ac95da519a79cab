import type { MemberPort } from '../core/api/peers.ts'
import { ifSaved, NEVER_SAVED, systemSetting } from '../core/api/system-setting.ts'
import { readKind } from '../core/kinds/kind-reader.ts'
import { kindsNamed } from '../core/kinds/registry.ts'
import { withDeadline } from '../core/lib/deadline.ts'
import { inTurns } from '../core/lib/in-turn.ts'
import type { Feature, FeatureContext, Ports } from '../feature.ts'
import { CHAINED_ALERTS_LEVEL } from '../model/alerts/alert.rules.ts'
import { createAlertRecorder } from './alert-recorder.ts'
import { backlogStore } from './backlog.store.ts'
import { type ChainPort, chainRoutes } from './chain.routes.ts'
import { chainStore } from './chain.store.ts'
import { createCopier } from './copier.ts'
import { createRecorder } from './recorder.ts'
import { retentionStore } from './retention.store.ts'
import { createRetention, DAY_MS } from './retention.ts'
import { searchStore } from './search.store.ts'
import { timelineRoutes } from './timeline.routes.ts'
import { AuditRetention } from './timeline.schema.ts'
import { createTimelineService } from './timeline.service.ts'
import { createVerification } from './verification.ts'

export type { RequestDetails } from './entries.rules.ts'
export { observeRequests } from './request-details.ts'

/** Limits are enforced once per this many records. */
const PRUNE_EVERY = 1_000
/** How long a host that stops waits for the copies of its last records. */
const LAST_COPY_MS = 1_000
/** A chore may be a task, which is listed each time. */
const CHORE_RETRY_MS = 60_000

export function timelineFeature({ core, hostDb, hostName: ownName, consumerNamed }: FeatureContext, ports: Ports) {
  const { monitoring } = ports
  // The cluster is created together with this feature, so its port cannot be read yet.
  const peers: MemberPort = {
    hostIds: () => ports.peers.hostIds(),
    hostName: id => ports.peers.hostName(id),
    request: (id, request) => ports.peers.request(id, request),
  }
  const { hostId, log } = core
  const workers = core.workers.group()
  const host = () => ({ kind: 'hosts', id: hostId, name: ownName() })
  const hostName = (id: string) => (id === hostId ? ownName() : peers.hostName(id))

  const nameOf = async (kind: string, id: string): Promise<string | undefined> => {
    if (kind === 'users') return id
    if (kind === 'alerts') return monitoring.alerts().find(alert => alert.id === id)?.title
    if (kind === 'hosts')
      return peers.hostIds().includes(id) ? hostName(id) : monitoring.hosts().find(each => each.id === id)?.name
    const headers = await Promise.all(kindsNamed(kind).map(each => readKind(core.store, each).header(id)))
    return headers.find(Boolean)?.name
  }

  const chains = chainStore(hostDb, hostId)
  const backlog = backlogStore(hostDb)
  const limits = retentionStore(hostDb, chains, hostId)
  const retention = createRetention(core, limits, host)
  const verification = createVerification(core, { chains, backlog, retention, peers, hostName })

  // Pruning must not remove what a verification is reading.
  const inTurn = inTurns()
  const chore = (name: string, title: string, work: () => Promise<unknown>) =>
    workers.add(name, { title, retryMs: CHORE_RETRY_MS, maxRetryMs: DAY_MS, run: () => inTurn(work) }).wake
  const contradicted = chore('timeline-verification', 'Verifying the audit log', () =>
    verification.verify({ name: 'system' }),
  )
  const watch = chore('timeline-daily-check', 'Checking the audit log daily', verification.watch)
  const prune = chore('timeline-pruning', 'Deleting old records of the audit log', retention.prune)
  const copier = createCopier({ hostId, workers }, { chains, peers, contradicted })

  let sincePrune = 0
  let watchedAt = performance.now()
  /** New records drive the upkeep, so that an idle host has none. */
  const grown = (count: number) => {
    sincePrune += count
    const isDue = performance.now() - watchedAt > DAY_MS
    if (!isDue && sincePrune < PRUNE_EVERY) return
    sincePrune = 0
    if (isDue) watchedAt = performance.now()
    if (isDue) watch()
    else prune()
  }
  const recorded = (count: number) => {
    grown(count)
    copier.soon()
  }
  const recorder = createRecorder(core, {
    chains,
    backlog,
    host,
    nameOf,
    consumerNamed,
    crowding: limits.crowding,
    recorded,
  })

  const chainsAlerts = () => core.level.current() >= CHAINED_ALERTS_LEVEL
  const alertHistory = createAlertRecorder({ chains, backlog, isEnabled: chainsAlerts, recorded })

  const search = searchStore(hostDb, hostId)
  const timeline = createTimelineService({
    hostId,
    peers,
    unchainedAlerts: () => (chainsAlerts() ? [] : monitoring.alerts()),
    search(filter) {
      recorder.flush()
      return search(filter)
    },
  })
  const keep: ChainPort['keep'] = (owner, copy) => {
    grown(copy.links.length)
    return chains.keep(owner, copy)
  }

  let unsubscribe = () => {}
  const background = {
    async start() {
      recorder.start()
      unsubscribe = core.events.subscribe(
        undefined,
        event => event.type === 'resource' && event.kind === 'members' && copier.reconsider(event.id),
        () => log.error('the timeline no longer follows the members'),
      )
      workers.recover('timeline-backlog', {
        title: 'Adding earlier records to the audit log',
        run: ({ signal }) => inTurn(async () => await recorder.catchUp(Date.parse(await retention.cutoff()), signal)),
      })
      prune()
      copier.soon()
    },
    async close() {
      unsubscribe()
      recorder.close()
      await withDeadline(copier.now(), LAST_COPY_MS, 'the other hosts did not respond').catch(() => {})
      await workers.close()
    },
  }

  return {
    service: { nameOf, record: recorder.request, deedsOf: timeline.deedsOf, alertHistory },
    routes: [
      timelineRoutes(timeline, verification, retention),
      chainRoutes({ held: timeline.held, keep, check: verification.check, compare: chains.compare }),
    ],
    systemSettings: [
      systemSetting({
        key: 'audit-retention',
        title: 'Audit log retention',
        scope: 'installation',
        schema: AuditRetention,
        caution: 'Records that are older than it allows are deleted.',
        read: () => retention.get().then(ifSaved),
        write: saved => retention.change(saved, NEVER_SAVED),
      }),
    ],
    background: { timeline: background },
  } satisfies Feature
}
