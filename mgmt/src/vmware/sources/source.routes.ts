import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import {
  VmwareCertificate,
  VmwareCertificateQuery,
  VmwareSource,
  VmwareSourceCreate,
  VmwareSourceUpdate,
} from './source.schema.ts'
import type { SourceService } from './source.service.ts'

const tag = 'vmware'

const checkRoutes =
  (sources: SourceService): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'vmware')

    route('GET /vmware-certificate', {
      operationId: 'getVmwareCertificate',
      summary: 'Get the certificate of a vCenter or ESXi host',
      description: 'Compare its fingerprint with the one that the server shows, then create the source with it.',
      query: VmwareCertificateQuery,
      response: VmwareCertificate,
      permission: 'settings:write',
      sites: 'open',
      servedBy: 'any',
      run: ({ query }) => sources.certificate(query.address),
    })

    task('POST /vmware-sources/:id/actions/check', {
      operationId: 'checkVmwareSource',
      summary: 'Check the hosts and privileges of a VMware source',
      description:
        'Changes nothing in VMware. The findings are in `state.lastCheck`; the task fails if one has failed.',
      permission: 'settings:write',
      sites: 'open',
      audit: 'vmware-source.check',
      servedBy: 'any',
      run: ({ id, by }) => sources.check(id, by),
    })
  }

export const sourceRoutes = (sources: SourceService): Routes[] => [
  resourceRoutes(sources, {
    tag,
    item: VmwareSource,
    create: VmwareSourceCreate,
    update: VmwareSourceUpdate,
    sites: 'open',
    remove: sources.remove,
    previewsDeletion: true,
    summaries: { create: 'Connect to a vCenter or ESXi host' },
  }),
  checkRoutes(sources),
]
