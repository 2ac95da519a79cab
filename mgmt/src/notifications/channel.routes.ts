import { IdParams } from '../core/api/common.schema.ts'
import type { Routes } from '../core/api/http.ts'
import { ChannelTestResult } from './channel.schema.ts'

export const channelTestRoutes =
  (test: (id: string) => Promise<string | null>): Routes =>
  api => {
    api.post(
      '/notification-channels/:id/actions/test',
      {
        config: { permission: 'settings:write', audit: 'notification-channel.test' },
        schema: {
          operationId: 'testNotificationChannel',
          tags: ['alerts'],
          summary: 'Send a test message',
          description: 'The responding host sends it, and waits up to 20 seconds for the server.',
          params: IdParams,
          response: { 200: ChannelTestResult },
        },
      },
      async ({ params }) => ({ error: await test(params.id) }),
    )
  }
