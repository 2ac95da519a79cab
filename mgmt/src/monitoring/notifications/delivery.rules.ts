import type { Cluster } from '../../cluster/cluster.schema.ts'
import type { InProject } from '../../core/api/project-id.ts'
import { type Alert, AlertKind, Severity } from '../../model/alerts/alert.schema.ts'
import type { ChannelConfig } from '../../model/alerts/channel.schema.ts'
import { isSilenced } from '../../model/alerts/silence.rules.ts'
import type { SilenceConfig } from '../../model/alerts/silence.schema.ts'
import { isSelectedByTag } from '../../model/projects/tag-projects.rules.ts'
import { TIMING } from '../alerts/conditions.rules.ts'
import type { SentLog, SentLogEntry } from './sent-log.schema.ts'

/** Who sends what, and when. Pure. */

/** A problem that returns within this time causes no message. */
const SETTLE_MS = 60_000
const quietMs = (kind: AlertKind) => Math.max(SETTLE_MS, TIMING[kind].quiet * 1000)
const [FIRST_RETRY_MS, LAST_RETRY_MS] = [5_000, 300_000]
const ATTEMPTS_PER_HOST = 2

export interface TaggedAlert extends Alert, InProject {
  tags: readonly string[]
}

export const rankOf = (severity: Severity | null): number =>
  severity === null ? -1 : Severity.options.indexOf(severity)

/** Whether the alert has returned so soon after its previous end that its messages are damped. */
function isFlapping({ kind, raisedAt, earlier }: Alert, scale: number): boolean {
  const previous = earlier.at(-1)
  return previous !== undefined && Date.parse(raisedAt) - Date.parse(previous.endedAt) < quietMs(kind) * scale
}

/** How long its end has to last before it is reported. A user who has acknowledged it is waiting for that. */
function settleMs(alert: Alert, scale: number): number {
  if (alert.acknowledged !== null) return 0
  return (isFlapping(alert, scale) ? quietMs(alert.kind) : SETTLE_MS) * scale
}

export interface DeliverySituation {
  channel: { id: string; config: Pick<ChannelConfig, 'type' | 'minSeverity' | 'tags' | 'tagProjects' | 'sendResolved'> }
  notified: SentLog['alerts']
  alerts: readonly TaggedAlert[]
  silences: readonly SilenceConfig[]
  now: number
  /** Tests shorten all times. */
  scale: number
}

/** The alerts that a channel is owed, the most urgent first, and the entries of its sent log that need no message. */
export function owedTo({ channel, notified, alerts, silences, now, scale }: DeliverySituation) {
  const { type, minSeverity, tags, sendResolved } = channel.config
  const isRouted = (alert: TaggedAlert) =>
    alert.resource.id !== channel.id &&
    alert.acknowledged === null &&
    rankOf(alert.severity) >= rankOf(minSeverity) &&
    (tags.length === 0 || isSelectedByTag(channel.config, alert, alert.tags)) &&
    !isSilenced(alert, silences, now)
  // The end of an event means nothing to a reader, but it closes an incident.
  const wantsEnd = ({ kind }: Alert) =>
    sendResolved && (!TIMING[kind].isEvent || type === 'pagerduty' || type === 'webhook')

  const due: TaggedAlert[] = []
  const obsolete: string[] = []
  for (const alert of alerts) {
    const entry = notified[alert.id]
    if (alert.endedAt === null) {
      // With an entry, the last message says that it is active, even if it is about an earlier occurrence.
      const isNew = entry === undefined || (entry.raisedAt < alert.raisedAt && !isFlapping(alert, scale))
      if ((isNew || rankOf(alert.severity) > rankOf(entry.severity)) && isRouted(alert)) due.push(alert)
      continue
    }
    // An end before the entry is that of an earlier occurrence.
    if (entry === undefined || alert.endedAt < entry.raisedAt) continue
    if (now - Date.parse(alert.endedAt) < settleMs(alert, scale)) continue
    if (entry.severity === null ? isRouted(alert) : wantsEnd(alert)) due.push(alert)
    else obsolete.push(alert.id)
  }
  const urgency = ({ endedAt, severity }: Alert) => rankOf(endedAt === null ? severity : null)
  return { due: due.sort((a, b) => urgency(b) - urgency(a) || a.id.localeCompare(b.id)), obsolete }
}

const entryOf = ({ raisedAt, severity, kind, title, resource }: Alert) => ({
  raisedAt,
  severity,
  kind,
  title,
  resource,
})

export const deliveredEntries = (alerts: readonly Alert[]): Record<string, SentLogEntry | null> =>
  Object.fromEntries(alerts.map(alert => [alert.id, alert.endedAt === null ? entryOf(alert) : null]))

/** With these entries, an alert that ends while the channel is down is still reported. */
export const missedEntries = (alerts: readonly Alert[], notified: SentLog['alerts']): Record<string, SentLogEntry> =>
  Object.fromEntries(alerts.map(alert => [alert.id, notified[alert.id] ?? { ...entryOf(alert), severity: null }]))

/** An alert that was deleted with its host, as resolved; undefined if only a newer version can read it. */
export function vanishedAlert(id: string, entry: SentLogEntry, endedAt: string): Alert | undefined {
  const kind = AlertKind.safeParse(entry.kind).data
  const unknown = { message: '', page: '/alerts', acknowledged: null, earlier: [] }
  return kind && { ...entry, ...unknown, id, kind, severity: entry.severity ?? 'info', endedAt, changedAt: endedAt }
}

export const retryDelayMs = (attempts: number): number => Math.min(FIRST_RETRY_MS * 2 ** (attempts - 1), LAST_RETRY_MS)

type Hosts = Pick<Cluster, 'hostId'> & { members: readonly Pick<Cluster['members'][number], 'id' | 'status'>[] }

const onlineIds = ({ members }: Hosts) => members.flatMap(({ id, status }) => (status === 'online' ? [id] : [])).sort()

/** The host that sent last, while it responds; otherwise the first that does. This needs no quorum. */
export function senderOf(cluster: Hosts, { senderId }: Pick<SentLog, 'senderId'>): string {
  const online = onlineIds(cluster)
  return online.find(id => id === senderId) ?? online[0] ?? cluster.hostId
}

/** The fault may be in the network of this host, so hosts take turns. */
export function senderAfterFailure(cluster: Hosts, attempts: number): string {
  if (attempts % ATTEMPTS_PER_HOST !== 0) return cluster.hostId
  const online = onlineIds(cluster)
  return online.find(id => id > cluster.hostId) ?? online[0] ?? cluster.hostId
}
