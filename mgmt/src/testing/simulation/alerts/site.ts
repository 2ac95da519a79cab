import { Readable } from 'node:stream'
import { pino } from 'pino'
import type { Cluster } from '../../../cluster/cluster.schema.ts'
import { ApiError } from '../../../core/api/errors.ts'
import type { Core } from '../../../core/api/ports.ts'
import { createEventHub } from '../../../core/events/hub.ts'
import { newId } from '../../../core/lib/id.ts'
import { openHostDatabase } from '../../../core/store/host-database.ts'
import { openSqliteStore } from '../../../core/store/sqlite.ts'
import type { Change, Entry, Store } from '../../../core/store/store.ts'
import { createWorkers } from '../../../core/workers/runner.ts'
import type { Alert } from '../../../model/alerts/alert.schema.ts'
import { type AlertService, createAlertService } from '../../../monitoring/alerts/alert.service.ts'
import { alertStore } from '../../../monitoring/alerts/alert.store.ts'
import { createObserver } from '../../../monitoring/alerts/observer.ts'
import { stoppedHosts } from '../../../monitoring/alerts/stopped-hosts.ts'
import type { MonitoringPort } from '../../../monitoring/monitoring.port.ts'
import { knownAlerts } from '../../../monitoring/notifications/known-alerts.ts'
import { createSender } from '../../../monitoring/notifications/sender.ts'
import { sentLogStore } from '../../../monitoring/notifications/sent-log.store.ts'
import { createAlertRecorder } from '../../../timeline/alert-recorder.ts'
import { backlogStore } from '../../../timeline/backlog.store.ts'
import { chainStore } from '../../../timeline/chain.store.ts'
import { filterOf } from '../../../timeline/filter.rules.ts'
import { merge } from '../../../timeline/merge.rules.ts'
import { searchStore } from '../../../timeline/search.store.ts'
import { fixedLevel } from '../../level.ts'
import { type Life, later, within } from '../clock.ts'
import type { Random } from '../random.ts'

/** Hosts with the real alerts, notifications and timeline, around a store and a gossip that only have their delays. */

/** `isolated` still reaches the mail server. */
export type Condition = 'up' | 'off' | 'unplugged' | 'isolated'

const log = pino({ level: 'silent' })
const MAX_ENTRIES = 10_000
const NOT_SIMULATED = new Error('this is not simulated')
const unused = () => Promise.reject(NOT_SIMULATED)
const fail = () => {
  throw NOT_SIMULATED
}

export function createSite(names: readonly string[], random: Random) {
  const history: Change[] = []
  const current = new Map<string, number>()
  const messages: { at: number; alert: Alert }[] = []
  /** When the cluster had its quorum. */
  const quorums: { from: number; until: number }[] = []
  const hosts = names.map(createHost)
  const hasQuorum = () => 2 * hosts.filter(({ condition }) => condition === 'up').length > hosts.length

  function createHost(name: string) {
    const id = newId()
    const disk = { hostStore: openSqliteStore(':memory:'), db: openHostDatabase(':memory:') }
    const copy = { entries: new Map<string, Entry>(), revision: 0 }
    let wakes: (() => void)[] = []
    const host = {
      id,
      name,
      disk,
      cluster: (): Promise<Cluster> => cluster(),
      condition: 'off' as Condition,
      life: undefined as Life | undefined,
      alerts: undefined as AlertService | undefined,
      core: undefined as Core | undefined,
      /** What it believes, which follows the truth after some seconds. */
      seesQuorum: true,
      unreachableSince: new Map<string, string>(),
      pull() {
        if (host.condition !== 'up' || !hasQuorum()) return
        for (const { type, key, value, revision } of history.slice(copy.revision))
          if (type === 'delete') copy.entries.delete(key)
          else copy.entries.set(key, { key, value, revision, createRevision: revision })
        copy.revision = history.length
        for (const wake of wakes.splice(0)) wake()
      },
      async boot() {
        wakes = []
        Object.assign(host, { life: { machine: host, isOver: false }, seesQuorum: true, unreachableSince: new Map() })
        await within(host.life, start)
      },
    }

    const store: Store = {
      get: async key => copy.entries.get(key),
      list: async prefix => ({
        entries: [...copy.entries.values()].filter(({ key }) => key.startsWith(prefix)),
        revision: copy.revision,
      }),
      async commit(operations, conditions = []) {
        if (host.condition !== 'up' || !hasQuorum()) throw new ApiError('unavailable', 'The cluster has no quorum.')
        const conflicts = conditions.flatMap(({ key, revision }) => ((current.get(key) ?? 0) === revision ? [] : key))
        for (const { op, ...operation } of conflicts.length > 0 ? [] : operations) {
          const revision = history.push({ type: op, ...structuredClone(operation), revision: history.length + 1 })
          current.set(operation.key, op === 'put' ? revision : 0)
        }
        host.pull()
        for (const each of hosts) later(random.below(500), each.pull)
        return conflicts.length > 0 ? { ok: false, conflicts } : { ok: true, revision: history.length }
      },
      async *watch(prefix, from) {
        for (let seen = from; ; await new Promise<void>(wake => wakes.push(wake)))
          while (seen < copy.revision) {
            const change = history[seen++]
            if (change?.key.startsWith(prefix)) yield change
          }
      },
      grantLease: unused,
      keepAlive: unused,
      revokeLease: unused,
      close: async () => {},
    }

    const cluster = async () => {
      const members = hosts.map(({ id, name }) => {
        const since = host.unreachableSince.get(id) ?? null
        return { id, name, role: 'compute', voter: true, since, status: since === null ? 'online' : 'unreachable' }
      })
      const readOnlyReason = host.seesQuorum ? null : 'The cluster has no quorum.'
      return { id: 'cluster', name: 'lab', hostId: id, readOnlyReason, members } as Cluster
    }

    /** The only request between these hosts lists the alerts. */
    const request = async (otherId: string): Promise<Readable> => {
      const other = hosts.find(each => each.id === otherId)
      if (host.condition !== 'up' || other?.condition !== 'up') return await unused()
      const items = other.alerts?.list() ?? []
      return Object.assign(Readable.from([JSON.stringify({ items, total: items.length })]), { statusCode: 200 })
    }

    async function start() {
      const events = createEventHub()
      const workers = createWorkers(events, log)
      const owns = (record: { hostId: string }) => record.hostId === id
      const clock = { trusted: (time: number) => time }
      const parts = {
        hostId: id,
        store,
        hostStore: disk.hostStore,
        level: fixedLevel(),
        workers,
        events,
        log,
        owns,
        clock,
      }
      const core = parts as unknown as Core
      // The other sources of problems fail.
      const given = {
        cluster,
        hosts: () => [{ id, name, state: { status: 'online', vms: { total: 0 } } }],
        isFenced: () => false,
      }
      const port = new Proxy(given, { get: (_, key) => Reflect.get(given, key) ?? fail }) as unknown as MonitoringPort
      const stopped = stoppedHosts(store, id)
      const observer = createObserver(core, port, { health: unused, stopped, scale: 1 })
      const chains = chainStore(disk.db, id)
      const recorder = createAlertRecorder({
        chains,
        backlog: backlogStore(disk.db),
        isEnabled: () => true,
        recorded() {},
      })
      const alerts = createAlertService(
        core,
        {
          store: alertStore(core, () => {}),
          observer,
          stopped,
          history: () => recorder,
          isInCluster: async () => true,
        },
        { everyMs: 15_000, scale: 1 },
      )
      const sender = createSender(core, {
        sentLogs: sentLogStore(core),
        cluster,
        alerts: knownAlerts(
          store,
          { alerts: alerts.list, waitingAlerts: alerts.waiting },
          () => ({ request }) as never,
        ),
        async transport(_channel, message) {
          if (host.condition === 'unplugged') return { error: 'The network is unreachable.', isSent: false }
          if ('alerts' in message) messages.push(...message.alerts.map(alert => ({ at: Date.now(), alert })))
          return { error: null, isSent: true }
        },
        uiPort: 443,
        scale: 1,
      })
      Object.assign(host, { core, alerts })
      await alerts.start()
      await sender.start()
    }
    return host
  }
  type Host = (typeof hosts)[number]

  /** Each host notices each change at a time of its own, and then sees what is true by then. */
  const spreadNews = () => {
    for (const host of hosts) {
      later(random.below(3_000), host.pull)
      later(random.below(8_000), () => {
        host.seesQuorum = host.condition === 'up' && hasQuorum()
      })
      for (const other of hosts.filter(each => each !== host))
        later(1_000 + random.below(14_000), () => {
          if (host.condition === 'up' && other.condition === 'up') host.unreachableSince.delete(other.id)
          else if (!host.unreachableSince.has(other.id)) host.unreachableSince.set(other.id, new Date().toISOString())
        })
    }
  }

  return {
    hosts,
    messages,
    hasQuorum,
    /** The longest stretch with quorum in this time. */
    quorumMsBetween: (from: number, until: number): number =>
      Math.max(0, ...quorums.map(each => Math.min(until, each.until) - Math.max(from, each.from))),
    async set(host: Host, condition: Condition): Promise<void> {
      const wasOff = host.condition === 'off'
      const hadQuorum = hasQuorum()
      host.condition = condition
      if (hadQuorum && !hasQuorum()) Object.assign(quorums.at(-1) ?? {}, { until: Date.now() })
      if (!hadQuorum && hasQuorum()) quorums.push({ from: Date.now(), until: Infinity })
      if (condition === 'off' && host.life) host.life.isOver = true
      else if (wasOff) await host.boot()
      spreadNews()
    },
    /** Oldest first. Hosts that are down count as copied completely. */
    async timeline() {
      const filter = filterOf({ kind: 'alert', detail: 0, limit: MAX_ENTRIES }, undefined)
      const held = hosts.map(
        async ({ id, disk }) => [id, await searchStore(disk.db, id, 100 * MAX_ENTRIES)(filter)] as const,
      )
      return merge(new Map(await Promise.all(held)), [], MAX_ENTRIES)
        .found.map(({ entry }) => entry)
        .reverse()
    },
    async close(): Promise<void> {
      for (const { life, disk } of hosts) {
        if (life) life.isOver = true
        disk.db.close()
        await disk.hostStore.close()
      }
    },
  }
}
export type Site = ReturnType<typeof createSite>
