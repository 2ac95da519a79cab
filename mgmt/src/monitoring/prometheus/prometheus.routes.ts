import { Readable } from 'node:stream'
import { z } from 'zod'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { inSlices } from '../../core/lib/in-slices.ts'
import { CONTENT_TYPE } from './exposition.rules.ts'

/** Sent in one turn of the event loop. */
const PIECES = 50

/** `GET /metrics`: where monitoring systems expect it, and below `/api/v1` like everything else. */
export const prometheusRoutes =
  (text: () => Promise<string[]>): Routes =>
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
      run: async ({ reply }) =>
        reply.type(CONTENT_TYPE).send(Readable.from(inSlices(await text(), PIECES), { objectMode: false })),
    })
  }
