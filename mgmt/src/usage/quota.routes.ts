import { IdParams } from '../core/api/common.schema.ts'
import type { Routes } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'
import { ProjectQuota, QuotaLimits } from '../core/quotas/quota.schema.ts'
import type { QuotaService } from './quota.service.ts'

const path = '/projects/:id/quota'
const common = { params: IdParams, response: { 200: ProjectQuota } }

export const quotaRoutes =
  (service: QuotaService): Routes =>
  api => {
    const { route } = operationsOf(api, 'projects')

    route(`GET ${path}`, {
      ...common,
      operationId: 'getProjectQuota',
      summary: 'Get the quota of a project, and how much of it is used',
      sets: ['ETag'],
      permission: 'projects:read',
      sites: 'open',
      members: 'resource',
      run: async ({ id, etag }) => {
        const { quota, revision } = await service.get(id)
        etag(revision)
        return quota
      },
    })
    route(`PUT ${path}`, {
      ...common,
      operationId: 'setProjectQuota',
      summary: 'Replace the quota of a project',
      body: QuotaLimits,
      ifMatch: 'required',
      sets: ['ETag'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'project.quota',
      run: async ({ id, body, ifMatch, etag }) => {
        const { quota, revision } = await service.get(id)
        ifMatch(revision)
        etag(await service.set(id, body, revision))
        return { ...quota, config: body }
      },
    })
  }
