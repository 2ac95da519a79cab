import { setTimeout as delay } from 'node:timers/promises'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import type { Alert } from '../../model/alerts/alert.schema.ts'
import { isWorse, planAlerts } from './alert.plan.ts'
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
    isInCluster(): Promise<boolean>
  },
  { everyMs, scale }: AlertTimes,
): AlertService {
  const { store, observer, stopped, isInCluster } = parts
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
  const update = async () => {
    await store.catchUp()
    const { seen, isObserved, isReporter } = await observer.observe()
    if (signal.aborted) return
    const now = Date.now()
    const trustedNow = core.clock.trusted(now)
    const plan = planAlerts({ stored: store.all(), seen, isObserved, since, now, trustedNow, scale })
    since = plan.since
    for (const alert of plan.puts) {
      const before = store.get(alert.id)
      const isNew = before?.raisedAt !== alert.raisedAt || isWorse(alert, before)
      if ((await store.put(alert)) && isNew) core.log.warn({ alert: alert.kind, message: alert.message }, alert.title)
    }
    if (isReporter) for (const id of plan.removals) await store.remove(id)
    await noteReturn()
  }

  return {
    list: () => store.all().map(view),
    async acknowledge(id, comment, by) {
      const alert = store.get(id)
      if (alert === undefined) throw notFound('alert', id)
      if (alert.endedAt !== null) throw new ApiError('illegal_state', 'This alert is already resolved.')
      const at = new Date().toISOString()
      const endedAt = TIMING[alert.kind].isEvent ? at : null
      const next = { ...alert, acknowledged: { by: by.name, at, comment }, endedAt, changedAt: at }
      if (await store.put(next)) return view(next)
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
