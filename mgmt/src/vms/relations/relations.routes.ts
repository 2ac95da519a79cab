import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { VmClonePreview, VmClonePreviewQuery, VmRelations } from './relations.schema.ts'
import type { RelationService } from './relations.ts'

export const relationRoutes =
  (relations: RelationService): Routes =>
  api => {
    const { route } = operationsOf(api, 'vms')

    route('GET /vms/:id/relations', {
      operationId: 'getVmRelations',
      summary: 'Get the linked clones, snapshots and router entries that depend on a VM, and its source',
      response: VmRelations,
      permission: 'vms:read',
      sites: 'open',
      members: 'resource',
      run: ({ id }) => relations.of(id),
    })

    route('GET /vms/:id/clone-preview', {
      operationId: 'previewVmClone',
      summary: 'Preview the schedules, backup jobs, security groups and load balancers that a clone would join',
      query: VmClonePreviewQuery,
      response: VmClonePreview,
      permission: 'vms:read',
      sites: 'open',
      members: 'resource',
      run: ({ id, query }) => relations.ofClone(id, { tags: query.tag ?? [], folderId: query.folderId }),
    })
  }
