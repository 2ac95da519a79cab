import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { VmwareMapping, VmwareMappingChoices } from './mapping.schema.ts'
import type { MappingService } from './mapping.service.ts'

const common = { params: IdParams }

export const mappingRoutes =
  (service: MappingService): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'vmware')

    route('GET /vmware-sources/:id/mapping', {
      ...common,
      operationId: 'getVmwareMapping',
      summary: 'Get the mapping of a source, with proposals for what is not mapped yet',
      response: VmwareMapping,
      permission: 'settings:read',
      sites: 'open',
      servedBy: 'compute',
      run: ({ id }) => service.get(id),
    })

    task('POST /vmware-sources/:id/mapping/actions/apply', {
      ...common,
      operationId: 'applyVmwareMapping',
      summary: 'Save the mapping, and create the missing networks, folders and resource pools',
      description: 'What is not specified stays as it is, or is mapped as proposed. Nothing is created twice.',
      body: VmwareMappingChoices,
      permission: 'settings:write',
      sites: 'open',
      audit: 'vmware-source.map',
      servedBy: 'compute',
      run: ({ id, body, by }) => service.apply(id, body, by),
    })
  }
