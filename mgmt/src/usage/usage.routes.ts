import type { Routes } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'
import { toCsv } from './usage.rules.ts'
import { Prices, UsageQuery, UsageReport } from './usage.schema.ts'
import type { UsageService } from './usage.service.ts'

const json = { query: UsageQuery, response: { 200: UsageReport } }
const csv = { query: UsageQuery, produces: ['text/csv'] }
const CSV_TYPE = 'text/csv; charset=utf-8'
const ATTACHMENT = 'attachment; filename="usage.csv"'

export const usageRoutes =
  (service: UsageService): Routes =>
  api => {
    const { route } = operationsOf(api, 'projects')

    route('GET /usage', {
      ...json,
      operationId: 'getUsage',
      summary: 'Get the usage and cost of all projects by month',
      permission: 'settings:read',
      sites: 'open',
      servedBy: 'any',
      run: async ({ query }) => ({ items: await service.report(query) }),
    })
    route('GET /usage/export', {
      ...csv,
      operationId: 'exportUsage',
      summary: 'Download the usage and cost of all projects as CSV',
      sets: ['Content-Disposition'],
      permission: 'settings:read',
      sites: 'open',
      servedBy: 'any',
      run: async ({ query, reply }) => {
        const rows = await service.report(query)
        return reply.header('content-type', CSV_TYPE).header('content-disposition', ATTACHMENT).send(toCsv(rows))
      },
    })
    route('GET /projects/:id/usage', {
      ...json,
      operationId: 'getProjectUsage',
      summary: 'Get the usage and cost of a project by month',
      permission: 'projects:read',
      sites: 'open',
      members: 'resource',
      run: async ({ id, query }) => ({ items: await service.report(query, id) }),
    })
    route('GET /projects/:id/usage/export', {
      ...csv,
      operationId: 'exportProjectUsage',
      summary: 'Download the usage and cost of a project as CSV',
      sets: ['Content-Disposition'],
      permission: 'projects:read',
      sites: 'open',
      members: 'resource',
      run: async ({ id, query, reply }) => {
        const rows = await service.report(query, id)
        return reply.header('content-type', CSV_TYPE).header('content-disposition', ATTACHMENT).send(toCsv(rows))
      },
    })

    route('GET /prices', {
      operationId: 'getPrices',
      summary: 'Get the current prices',
      response: Prices,
      sets: ['ETag'],
      permission: 'settings:read',
      sites: 'open',
      servedBy: 'any',
      run: async ({ etag }) => {
        const { value, revision } = await service.prices()
        etag(revision)
        return value
      },
    })
    route('PUT /prices', {
      operationId: 'setPrices',
      summary: 'Set the prices for the current month and later ones',
      body: Prices,
      response: Prices,
      ifMatch: 'required',
      sets: ['ETag'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'settings.prices',
      servedBy: 'any',
      run: async ({ body, ifMatch, etag }) => {
        const before = await service.prices()
        ifMatch(before.revision)
        etag(await service.setPrices(body, before))
        return body
      },
    })
  }
