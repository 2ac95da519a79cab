import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { VmClonePreview, VmClonePreviewQuery, VmRelations } from './relations.schema.ts'
import type { RelationService } from './relations.ts'

export const relationRoutes =
  (relations: RelationService): Routes =>
  api => {
    api.get(
      '/vms/:id/relations',
      {
        schema: {
          operationId: 'getVmRelations',
          tags: ['vms'],
          summary: 'Get the linked clones, snapshots and router entries that depend on a VM, and its source',
          params: IdParams,
          response: { 200: VmRelations },
        },
        config: { permission: 'vms:read' },
      },
      async ({ params }) => await relations.of(params.id),
    )

    api.get(
      '/vms/:id/clone-preview',
      {
        schema: {
          operationId: 'previewVmClone',
          tags: ['vms'],
          summary: 'Preview the schedules, backup jobs, security groups and load balancers that a clone would join',
          params: IdParams,
          querystring: VmClonePreviewQuery,
          response: { 200: VmClonePreview },
        },
        config: { permission: 'vms:read' },
      },
      async ({ params, query }) =>
        await relations.ofClone(params.id, { tags: query.tag ?? [], folderId: query.folderId }),
    )
  }
