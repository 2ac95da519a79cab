import type { Routes } from '../../../core/api/http.ts'
import { operationsOf } from '../../../core/api/operations.ts'
import { VmWindowsSetup } from '../../../model/guest/setup.schema.ts'
import type { WindowsSetupService } from './setup.service.ts'

export function windowsSetupRoutes(service: WindowsSetupService): Routes {
  return api => {
    const { route } = operationsOf(api, 'vms')

    route('GET /vms/:id/windows-setup', {
      operationId: 'getVmWindowsSetup',
      summary: 'Show the status of the unattended setup of Windows (preview)',
      response: VmWindowsSetup,
      permission: 'vms:read',
      sites: 'open',
      members: 'resource',
      run: ({ id }) => service.get(id),
    })

    route('POST /vms/:id/actions/discard-windows-setup', {
      operationId: 'discardVmWindowsSetup',
      summary: 'Remove the Windows answer file and its passwords now, or dismiss the result of the setup',
      response: VmWindowsSetup,
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.discard-windows-setup',
      run: ({ id }) => service.discard(id),
    })
  }
}
