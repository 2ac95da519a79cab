import { requestorOf } from '../../core/api/access.ts'
import { IdParams } from '../../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { isDryRun } from '../../core/http/dry-run.ts'
import { overrideOf } from '../power/memory-limit.routes.ts'
import { MemoryLimitQuery } from '../power/start.schema.ts'
import { Vm, VmUpdate } from '../vm.schema.ts'
import type { VmService } from '../vm.service.ts'
import { expandMergePatch } from './vm.merge-patch.ts'

const MERGE_PATCH = 'application/merge-patch+json'

/** `PATCH /vms/{id}`. */
export function updateRoutes(service: Pick<VmService, 'get' | 'update' | 'previewUpdate'>): Routes {
  return api => {
    api.addContentTypeParser(MERGE_PATCH, { parseAs: 'string' }, api.getDefaultJsonParser('error', 'error'))

    api.patch(
      '/vms/:id',
      {
        schema: {
          operationId: 'updateVm',
          tags: ['vms'],
          summary: 'Change a VM',
          description: `As \`${MERGE_PATCH}\`, \`cloudInit\` and \`startOrder\` are merged with the current settings (RFC 7396) instead of replacing them. An ISO that only another host has is copied first: the response then names the task in \`Location\`, and the other changes apply at once.`,
          consumes: ['application/json', MERGE_PATCH],
          params: IdParams,
          querystring: MemoryLimitQuery,
          body: VmUpdate,
          response: { 200: Vm },
        },
        config: { permission: 'vms:write', audit: 'vm.update', dryRun: true },
        preValidation(request, _reply, done) {
          // Validation follows, and makes the type true.
          if (request.mediaType === MERGE_PATCH)
            request.body = expandMergePatch(service.get(request.params.id).vm.config, request.body) as VmUpdate
          done()
        },
      },
      async (request, reply) => {
        const { id } = request.params
        const before = service.get(id)
        requireIfMatch(request, before.revision)
        if (isDryRun(request)) {
          reply.header('etag', etagOf(before.revision))
          return await service.previewUpdate(id, request.body, overrideOf(request))
        }
        const by = { ...requestorOf(request), ...overrideOf(request) }
        const { vm, revision, task } = await service.update(id, request.body, before.revision, by)
        reply.header('etag', etagOf(revision))
        if (task !== undefined) reply.header('location', `/api/v1/tasks/${task.id}`)
        return vm
      },
    )
  }
}
