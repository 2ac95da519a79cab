import type { NotificationChannel } from '../../model/alerts/channel.schema.ts'
import type { Problem } from './problems.rules.ts'

export function channelProblems({ id, name, state: { failure } }: NotificationChannel): Problem[] {
  if (failure === null) return []
  return [
    {
      kind: 'service',
      severity: 'warning',
      subject: `${id} delivery`,
      resource: { kind: 'notification-channels', id, name },
      page: '/alerts?tab=notifications',
      title: `Notifications to ${name} are failing`,
      message: `${failure.message} Messages are retried automatically. The alert resolves when a message or a test gets through.`,
    },
  ]
}
