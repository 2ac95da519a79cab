import type { Cluster } from '../../cluster/cluster.schema.ts'
import type { MemberPort } from '../../core/api/peers.ts'
import { inProjectOf } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import type { Store } from '../../core/store/store.ts'
import { askPeer } from '../../core/tasks/run-on-peer.ts'
import { type Alert, AlertList } from '../../model/alerts/alert.schema.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { MonitoringPort } from '../monitoring.port.ts'
import { type TaggedAlert, vanishedAlert } from './delivery.rules.ts'
import type { SentLog } from './sent-log.schema.ts'

const TIMEOUT_MS = 5_000
/** Once quorum is back, every host has stored its alerts within this time. */
const REMEMBER_MS = 120_000

function keepLatest(known: Map<string, Alert>, alerts: Iterable<Alert>): void {
  for (const alert of alerts) if (alert.changedAt > (known.get(alert.id)?.changedAt ?? '')) known.set(alert.id, alert)
}

/**
 * The alerts to send. Without quorum, the stored ones may be out of date, and are left to the hosts that have it. Each
 * host then keeps its changes to itself, so the sender has to ask for them.
 */
export function knownAlerts(
  store: Store,
  own: Pick<MonitoringPort, 'alerts' | 'waitingAlerts'>,
  peers: () => MemberPort,
) {
  const vms = readKind(store, vmKind)
  const heard = new Map<string, Alert>()
  const asking = new Set<string>()
  const missingSince = new Map<string, string>()
  let heardAt = 0

  const ask = async (hostId: string) => {
    if (asking.has(hostId)) return
    asking.add(hostId)
    try {
      const request = { path: '/api/v1/alerts?limit=1000', signal: AbortSignal.timeout(TIMEOUT_MS) }
      keepLatest(heard, parseStored(AlertList, await askPeer(peers(), hostId, request)).items)
      heardAt = performance.now()
    } catch {
      // A host that does not respond has an alert of its own.
    } finally {
      asking.delete(hostId)
    }
  }
  const addVanished = (all: Map<string, Alert>, notified: SentLog['alerts']) => {
    for (const id of missingSince.keys()) if (all.has(id)) missingSince.delete(id)
    for (const [id, entry] of Object.entries(notified)) {
      if (all.has(id)) continue
      const since = missingSince.get(id) ?? new Date().toISOString()
      missingSince.set(id, since)
      const alert = vanishedAlert(id, entry, since)
      if (alert !== undefined) all.set(id, alert)
    }
  }
  const tagged = async (alert: Alert): Promise<TaggedAlert> => {
    const vm = alert.resource.kind === 'vms' ? await vms.get(alert.resource.id) : undefined
    return { ...alert, ...inProjectOf(vm ?? {}), tags: vm?.config.tags ?? [] }
  }

  /** The active ones, and those in a sent log. It does not wait for other hosts: their responses count next time. */
  return async ({ hostId, members, readOnlyReason }: Cluster, notified: SentLog['alerts']): Promise<TaggedAlert[]> => {
    if (readOnlyReason !== null) {
      for (const { id, status } of members) if (id !== hostId && status === 'online') void ask(id)
    } else if (performance.now() - heardAt > REMEMBER_MS) heard.clear()
    const listed = new Map(own.alerts().map(alert => [alert.id, alert]))
    const all = new Map(readOnlyReason === null ? listed : own.waitingAlerts().map(alert => [alert.id, alert]))
    const isNews = ({ id, changedAt }: Alert) => changedAt > (listed.get(id)?.changedAt ?? '')
    keepLatest(all, heard.values().filter(isNews))
    if (readOnlyReason === null) addVanished(all, notified)
    return await Promise.all(
      [...all.values()].filter(({ id, endedAt }) => endedAt === null || id in notified).map(tagged),
    )
  }
}
