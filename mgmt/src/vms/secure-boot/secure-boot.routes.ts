import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { VmSecureBoot } from './secure-boot.schema.ts'
import type { SecureBootService } from './secure-boot.service.ts'

export function secureBootRoutes(service: SecureBootService): Routes {
  return api => {
    api.get(
      '/vms/:id/secure-boot',
      {
        schema: {
          operationId: 'getVmSecureBoot',
          tags: ['vms'],
          summary: 'Show which Secure Boot certificates a VM lacks',
          params: IdParams,
          response: { 200: VmSecureBoot },
        },
        config: { permission: 'vms:read' },
      },
      request => service.get(request.params.id),
    )

    api.post(
      '/vms/:id/actions/update-certificates',
      {
        schema: {
          operationId: 'updateVmCertificates',
          tags: ['vms'],
          summary: "Add Microsoft's 2023 Secure Boot certificates to a VM that is off; suspend BitLocker first",
          params: IdParams,
          response: { 200: VmSecureBoot },
        },
        config: { permission: 'vms:write', audit: 'vm.update-certificates' },
      },
      request => service.updateCertificates(request.params.id),
    )
  }
}
