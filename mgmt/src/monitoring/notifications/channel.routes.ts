import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { auditAsFailed } from '../../core/http/audit-hook.ts'
import { ChannelTestResult } from '../../model/alerts/channel.schema.ts'

export const channelTestRoutes =
  (test: (id: string) => Promise<string | null>): Routes =>
  api => {
    const { route } = operationsOf(api, 'alerts')

    route('POST /notification-channels/:id/actions/test', {
      operationId: 'testNotificationChannel',
      summary: 'Send a test message',
      description: 'The responding host sends it, and waits up to 20 seconds for the server.',
      response: ChannelTestResult,
      permission: 'settings:write',
      sites: 'open',
      audit: 'notification-channel.test',
      run: async ({ id, request }) => {
        const error = await test(id)
        if (error !== null) auditAsFailed(request)
        return { error }
      },
    })
  }
