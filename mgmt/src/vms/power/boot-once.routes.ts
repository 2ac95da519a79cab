import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import type { VmService } from '../vm.service.ts'
import { VmBootOnce } from './boot-once.schema.ts'

export const bootOnceRoutes =
  (service: Pick<VmService, 'bootOnce'>): Routes =>
  api => {
    const { task } = operationsOf(api, 'vms')

    task('POST /vms/:id/actions/boot-once', {
      operationId: 'bootVmOnce',
      summary: 'Start or reset a VM, and boot it once from its CD/DVD, the network or the boot menu',
      description:
        'A running VM is stopped first, without notifying its guest. The boot order of the VM does not change.',
      body: VmBootOnce,
      permission: 'vms:power',
      sites: 'open',
      members: 'resource',
      audit: 'vm.boot-once',
      about: 'id',
      run: ({ id, body, by }) => service.bootOnce(id, body.from, by),
    })
  }
