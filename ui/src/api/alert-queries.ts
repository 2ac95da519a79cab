import { queryOptions } from '@tanstack/react-query'
import type { Alert } from '../../../mgmt/api-types.ts'
import { listAll } from './client.ts'
import { readAll } from './query.ts'

/** The service reports a change of any alert as one of this setting. */
export const ALERTS_KEY = ['settings', 'one', 'alerts'] as const

const RANKS: Record<Alert['severity'], number> = { critical: 0, warning: 1, info: 2 }

const byUrgency = (a: Alert, b: Alert) =>
  Number(a.acknowledged !== null) - Number(b.acknowledged !== null) || RANKS[a.severity] - RANKS[b.severity]

/** The most severe first, then the newest; those that are acknowledged come last. */
export const activeAlerts = () =>
  queryOptions({
    queryKey: [...ALERTS_KEY, 'active'],
    queryFn: async ({ signal }) => (await listAll('/alerts', { signal, query: { present: true } })).sort(byUrgency),
  })

/** Those of the last 30 days, the one that ended last first. */
export const endedAlerts = () =>
  queryOptions({
    queryKey: [...ALERTS_KEY, 'ended'],
    queryFn: async ({ signal }) =>
      (await listAll('/alerts', { signal, query: { present: false } })).sort((a, b) =>
        (b.endedAt ?? '').localeCompare(a.endedAt ?? ''),
      ),
  })

/** The status of silences, and the sender of a channel, change without an event. */
const refetchInterval = 15_000

export const alertRules = () => readAll(['alert-rules', 'list'], '/alert-rules')
export const silences = () => queryOptions({ ...readAll(['silences', 'list'], '/silences'), refetchInterval })
export const notificationChannels = () =>
  queryOptions({ ...readAll(['notification-channels', 'list'], '/notification-channels'), refetchInterval })
