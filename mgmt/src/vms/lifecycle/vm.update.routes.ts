import { requestorOf } from '../../core/api/access.ts'
import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { isDryRun } from '../../core/http/dry-run.ts'
import { Vm, VmUpdate } from '../../model/vms/vm.schema.ts'
import { overrideOf } from '../power/memory-limit.routes.ts'
import { MemoryLimitQuery } from '../power/start.schema.ts'
import type { VmService } from '../vm.service.ts'
import { expandMergePatch } from './vm.merge-patch.ts'

const MERGE_PATCH = 'application/merge-patch+json'

/** `PATCH /vms/{id}`. */
export function updateRoutes(service: Pick<VmService, 'get' | 'update' | 'previewUpdate'>): Routes {
  return api => {
    const { route } = operationsOf(api, 'vms')

    api.addContentTypeParser(MERGE_PATCH, { parseAs: 'string' }, api.getDefaultJsonParser('error', 'error'))

    route('PATCH /vms/:id', {
      operationId: 'updateVm',
      summary: 'Change a VM',
      description: `As \`${MERGE_PATCH}\`, \`cloudInit\` and \`startOrder\` are merged with the current settings (RFC 7396) instead of replacing them. An ISO that only another host has is copied first: the response then names the task in \`Location\`, and the other changes apply at once.`,
      consumes: ['application/json', MERGE_PATCH],
      query: MemoryLimitQuery,
      body: VmUpdate,
      response: Vm,
      ifMatch: 'required',
      sets: ['ETag', 'Location'],
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.update',
      dryRun: true,
      preValidation(request, _reply, done) {
        if (request.mediaType === MERGE_PATCH)
          request.body = expandMergePatch(service.get(IdParams.parse(request.params).id).vm.config, request.body)
        done()
      },
      run: async ({ id, body, ifMatch, etag, request, reply }) => {
        const before = service.get(id)
        ifMatch(before.revision)
        if (isDryRun(request)) {
          etag(before.revision)
          return await service.previewUpdate(id, body, overrideOf(request))
        }
        const by = { ...requestorOf(request), ...overrideOf(request) }
        const { vm, revision, task } = await service.update(id, body, before.revision, by)
        etag(revision)
        if (task !== undefined) reply.header('location', `/api/v1/tasks/${task.id}`)
        return vm
      },
    })
  }
}
