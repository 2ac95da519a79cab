import { IdParams } from '../../../core/api/common.schema.ts'
import type { Routes } from '../../../core/api/http.ts'
import { VmWindowsSetup } from './setup.schema.ts'
import type { WindowsSetupService } from './setup.service.ts'

export function windowsSetupRoutes(service: WindowsSetupService): Routes {
  return api => {
    api.get(
      '/vms/:id/windows-setup',
      {
        schema: {
          operationId: 'getVmWindowsSetup',
          tags: ['vms'],
          summary: 'Show the status of the unattended setup of Windows (preview)',
          params: IdParams,
          response: { 200: VmWindowsSetup },
        },
        config: { permission: 'vms:read' },
      },
      request => service.get(request.params.id),
    )

    api.post(
      '/vms/:id/actions/discard-windows-setup',
      {
        schema: {
          operationId: 'discardVmWindowsSetup',
          tags: ['vms'],
          summary: 'Remove the Windows answer file and its passwords now, or dismiss the result of the setup',
          params: IdParams,
          response: { 200: VmWindowsSetup },
        },
        config: { permission: 'vms:write', audit: 'vm.discard-windows-setup' },
      },
      request => service.discard(request.params.id),
    )
  }
}
