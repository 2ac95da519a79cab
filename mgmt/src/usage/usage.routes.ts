import { IdParams } from '../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../core/api/etag.ts'
import type { Routes } from '../core/api/http.ts'
import { toCsv } from './usage.rules.ts'
import { Prices, UsageQuery, UsageReport } from './usage.schema.ts'
import type { UsageService } from './usage.service.ts'

const tags = ['projects']
const json = { tags, querystring: UsageQuery, response: { 200: UsageReport } }
const csv = { tags, querystring: UsageQuery, produces: ['text/csv'] }
const CSV_TYPE = 'text/csv; charset=utf-8'
const ATTACHMENT = 'attachment; filename="usage.csv"'

export const usageRoutes =
  (service: UsageService): Routes =>
  api => {
    api.get(
      '/usage',
      {
        config: { permission: 'settings:read', servedBy: 'any' },
        schema: { ...json, operationId: 'getUsage', summary: 'Get the usage and cost of all projects by month' },
      },
      async ({ query }) => ({ items: await service.report(query) }),
    )
    api.get(
      '/usage/export',
      {
        config: { permission: 'settings:read', servedBy: 'any' },
        schema: { ...csv, operationId: 'exportUsage', summary: 'Download the usage and cost of all projects as CSV' },
      },
      async ({ query }, reply) => {
        const rows = await service.report(query)
        return reply.header('content-type', CSV_TYPE).header('content-disposition', ATTACHMENT).send(toCsv(rows))
      },
    )
    api.get(
      '/projects/:id/usage',
      {
        config: { permission: 'projects:read' },
        schema: {
          ...json,
          params: IdParams,
          operationId: 'getProjectUsage',
          summary: 'Get the usage and cost of a project by month',
        },
      },
      async ({ query, params }) => ({ items: await service.report(query, params.id) }),
    )
    api.get(
      '/projects/:id/usage/export',
      {
        config: { permission: 'projects:read' },
        schema: {
          ...csv,
          params: IdParams,
          operationId: 'exportProjectUsage',
          summary: 'Download the usage and cost of a project as CSV',
        },
      },
      async ({ query, params }, reply) => {
        const rows = await service.report(query, params.id)
        return reply.header('content-type', CSV_TYPE).header('content-disposition', ATTACHMENT).send(toCsv(rows))
      },
    )

    api.get(
      '/prices',
      {
        config: { permission: 'settings:read', servedBy: 'any' },
        schema: { tags, operationId: 'getPrices', summary: 'Get the current prices', response: { 200: Prices } },
      },
      async (_request, reply) => {
        const { value, revision } = await service.prices()
        reply.header('etag', etagOf(revision))
        return value
      },
    )
    api.put(
      '/prices',
      {
        config: { permission: 'settings:write', audit: 'settings.prices', servedBy: 'any' },
        schema: {
          tags,
          operationId: 'setPrices',
          summary: 'Set the prices for the current month and later ones',
          body: Prices,
          response: { 200: Prices },
        },
      },
      async (request, reply) => {
        const before = await service.prices()
        requireIfMatch(request, before.revision)
        reply.header('etag', etagOf(await service.setPrices(request.body, before)))
        return request.body
      },
    )
  }
