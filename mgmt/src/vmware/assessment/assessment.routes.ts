import { IdParams, NamedListQuery } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { AssessedVmList, VmwareAssessment, VmwareAssessmentQuery, VmwareCapacity } from './assessment.schema.ts'
import type { AssessmentService } from './assessment.service.ts'
import { WINDOWS_SCRIPT } from './windows-script.ts'

const tags = ['vmware']
const config = { permission: 'settings:read', servedBy: 'compute' } as const

export const assessmentRoutes =
  (service: AssessmentService): Routes =>
  api => {
    api.get(
      '/vmware-sources/:id/assessment',
      {
        config,
        schema: {
          operationId: 'getVmwareAssessment',
          tags,
          summary: 'Assess a source: what blocks its VMs, whether they fit, and how long the copy takes',
          description: 'The inventory is read when it is first needed, and kept for ten minutes.',
          params: IdParams,
          querystring: VmwareAssessmentQuery,
          response: { 200: VmwareAssessment },
        },
      },
      ({ params, query }) => service.summary(params.id, query),
    )

    api.get(
      '/vmware-sources/:id/vms',
      {
        config,
        schema: {
          operationId: 'listVmwareVms',
          tags,
          summary: 'List the VMs of a source, with what blocks each and what changes',
          params: IdParams,
          querystring: NamedListQuery,
          response: { 200: AssessedVmList },
        },
      },
      ({ params, query }) => service.vms(params.id, query),
    )

    api.get(
      '/vmware-capacity',
      {
        config,
        schema: {
          operationId: 'getVmwareCapacity',
          tags,
          summary: 'Get the free capacity against which an RVTools export is assessed',
          response: { 200: VmwareCapacity },
        },
      },
      () => service.capacity(),
    )

    api.get(
      '/vmware-windows-script',
      {
        config,
        schema: {
          operationId: 'getVmwareWindowsScript',
          tags,
          summary: 'Download the PowerShell script that prepares Windows for the cutover (preview)',
          produces: ['text/plain'],
        },
      },
      (_, reply) =>
        reply
          .type('text/plain; charset=utf-8')
          .header('content-disposition', 'attachment; filename="Prepare-Cutover.ps1"')
          .send(WINDOWS_SCRIPT),
    )
  }
