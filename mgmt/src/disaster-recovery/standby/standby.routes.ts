import { accepted } from '../../core/api/accepted.ts'
import { requestorOf } from '../../core/api/access.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import { RecoveryPointList } from './points.schema.ts'
import { StandbyVm, StandbyVmCreate, StandbyVmFailover, StandbyVmTestStart, StandbyVmUpdate } from './standby.schema.ts'
import type { StandbyService } from './standby.service.ts'

export function standbyRoutes(standbys: StandbyService): Routes {
  const resources = resourceRoutes(standbys.resources, {
    tag: 'backups',
    item: StandbyVm,
    create: StandbyVmCreate,
    update: StandbyVmUpdate,
    remove: standbys.remove,
    summaries: { delete: 'Delete a standby VM with its disks' },
  })
  const common = { tags: ['backups'], params: IdParams, response: { 202: TaskAccepted } }
  const writes = (verb: string) => ({ permission: 'backups:write', audit: `standby-vm.${verb}` }) as const

  return async api => {
    await resources(api)
    api.get(
      '/standby-vms/:id/recovery-points',
      {
        schema: {
          ...common,
          operationId: 'listStandbyVmRecoveryPoints',
          summary: 'List the times that a standby VM can be started from',
          response: { 200: RecoveryPointList },
        },
        config: { permission: 'backups:read' },
      },
      request => standbys.points(request.params.id),
    )

    api.post(
      '/standby-vms/:id/actions/refresh',
      {
        schema: { ...common, operationId: 'refreshStandbyVm', summary: 'Apply the newest backup to a standby VM now' },
        config: writes('refresh'),
      },
      async (request, reply) => accepted(reply, await standbys.update(request.params.id, requestorOf(request))),
    )

    api.post(
      '/standby-vms/:id/actions/test',
      {
        schema: {
          ...common,
          operationId: 'testStandbyVm',
          summary: 'Start a temporary VM from a standby VM, without network adapters',
          body: StandbyVmTestStart,
        },
        config: writes('test'),
      },
      async (request, reply) => {
        const { task, vmId } = await standbys.startTest(request.params.id, request.body, requestorOf(request))
        return accepted(reply, task, vmId)
      },
    )

    api.post(
      '/standby-vms/:id/actions/end-test',
      {
        schema: { ...common, operationId: 'endStandbyVmTest', summary: 'End a test, and delete its temporary VM' },
        config: writes('end-test'),
      },
      async (request, reply) => accepted(reply, await standbys.endTest(request.params.id)),
    )

    api.post(
      '/standby-vms/:id/actions/fail-over',
      {
        schema: {
          ...common,
          operationId: 'failOverToStandbyVm',
          summary: 'Turn a standby VM into an ordinary VM, and start it',
          body: StandbyVmFailover,
        },
        config: writes('fail-over'),
      },
      async (request, reply) =>
        accepted(reply, await standbys.failOver(request.params.id, request.body, requestorOf(request))),
    )
  }
}
