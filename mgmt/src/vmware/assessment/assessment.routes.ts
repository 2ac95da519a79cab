import { NamedListQuery } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { AssessedVmList, VmwareAssessment, VmwareAssessmentQuery, VmwareCapacity } from './assessment.schema.ts'
import type { AssessmentService } from './assessment.service.ts'
import { WINDOWS_SCRIPT } from './windows-script.ts'

const config = { permission: 'settings:read', servedBy: 'compute' } as const

export const assessmentRoutes =
  (service: AssessmentService): Routes =>
  api => {
    const { route } = operationsOf(api, 'vmware')

    route('GET /vmware-sources/:id/assessment', {
      operationId: 'getVmwareAssessment',
      summary: 'Assess a source: what blocks its VMs, whether they fit, and how long the copy takes',
      description: 'The inventory is read when it is first needed, and kept for ten minutes.',
      query: VmwareAssessmentQuery,
      response: VmwareAssessment,
      ...config,
      sites: 'open',
      run: ({ id, query }) => service.summary(id, query),
    })

    route('GET /vmware-sources/:id/vms', {
      operationId: 'listVmwareVms',
      summary: 'List the VMs of a source, with what blocks each and what changes',
      query: NamedListQuery,
      response: AssessedVmList,
      ...config,
      sites: 'open',
      run: ({ id, query }) => service.vms(id, query),
    })

    route('GET /vmware-capacity', {
      operationId: 'getVmwareCapacity',
      summary: 'Get the free capacity against which an RVTools export is assessed',
      response: VmwareCapacity,
      ...config,
      sites: 'open',
      run: () => service.capacity(),
    })

    route('GET /vmware-windows-script', {
      operationId: 'getVmwareWindowsScript',
      summary: 'Download the PowerShell script that prepares Windows for the cutover (preview)',
      produces: ['text/plain'],
      sets: ['Content-Disposition'],
      ...config,
      sites: 'open',
      run: ({ reply }) =>
        reply
          .type('text/plain; charset=utf-8')
          .header('content-disposition', 'attachment; filename="Prepare-Cutover.ps1"')
          .send(WINDOWS_SCRIPT),
    })
  }
