import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { VmSecureBoot } from './secure-boot.schema.ts'
import type { SecureBootService } from './secure-boot.service.ts'

export function secureBootRoutes(service: SecureBootService): Routes {
  return api => {
    const { route } = operationsOf(api, 'vms')

    route('GET /vms/:id/secure-boot', {
      operationId: 'getVmSecureBoot',
      summary: 'Show which Secure Boot certificates a VM lacks',
      response: VmSecureBoot,
      permission: 'vms:read',
      sites: 'open',
      members: 'resource',
      run: ({ id }) => service.get(id),
    })

    route('POST /vms/:id/actions/update-certificates', {
      operationId: 'updateVmCertificates',
      summary: "Add Microsoft's 2023 Secure Boot certificates to a VM that is off; suspend BitLocker first",
      response: VmSecureBoot,
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.update-certificates',
      run: ({ id }) => service.updateCertificates(id),
    })
  }
}
