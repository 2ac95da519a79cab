import { z } from 'zod'
import type { Routes } from '../core/api/http.ts'
import { CONTENT_TYPE } from './exposition.rules.ts'

/** `GET /metrics`: where monitoring systems expect it, and below `/api/v1` like everything else. */
export const prometheusRoutes =
  (text: () => Promise<string>): Routes =>
  api => {
    api.get(
      '/metrics',
      {
        config: { permission: 'hosts:read', servedBy: 'any' },
        schema: {
          operationId: api.prefix === '' ? 'scrapeMetrics' : 'getPrometheusMetrics',
          tags: ['alerts'],
          summary: 'Get the metrics of this host and its VMs for Prometheus',
          produces: ['text/plain'],
          response: { 200: z.string() },
        },
      },
      async (_request, reply) => reply.type(CONTENT_TYPE).send(await text()),
    )
  }
