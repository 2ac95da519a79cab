import { hash } from 'node:crypto'
import type { Cluster } from '../../cluster/cluster.schema.ts'
import { newId } from '../../core/lib/id.ts'
import type { Channel } from '../../model/alerts/notification.kind.ts'
import type { TaggedAlert } from './delivery.rules.ts'
import type { Message } from './message.rules.ts'

/** `port` is that of this host's web UI. */
export function compose(channel: Channel, alerts: readonly TaggedAlert[], cluster: Cluster, port: number): Message {
  const { name = '', addresses = [] } = cluster.members.find(({ id }) => id === cluster.hostId) ?? {}
  const address = addresses.find(each => !each.includes(':'))?.split('/')[0] ?? name
  const uiUrl = channel.config.uiUrl ?? `https://${address}:${port}`
  const content = alerts.map(({ id, changedAt }) => `${id} ${changedAt}`)
  return {
    id: hash('sha256', `${channel.id} ${content}`).slice(0, 32),
    source: cluster.id === null ? name : cluster.name,
    sender: name,
    uiUrl: URL.parse(uiUrl)?.origin ?? uiUrl,
    isTest: false,
    alerts,
  }
}

export function testAlert({ id, name }: Channel): TaggedAlert {
  const now = new Date().toISOString()
  return {
    id: newId(),
    kind: 'service',
    severity: 'info',
    title: 'Test notification',
    message: `The notification channel ${name} works. No action is required.`,
    resource: { kind: 'notification-channels', id, name },
    page: '/alerts?tab=notifications',
    raisedAt: now,
    changedAt: now,
    endedAt: null,
    acknowledged: null,
    earlier: [],
    tags: [],
  }
}
