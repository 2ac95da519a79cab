import { IdParams } from '../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../core/api/etag.ts'
import type { Routes } from '../core/api/http.ts'
import { ProjectQuota, QuotaLimits } from '../core/quotas/quota.schema.ts'
import type { QuotaService } from './quota.service.ts'

const path = '/projects/:id/quota'
const common = { tags: ['projects'], params: IdParams, response: { 200: ProjectQuota } }

export const quotaRoutes =
  (service: QuotaService): Routes =>
  api => {
    api.get(
      path,
      {
        config: { permission: 'projects:read' },
        schema: {
          ...common,
          operationId: 'getProjectQuota',
          summary: 'Get the quota of a project, and how much of it is used',
        },
      },
      async ({ params }, reply) => {
        const { quota, revision } = await service.get(params.id)
        reply.header('etag', etagOf(revision))
        return quota
      },
    )
    api.put(
      path,
      {
        config: { permission: 'settings:write', audit: 'project.quota' },
        schema: {
          ...common,
          operationId: 'setProjectQuota',
          summary: 'Replace the quota of a project',
          body: QuotaLimits,
        },
      },
      async (request, reply) => {
        const { params, body } = request
        const { quota, revision } = await service.get(params.id)
        requireIfMatch(request, revision)
        reply.header('etag', etagOf(await service.set(params.id, body, revision)))
        return { ...quota, config: body }
      },
    )
  }
