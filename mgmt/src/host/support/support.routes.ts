import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { BundleParams, SupportBundles } from './support.schema.ts'
import type { SupportService } from './support.service.ts'

const tags = ['support']

/** `/hosts/{id}/support-bundles`: archives for support. They contain the journal and need the same permission. */
export const supportRoutes =
  (service: SupportService): Routes =>
  api => {
    api.get(
      '/hosts/:id/support-bundles',
      {
        config: { permission: 'logs:read' },
        schema: {
          operationId: 'listSupportBundles',
          tags,
          summary: 'List support bundles',
          params: IdParams,
          response: { 200: SupportBundles },
        },
      },
      async request => ({ items: await service.list(request.params.id) }),
    )

    api.post(
      '/hosts/:id/support-bundles',
      {
        config: { permission: 'logs:read', audit: 'support-bundle.create' },
        schema: {
          operationId: 'createSupportBundle',
          tags,
          summary: 'Create a support bundle with versions, configuration, state and journal, without secrets',
          params: IdParams,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => {
        const requestor = { name: request.principal?.name ?? 'unknown' }
        const { task, bundleId } = await service.create(request.params.id, requestor)
        return accepted(reply, task, bundleId)
      },
    )

    api.get(
      '/hosts/:id/support-bundles/:bundleId/content',
      {
        // A HEAD request would open the archive for nothing.
        exposeHeadRoute: false,
        config: { permission: 'logs:read', audit: 'support-bundle.fetch' },
        schema: {
          operationId: 'downloadSupportBundle',
          tags,
          summary: 'Download a support bundle, which deletes it',
          produces: ['application/gzip'],
          params: BundleParams,
        },
      },
      async (request, reply) => {
        const { id, bundleId } = request.params
        const { content, sizeBytes, name } = await service.fetch(id, bundleId)
        return reply
          .header('content-type', 'application/gzip')
          .header('content-length', String(sizeBytes))
          .header('content-disposition', `attachment; filename="${name}"`)
          .send(content)
      },
    )

    api.delete(
      '/hosts/:id/support-bundles/:bundleId',
      {
        config: { permission: 'logs:read', audit: 'support-bundle.delete' },
        schema: {
          operationId: 'deleteSupportBundle',
          tags,
          summary: 'Delete a support bundle',
          params: BundleParams,
          response: { 204: z.null() },
        },
      },
      async (request, reply) => {
        const { id, bundleId } = request.params
        await service.remove(id, bundleId)
        return reply.code(204).send(null)
      },
    )
  }
