import { z } from 'zod'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { CONTENT_TYPE } from './exposition.rules.ts'

/** `GET /metrics`: where monitoring systems expect it, and below `/api/v1` like everything else. */
export const prometheusRoutes =
  (text: () => Promise<string>): Routes =>
  api => {
    const { route } = operationsOf(api, 'alerts')

    route('GET /metrics', {
      operationId: api.prefix === '' ? 'scrapeMetrics' : 'getPrometheusMetrics',
      summary: 'Get the metrics of this host and its VMs for Prometheus',
      produces: ['text/plain'],
      response: z.string(),
      permission: 'hosts:read',
      sites: api.prefix === '' ? 'closed' : 'open',
      servedBy: 'any',
      run: async ({ reply }) => reply.type(CONTENT_TYPE).send(await text()),
    })
  }
