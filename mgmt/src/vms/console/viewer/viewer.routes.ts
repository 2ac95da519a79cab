import { consumerOf } from '../../../core/api/access.ts'
import { ApiError } from '../../../core/api/errors.ts'
import type { Routes } from '../../../core/api/http.ts'
import { operationsOf } from '../../../core/api/operations.ts'
import type { Vm } from '../../../model/vms/vm.schema.ts'
import { whyNot } from '../../vm.rules.ts'
import type { VmService } from '../../vm.service.ts'
import { viewerFile } from './viewer-file.rules.ts'
import type { Viewers } from './viewers.ts'

export function viewerRoutes(service: Pick<VmService, 'get'>, viewers: Viewers): Routes {
  return api => {
    const { route } = operationsOf(api, 'vms')

    route('POST /vms/:id/console/viewer', {
      operationId: 'createVmViewerFile',
      summary: 'Connection file for remote-viewer: valid for one connection within two minutes',
      produces: ['application/x-virt-viewer'],
      sets: ['Content-Disposition'],
      // Also serves VMs of other hosts: this host knows when the session ends, and the viewer knows its name and
      // certificate.
      permission: 'vms:console',
      sites: 'closed',
      members: 'resource',
      audit: 'vm.console.viewer',
      idempotent: false,
      servedBy: 'any',
      run: async ({ id, request, reply }) => {
        const other = await request.elsewhere?.('vms', id)
        // The service of the other host guarantees the type.
        const vm = other === undefined ? service.get(id).vm : ((await other.read()) as Vm)
        const reason = whyNot('console', vm)
        if (reason !== undefined) throw new ApiError('illegal_state', reason)
        const open = other && ((signal: AbortSignal) => other.connect('console/vnc', signal))
        const access = await viewers.admit(vm.id, () => request.stillAllowed(), consumerOf(request), open)
        const file = viewerFile(vm.name, request.hostname, access)
        return reply
          .type('application/x-virt-viewer')
          .header('content-disposition', `attachment; filename="${vm.id}.vv"`)
          .header('cache-control', 'no-store')
          .send(file)
      },
    })
  }
}
