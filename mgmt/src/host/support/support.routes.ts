import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { BundleParams, SupportBundles } from './support.schema.ts'
import type { SupportService } from './support.service.ts'

/** `/hosts/{id}/support-bundles`: archives for support. They contain the journal and need the same permission. */
export const supportRoutes =
  (service: SupportService): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'support')

    route('GET /hosts/:id/support-bundles', {
      operationId: 'listSupportBundles',
      summary: 'List support bundles',
      response: SupportBundles,
      permission: 'logs:read',
      sites: 'open',
      run: async ({ id }) => ({ items: await service.list(id) }),
    })

    task('POST /hosts/:id/support-bundles', {
      operationId: 'createSupportBundle',
      summary: 'Create a support bundle with versions, configuration, state and journal, without secrets',
      permission: 'logs:read',
      sites: 'open',
      audit: 'support-bundle.create',
      run: async ({ id, by }) => {
        const { task, bundleId } = await service.create(id, by)
        return { task, resourceId: bundleId }
      },
    })

    route('GET /hosts/:id/support-bundles/:bundleId/content', {
      operationId: 'downloadSupportBundle',
      summary: 'Download a support bundle, which deletes it',
      produces: ['application/gzip'],
      params: BundleParams,
      sets: ['Content-Disposition'],
      permission: 'logs:read',
      sites: 'open',
      audit: 'support-bundle.fetch',
      // A HEAD request would open the archive for nothing.
      exposeHeadRoute: false,
      run: async ({ id, bundleId, reply }) => {
        const { content, sizeBytes, name } = await service.fetch(id, bundleId)
        return reply
          .header('content-type', 'application/gzip')
          .header('content-length', String(sizeBytes))
          .header('content-disposition', `attachment; filename="${name}"`)
          .send(content)
      },
    })

    route('DELETE /hosts/:id/support-bundles/:bundleId', {
      operationId: 'deleteSupportBundle',
      summary: 'Delete a support bundle',
      params: BundleParams,
      permission: 'logs:read',
      sites: 'open',
      audit: 'support-bundle.delete',
      run: ({ id, bundleId }) => service.remove(id, bundleId),
    })
  }
