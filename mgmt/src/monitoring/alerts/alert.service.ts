import { setTimeout as delay } from 'node:timers/promises'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import { isWorse } from '../../model/alerts/alert.rules.ts'
import type { Alert } from '../../model/alerts/alert.schema.ts'
import type { AlertHistoryPort } from '../../timeline/timeline.port.ts'
import { planAlerts } from './alert.plan.ts'
import type { AlertStore } from './alert.store.ts'
import { TIMING } from './conditions.rules.ts'
import type { createObserver } from './observer.ts'
import type { StoppedHosts } from './stopped-hosts.ts'
import type { StoredAlert } from './stored-alert.schema.ts'

export interface AlertTimes {
  everyMs: number
  /** Tests shorten all times. */
  scale: number
}

export interface AlertService extends Service {
  list(): Alert[]
  /** The alerts of this host that wait for quorum, so that no other host has them. */
  waiting(): Alert[]
  /** Throws `not_found`, and `illegal_state` when the alert is resolved. */
  acknowledge(id: string, comment: string, by: Requestor): Promise<Alert>
}

const LAST_MS = 3_000

const view = ({ format: _, hostId: __, ...alert }: StoredAlert): Alert => alert

/** Maintains the list of active and resolved alerts. */
export function createAlertService(
  core: Pick<Core, 'workers' | 'log' | 'clock'>,
  parts: {
    store: AlertStore
    observer: ReturnType<typeof createObserver>
    stopped: StoppedHosts
    history(): AlertHistoryPort
    isInCluster(): Promise<boolean>
  },
  { everyMs, scale }: AlertTimes,
): AlertService {
  const { store, observer, stopped, history, isInCluster } = parts
  const workers = core.workers.group()
  const { signal } = workers
  let since: ReadonlyMap<string, number> = new Map()
  let hasReturned = false

  /** Retries until it succeeds: a host may start before the cluster has quorum. */
  const noteReturn = async () => {
    if (hasReturned) return
    await stopped.note(false)
    hasReturned = true
  }
  /** A full system disk must not keep alerts from being raised. Their entries follow when there is space. */
  const record = (write: () => void) => {
    try {
      write()
    } catch (error) {
      core.log.warn({ err: error }, 'alerts were not added to the timeline yet')
    }
  }
  const update = async () => {
    const { seen, isObserved, isReporter, hasQuorum } = await observer.observe()
    if (signal.aborted) return
    const now = Date.now()
    const trustedNow = core.clock.trusted(now)
    const plan = planAlerts({ stored: store.all(), seen, isObserved, since, now, trustedNow, scale })
    since = plan.since
    for (const alert of plan.puts) {
      const before = store.get(alert.id)
      if ((await store.put(alert)) !== 'stored') continue
      const isNew = before?.raisedAt !== alert.raisedAt || isWorse(alert, before)
      if (isNew) core.log.warn({ alert: alert.kind, message: alert.message }, alert.title)
      record(() => history().noteChange(before, alert))
    }
    record(() =>
      history().complete(store.all().filter(each => (each.hostId === null ? isReporter : store.isOwn(each)))),
    )
    // Afterwards, so that the others do not get the loss of quorum as an active alert when it is over.
    if (hasQuorum) await store.catchUp()
    if (isReporter) for (const id of plan.removals) await store.remove(id)
    await noteReturn()
  }

  return {
    list: () => store.all().map(view),
    waiting: () => store.waiting().map(view),
    async acknowledge(id, comment, by) {
      const alert = store.get(id)
      if (alert === undefined) throw notFound('alert', id)
      if (alert.endedAt !== null) throw new ApiError('illegal_state', 'This alert is already resolved.')
      const at = new Date().toISOString()
      const endedAt = TIMING[alert.kind].isEvent ? at : null
      const next = { ...alert, acknowledged: { by: by.name, at, comment }, endedAt, changedAt: at }
      const outcome = await store.put(next)
      if (outcome === 'stored') return view(next)
      if (outcome === 'no quorum')
        throw new ApiError('unavailable', 'Without quorum, a host can only acknowledge its own alerts.')
      throw new ApiError('illegal_state', 'This alert has just changed. Reload and try again.')
    },
    async start() {
      await store.start(signal)
      workers.add('alerts', {
        title: 'Checking for problems',
        everyMs,
        retryMs: everyMs,
        maxRetryMs: everyMs,
        atOnce: true,
        run: update,
      })
    },
    async close() {
      const last = async () => {
        await workers.close()
        if (await isInCluster()) await stopped.note(true)
      }
      await Promise.race([last().catch(() => {}), delay(LAST_MS, undefined, { ref: false })])
    },
  }
}
