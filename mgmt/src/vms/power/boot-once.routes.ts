import { accepted } from '../../core/api/accepted.ts'
import { requestorOf } from '../../core/api/access.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import type { VmService } from '../vm.service.ts'
import { VmBootOnce } from './boot-once.schema.ts'

export const bootOnceRoutes =
  (service: Pick<VmService, 'bootOnce'>): Routes =>
  api => {
    api.post(
      '/vms/:id/actions/boot-once',
      {
        schema: {
          operationId: 'bootVmOnce',
          tags: ['vms'],
          summary: 'Start or reset a VM, and boot it once from its CD/DVD, the network or the boot menu',
          description:
            'A running VM is stopped first, without notifying its guest. The boot order of the VM does not change.',
          params: IdParams,
          body: VmBootOnce,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'vms:power', audit: 'vm.boot-once' },
      },
      async (request, reply) => {
        const { id } = request.params
        return accepted(reply, await service.bootOnce(id, request.body.from, requestorOf(request)), id)
      },
    )
  }
