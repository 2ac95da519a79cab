import { accepted } from '../../core/api/accepted.ts'
import { requestorOf } from '../../core/api/access.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { VmwareMapping, VmwareMappingChoices } from './mapping.schema.ts'
import type { MappingService } from './mapping.service.ts'

const common = { tags: ['vmware'], params: IdParams }

export const mappingRoutes =
  (service: MappingService): Routes =>
  api => {
    api.get(
      '/vmware-sources/:id/mapping',
      {
        config: { permission: 'settings:read', servedBy: 'compute' },
        schema: {
          ...common,
          operationId: 'getVmwareMapping',
          summary: 'Get the mapping of a source, with proposals for what is not mapped yet',
          response: { 200: VmwareMapping },
        },
      },
      ({ params }) => service.get(params.id),
    )

    api.post(
      '/vmware-sources/:id/mapping/actions/apply',
      {
        config: { permission: 'settings:write', audit: 'vmware-source.map', servedBy: 'compute' },
        schema: {
          ...common,
          operationId: 'applyVmwareMapping',
          summary: 'Save the mapping, and create the missing networks, folders and resource pools',
          description: 'What is not specified stays as it is, or is mapped as proposed. Nothing is created twice.',
          body: VmwareMappingChoices,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) =>
        accepted(reply, await service.apply(request.params.id, request.body, requestorOf(request))),
    )
  }
