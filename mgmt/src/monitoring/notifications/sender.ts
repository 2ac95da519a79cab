import type { Cluster } from '../../cluster/cluster.schema.ts'
import type { Core, Service } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { withDeadline } from '../../core/lib/deadline.ts'
import { type Channel, channelKind, silenceKind } from '../../model/alerts/notification.kind.ts'
import { compose, testAlert } from './compose.ts'
import {
  deliveredEntries,
  missedEntries,
  owedTo,
  retryDelayMs,
  senderAfterFailure,
  senderOf,
  type TaggedAlert,
} from './delivery.rules.ts'
import { alertsPerMessage, type Message, mailOf } from './message.rules.ts'
import type { Report } from './report.port.ts'
import type { Mail, SentLog } from './sent-log.schema.ts'
import type { SentLogStore } from './sent-log.store.ts'
import type { Transport } from './transport.ts'
import { afterAttempt, type Outcome, stillRelevant, withNewest } from './undelivered.rules.ts'

/** An alert waits for the round after the one that found it, so that those with the same cause share a message. */
const ROUND_MS = 2_000
/** A host that has just started may have an outdated sent log, so it waits this long to catch up before it sends. */
const CATCH_UP_MS = 120_000
/** Alerts take this long to notice that quorum is back. */
const RETURN_MS = 20_000
const CLOSE_MS = 2_000

export interface SenderParts {
  sentLogs: SentLogStore
  transport: Transport
  cluster(): Promise<Cluster>
  alerts(cluster: Cluster, notified: SentLog['alerts']): Promise<TaggedAlert[]>
  uiPort: number
  /** Tests shorten all times except that of a round. */
  scale: number
}

export interface Sender extends Service {
  /** Sends a test message from this host. Resolves with the error, or null. */
  test(channel: Channel): Promise<string | null>
  /** The same for a report. */
  sendReport(channel: Channel, report: Report): Promise<string | null>
}

/** Sends each channel the difference between the alerts and its sent log (adr/0067). Idle without channels. */
export function createSender(core: Pick<Core, 'store' | 'workers' | 'log'>, parts: SenderParts): Sender {
  const { sentLogs, transport, uiPort, scale } = parts
  const { store, log } = core
  const channels = readKind(store, channelKind)
  const silences = readKind(store, silenceKind)
  const workers = core.workers.group()
  const { signal } = workers
  const gathering = new Set<string>()
  const beatAt = new Map<string, number>()
  /** By channel, the last report with the recipients that were deferred. */
  const deferredReports = new Map<string, Mail>()
  /** By channel, the error of a test that its sent log does not show yet. Only deliveries write that log. */
  const tested = new Map<string, string | null>()
  let quietUntil = performance.now() + CATCH_UP_MS * scale
  let isCaughtUp = false
  let wasReadOnly = false

  /** Notifications matter most when the store is failing. */
  const sendAnyway = (error: unknown) => log.debug({ err: error }, 'the record of sent notifications is not current')

  const noteFailure = async (channel: Channel, cluster: Cluster, message: string, unsent: TaggedAlert[]) => {
    if (signal.aborted) return
    const { failure, alerts } = await sentLogs.get(channel.id)
    if (failure?.message !== message) log.warn({ channel: channel.name, reason: message }, 'a notification failed')
    const attempts = (failure?.attempts ?? 0) + 1
    const since = failure?.since ?? new Date().toISOString()
    const retryAt = new Date(Date.now() + retryDelayMs(attempts) * scale).toISOString()
    await sentLogs.change(channel.id, {
      senderId: senderAfterFailure(cluster, attempts),
      failure: { message, since, attempts, retryAt, configuredAt: channel.updatedAt },
      alerts: missedEntries(unsent, alerts),
    })
  }
  const noteTest = async (channel: Channel, cluster: Cluster) => {
    const error = tested.get(channel.id)
    if (!tested.delete(channel.id)) return
    if (error) await noteFailure(channel, cluster, error, [])
    else if ((await sentLogs.get(channel.id)).failure !== null) await sentLogs.change(channel.id, { failure: null })
  }
  const isBackingOff = ({ updatedAt }: Channel, { failure }: SentLog) =>
    failure?.configuredAt === updatedAt && Date.now() < Date.parse(failure.retryAt)

  const beat = async (channel: Channel, cluster: Cluster, sentLog: SentLog) => {
    const { id, config } = channel
    const elapsed = performance.now() - (beatAt.get(id) ?? Number.NEGATIVE_INFINITY)
    const isRetry = sentLog.failure !== null && !isBackingOff(channel, sentLog)
    if (!isRetry && elapsed < config.intervalSeconds * 1000 * scale - ROUND_MS) return
    beatAt.set(id, performance.now())
    const { error } = await transport(config, compose(channel, [], cluster, uiPort), signal)
    if (error !== null) await noteFailure(channel, cluster, error, [])
    else if (sentLog.failure !== null || sentLog.senderId !== cluster.hostId)
      await sentLogs.change(id, { senderId: cluster.hostId, failure: null })
  }

  /** The change to the sent log after a message that at least one recipient has received. */
  const undeliveredAfter = async ({ id, name, config }: Channel, message: Message, outcome: Outcome) => {
    if (outcome.error !== null) log.warn({ channel: name, reason: outcome.error }, 'a recipient was refused')
    if (config.email === null) return {}
    const newest = afterAttempt(mailOf(message, config.email.to), outcome, Date.now(), scale)
    return { undelivered: withNewest((await sentLogs.get(id)).undelivered ?? [], newest) }
  }

  /** Tries one email in each round, so that old ones do not hold up new alerts. */
  const retryDeferred = async ({ id, config, updatedAt }: Channel, { undelivered: before = [] }: SentLog) => {
    const undelivered = stillRelevant(before, config.email?.to ?? [], updatedAt)
    const due = undelivered.find(({ to, failure }) => to.length > 0 && Date.parse(failure.retryAt) <= Date.now())
    if (due !== undefined) {
      const remaining = afterAttempt(due, await transport(config, due, signal), Date.now(), scale)
      undelivered.splice(undelivered.indexOf(due), 1, ...remaining)
    }
    if (due !== undefined || undelivered.length < before.length) await sentLogs.change(id, { undelivered })
  }

  const deliver = async (channel: Channel, cluster: Cluster, due: TaggedAlert[]) => {
    const size = alertsPerMessage(channel.config.type)
    for (let from = 0; from < due.length; from += size) {
      const alerts = due.slice(from, from + size)
      const message = compose(channel, alerts, cluster, uiPort)
      const outcome = await transport(channel.config, message, signal)
      if (!outcome.isSent) return await noteFailure(channel, cluster, outcome.error ?? '', due.slice(from))
      log.info({ channel: channel.name, alerts: alerts.length }, 'sent a notification')
      const sent = { lastSentAt: new Date().toISOString(), alerts: deliveredEntries(alerts) }
      const undelivered = await undeliveredAfter(channel, message, outcome)
      await sentLogs.change(channel.id, { ...sent, ...undelivered, senderId: cluster.hostId, failure: null })
    }
  }

  const serve = async (channel: Channel) => {
    const { id, config } = channel
    const cluster = await parts.cluster()
    const hasGathered = gathering.delete(id)
    if (cluster.readOnlyReason === null) await sentLogs.flush(id).catch(sendAnyway)
    await noteTest(channel, cluster)
    const sentLog = await sentLogs.get(id)
    if (!config.enabled || senderOf(cluster, sentLog) !== cluster.hostId) return
    if (config.type === 'heartbeat') return await beat(channel, cluster, sentLog)
    if (performance.now() < quietUntil) return
    await retryDeferred(channel, sentLog)
    const notified = sentLog.alerts
    const alerts = await parts.alerts(cluster, notified)
    const silenced = (await silences.list()).map(each => each.config)
    const { due, obsolete } = owedTo({ channel, notified, alerts, silences: silenced, now: Date.now(), scale })
    if (obsolete.length > 0)
      await sentLogs.change(id, { alerts: Object.fromEntries(obsolete.map(each => [each, null])) })
    if (due.length === 0) {
      // Without a message to retry, only a test or a correction of the channel ends its failure.
      const isCorrected = sentLog.failure !== null && sentLog.failure.configuredAt !== channel.updatedAt
      if (isCorrected) await sentLogs.change(id, { failure: null })
    } else if (isBackingOff(channel, sentLog)) {
      if (due.some(alert => !(alert.id in notified)))
        await sentLogs.change(id, { alerts: missedEntries(due, notified) })
    } else if (hasGathered || sentLog.failure !== null) await deliver(channel, cluster, due)
    else gathering.add(id)
  }

  /** A server that hangs delays only its own channel. */
  const delivery = workers.addKeyed('notification-delivery', {
    title: 'Sending notifications',
    // A round that was requested during a delivery must not cut short the time in which alerts gather.
    pauseMs: ROUND_MS / 2,
    maxRetryMs: ROUND_MS,
    async run(id) {
      const channel = await channels.get(id)
      if (channel !== undefined) await serve(channel)
      else if (!(await channels.ids()).includes(id)) await sentLogs.delete(id)
    },
  })
  /** A host believes in its quorum for the first seconds, and its copy lags for a moment when the quorum returns. */
  const catchUp = async ({ readOnlyReason }: Cluster, channelId: string | undefined) => {
    wasReadOnly ||= readOnlyReason !== null
    if (readOnlyReason !== null) isCaughtUp = false
    else if (!isCaughtUp && channelId !== undefined) {
      await sentLogs.catchUp(channelId)
      isCaughtUp = true
      quietUntil = wasReadOnly ? performance.now() + RETURN_MS * scale : 0
    }
  }
  const rounds = workers.add('notification-rounds', {
    title: 'Finding notifications that are due',
    pauseMs: ROUND_MS,
    maxRetryMs: ROUND_MS,
    async run({ again }) {
      await catchUp(await parts.cluster(), (await channels.ids())[0]).catch(sendAnyway)
      const ids = new Set([...(await channels.ids()), ...(await sentLogs.ids())])
      for (const id of ids) delivery.wake(id)
      if (ids.size > 0) again(ROUND_MS)
    },
  })

  return {
    async test(channel) {
      const message = compose(channel, [testAlert(channel)], await parts.cluster(), uiPort)
      const { error, isSent } = await transport(channel.config, { ...message, isTest: true }, signal)
      tested.set(channel.id, isSent ? null : error)
      delivery.wake(channel.id)
      return error
    },
    async sendReport(channel, report) {
      const message = { ...compose(channel, [], await parts.cluster(), uiPort), id: report.id, report }
      const earlier = deferredReports.get(channel.id)
      const {
        error,
        isSent,
        deferred = [],
      } = await transport(channel.config, earlier?.id === report.id ? earlier : message, signal)
      if (deferred.length > 0) deferredReports.set(channel.id, mailOf(message, deferred))
      return isSent && deferred.length === 0 ? null : error
    },
    async start() {
      await sentLogs.load()
      await channels.follow(rounds.wake, { signal, log })
      if ((await sentLogs.ids()).length > 0) rounds.wake()
    },
    async close() {
      await withDeadline(workers.close(), CLOSE_MS, 'the store is not responding').catch(error =>
        log.warn({ err: error }, 'notifications are delayed'),
      )
    },
  }
}
