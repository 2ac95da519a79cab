import { holderOf } from '../../../core/api/access.ts'
import { IdParams } from '../../../core/api/common.schema.ts'
import { ApiError } from '../../../core/api/errors.ts'
import type { Routes } from '../../../core/api/http.ts'
import { whyNot } from '../../vm.rules.ts'
import type { Vm } from '../../vm.schema.ts'
import type { VmService } from '../../vm.service.ts'
import { viewerFile } from './viewer-file.rules.ts'
import type { Viewers } from './viewers.ts'

export function viewerRoutes(service: Pick<VmService, 'get'>, viewers: Viewers): Routes {
  return api => {
    api.post(
      '/vms/:id/console/viewer',
      {
        schema: {
          operationId: 'createVmViewerFile',
          tags: ['vms'],
          summary: 'Connection file for remote-viewer: valid for one connection within two minutes',
          params: IdParams,
          produces: ['application/x-virt-viewer'],
        },
        // Also serves VMs of other hosts: this host knows when the session ends, and the viewer knows its name and
        // certificate.
        config: { permission: 'vms:console', audit: 'vm.console.viewer', idempotent: false, servedBy: 'any' },
      },
      async (request, reply) => {
        const { id } = request.params
        const other = await request.elsewhere?.('vms', id)
        // The service of the other host guarantees the type.
        const vm = other === undefined ? service.get(id).vm : ((await other.read()) as Vm)
        const reason = whyNot('console', vm)
        if (reason !== undefined) throw new ApiError('illegal_state', reason)
        const open = other && ((signal: AbortSignal) => other.connect('console/vnc', signal))
        const access = await viewers.admit(vm.id, () => request.stillAllowed(), holderOf(request), open)
        const file = viewerFile(vm.name, request.hostname, access)
        return reply
          .type('application/x-virt-viewer')
          .header('content-disposition', `attachment; filename="${vm.id}.vv"`)
          .header('cache-control', 'no-store')
          .send(file)
      },
    )
  }
}
