import { accepted } from '../../core/api/accepted.ts'
import { requestorOf } from '../../core/api/access.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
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
    api.get(
      '/vmware-certificate',
      {
        config: { permission: 'settings:write', servedBy: 'any' },
        schema: {
          operationId: 'getVmwareCertificate',
          tags: [tag],
          summary: 'Get the certificate of a vCenter or ESXi host',
          description: 'Compare its fingerprint with the one that the server shows, then create the source with it.',
          querystring: VmwareCertificateQuery,
          response: { 200: VmwareCertificate },
        },
      },
      ({ query }) => sources.certificate(query.address),
    )

    api.post(
      '/vmware-sources/:id/actions/check',
      {
        config: { permission: 'settings:write', audit: 'vmware-source.check', servedBy: 'any' },
        schema: {
          operationId: 'checkVmwareSource',
          tags: [tag],
          summary: 'Check the hosts and privileges of a VMware source',
          description:
            'Changes nothing in VMware. The findings are in `state.lastCheck`; the task fails if one has failed.',
          params: IdParams,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => accepted(reply, await sources.check(request.params.id, requestorOf(request))),
    )
  }

export const sourceRoutes = (sources: SourceService): Routes[] => [
  resourceRoutes(sources, {
    tag,
    item: VmwareSource,
    create: VmwareSourceCreate,
    update: VmwareSourceUpdate,
    remove: sources.remove,
    summaries: { create: 'Connect to a vCenter or ESXi host' },
  }),
  checkRoutes(sources),
]
