import { isWorse } from '../model/alerts/alert.rules.ts'
import type { Alert } from '../model/alerts/alert.schema.ts'
import type { BacklogStore } from './backlog.store.ts'
import type { ChainStore, Recorded } from './chain.store.ts'
import { entriesOfAlert, entryOfEscalation } from './entries.rules.ts'
import type { AlertHistoryPort } from './timeline.port.ts'

/** Appends what happens to alerts to the chains of this host. An entry that it has is never written again. */
export function createAlertRecorder(parts: {
  chains: Pick<ChainStore, 'append' | 'has'>
  backlog: Pick<BacklogStore, 'atOnce'>
  /** Whether the feature level allows it. */
  isEnabled(): boolean
  recorded(count: number): void
}): AlertHistoryPort {
  const { chains, backlog, isEnabled, recorded } = parts
  /** The versions of alerts whose entries are all in the chains. */
  const complete = new WeakSet<Alert>()

  const append = (entries: readonly Recorded[]) => {
    const missing = entries.filter(({ id }) => !chains.has(id))
    if (missing.length === 0) return
    backlog.atOnce(() => {
      for (const entry of missing) chains.append('alerts', entry)
    })
    recorded(missing.length)
  }

  return {
    noteChange(before, alert) {
      if (!isEnabled()) return
      const isSame = before?.raisedAt === alert.raisedAt
      const current = entriesOfAlert({ ...alert, earlier: [] })
      if (!isSame) append(current)
      else if (alert.endedAt !== null) append(current.slice(1))
      else if (isWorse(alert, before)) append([entryOfEscalation(alert)])
    },
    complete(alerts) {
      if (!isEnabled()) return
      const unchecked = alerts.filter(alert => !complete.has(alert))
      append(unchecked.flatMap(entriesOfAlert).map(entry => ({ ...entry, isLate: true })))
      for (const alert of unchecked) complete.add(alert)
    },
  }
}
