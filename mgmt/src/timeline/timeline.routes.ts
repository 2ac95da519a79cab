import { Readable } from 'node:stream'
import { callerMay } from '../core/api/access.ts'
import type { Routes } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'
import { addSettingsRoutes } from '../core/api/settings.routes.ts'
import { FORMATS } from './export.rules.ts'
import type { Retention } from './retention.ts'
import { AuditExportQuery, AuditRetention, Timeline, TimelineQuery } from './timeline.schema.ts'
import type { TimelineService } from './timeline.service.ts'
import type { Verification } from './verification.ts'

export const timelineRoutes =
  (timeline: TimelineService, verification: Verification, retention: Retention): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'timeline')

    route('GET /timeline', {
      operationId: 'getTimeline',
      summary: 'List the tasks, failovers, alerts and audit records of all hosts, newest first',
      description:
        'Audit records need the permission `audit:read`. Together with tasks, those of logins, previews and requests that only started a task are left out.',
      query: TimelineQuery,
      response: Timeline,
      permission: 'tasks:read',
      sites: 'open',
      servedBy: 'any',
      run: ({ query, request }) => timeline.list(query, permission => callerMay(request, permission)),
    })

    route('GET /audit/export', {
      operationId: 'exportAuditLog',
      summary: 'Download the audit records of all hosts as JSON Lines or CSV, newest first',
      description: 'The name of the file ends in `-incomplete` if a host could not be asked for its records.',
      query: AuditExportQuery,
      produces: ['application/jsonl', 'text/csv'],
      sets: ['Content-Disposition'],
      permission: 'audit:read',
      sites: 'open',
      audit: 'audit.export',
      exposeHeadRoute: false,
      run: async ({ query, reply }) => {
        const { type, head, line } = FORMATS[query.format]
        const { gaps, pages } = await timeline.auditRecords(query)
        async function* content() {
          yield head
          for await (const page of pages) yield page.map(line).join('')
        }
        const name = `audit-${new Date().toISOString().slice(0, 10)}${gaps.length > 0 ? '-incomplete' : ''}`
        return reply
          .header('content-type', type)
          .header('content-disposition', `attachment; filename="${name}.${query.format}"`)
          .send(Readable.from(content(), { objectMode: false }))
      },
    })

    task('POST /audit/actions/verify', {
      operationId: 'verifyAuditLog',
      summary: 'Verify the hash chains of all hosts, and compare them with their copies',
      description: 'The task fails, and raises an alert, if a record was changed or removed.',
      permission: 'audit:read',
      sites: 'open',
      audit: 'audit.verify',
      run: ({ by }) => verification.verify(by),
    })

    addSettingsRoutes(api, retention, {
      path: '/settings/audit-retention',
      tag: 'timeline',
      response: AuditRetention,
      body: AuditRetention,
      get: { operationId: 'getAuditRetention', summary: 'Get how long audit records are kept' },
      put: { operationId: 'setAuditRetention', summary: 'Change how long audit records are kept' },
      sites: 'read-only',
      audit: 'settings.audit-retention',
    })
  }
