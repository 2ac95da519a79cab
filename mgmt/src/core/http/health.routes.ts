import { z } from 'zod'
import type { Routes } from '../api/http.ts'
import { operationsOf } from '../api/operations.ts'

const Health = z.strictObject({ status: z.enum(['ok', 'degraded']), version: z.string() }).meta({ title: 'Health' })

/** `GET /healthz`, for load balancers, `make run` and the check after an update. 503 while a health check fails. */
export const healthRoutes =
  (summary: () => Promise<z.infer<typeof Health>>): Routes =>
  api => {
    const { route } = operationsOf(api, 'service')

    route('GET /healthz', {
      operationId: 'getHealth',
      summary: 'Get the health of the service',
      response: { 200: Health, 503: Health },
      permission: 'public',
      sites: 'closed',
      customerPort: true,
      run: async ({ reply }) => {
        const health = await summary()
        return reply.code(health.status === 'ok' ? 200 : 503).send(health)
      },
    })
  }
