import { Readable } from 'node:stream'
import { accepted } from '../core/api/accepted.ts'
import { callerMay } from '../core/api/access.ts'
import { TaskAccepted } from '../core/api/common.schema.ts'
import type { Routes } from '../core/api/http.ts'
import { addSettingsRoutes } from '../core/api/settings.routes.ts'
import { FORMATS } from './export.rules.ts'
import type { Retention } from './retention.ts'
import { AuditExportQuery, AuditRetention, Timeline, TimelineQuery } from './timeline.schema.ts'
import type { TimelineService } from './timeline.service.ts'
import type { Verification } from './verification.ts'

const tags = ['timeline']

export const timelineRoutes =
  (timeline: TimelineService, verification: Verification, retention: Retention): Routes =>
  api => {
    api.get(
      '/timeline',
      {
        config: { permission: 'tasks:read', servedBy: 'any' },
        schema: {
          operationId: 'getTimeline',
          tags,
          summary: 'List the tasks, failovers, alerts and audit records of all hosts, newest first',
          description:
            'Audit records need the permission `audit:read`. Together with tasks, those of logins, previews and requests that only started a task are left out.',
          querystring: TimelineQuery,
          response: { 200: Timeline },
        },
      },
      async request => await timeline.list(request.query, permission => callerMay(request, permission)),
    )

    api.get(
      '/audit/export',
      {
        exposeHeadRoute: false,
        config: { permission: 'audit:read', audit: 'audit.export' },
        schema: {
          operationId: 'exportAuditLog',
          tags,
          summary: 'Download the audit records of all hosts as JSON Lines or CSV, newest first',
          description: 'The name of the file ends in `-incomplete` if a host could not be asked for its records.',
          querystring: AuditExportQuery,
          produces: ['application/jsonl', 'text/csv'],
        },
      },
      async ({ query }, reply) => {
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
    )

    api.post(
      '/audit/actions/verify',
      {
        config: { permission: 'audit:read', audit: 'audit.verify' },
        schema: {
          operationId: 'verifyAuditLog',
          tags,
          summary: 'Verify the hash chains of all hosts, and compare them with their copies',
          description: 'The task fails, and raises an alert, if a record was changed or removed.',
          response: { 202: TaskAccepted },
        },
      },
      async ({ principal }, reply) =>
        accepted(reply, await verification.verify({ name: principal?.name ?? 'unknown' })),
    )

    addSettingsRoutes(api, retention, {
      path: '/settings/audit-retention',
      tags,
      response: AuditRetention,
      body: AuditRetention,
      get: { operationId: 'getAuditRetention', summary: 'Get how long audit records are kept' },
      put: { operationId: 'setAuditRetention', summary: 'Change how long audit records are kept' },
      audit: 'settings.audit-retention',
    })
  }
