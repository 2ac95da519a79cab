import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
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
    sites: 'open',
    remove: standbys.remove,
    summaries: { delete: 'Delete a standby VM with its disks' },
  })
  const common = { params: IdParams, response: { 202: TaskAccepted } }
  const writes = (verb: string) => ({ permission: 'backups:write', audit: `standby-vm.${verb}` }) as const

  return async api => {
    const { route } = operationsOf(api, 'backups')

    await resources(api)
    route('GET /standby-vms/:id/recovery-points', {
      ...common,
      operationId: 'listStandbyVmRecoveryPoints',
      summary: 'List the times that a standby VM can be started from',
      response: RecoveryPointList,
      permission: 'backups:read',
      sites: 'open',
      run: ({ id }) => standbys.points(id),
    })

    route('POST /standby-vms/:id/actions/refresh', {
      ...common,
      operationId: 'refreshStandbyVm',
      summary: 'Apply the newest backup to a standby VM now',
      ...writes('refresh'),
      sites: 'open',
      run: async ({ id, by, reply }) => accepted(reply, await standbys.update(id, by)),
    })

    route('POST /standby-vms/:id/actions/test', {
      ...common,
      operationId: 'testStandbyVm',
      summary: 'Start a temporary VM from a standby VM, without network adapters',
      body: StandbyVmTestStart,
      ...writes('test'),
      sites: 'open',
      run: async ({ id, body, by, reply }) => {
        const { task, vmId } = await standbys.startTest(id, body, by)
        return accepted(reply, task, vmId)
      },
    })

    route('POST /standby-vms/:id/actions/end-test', {
      ...common,
      operationId: 'endStandbyVmTest',
      summary: 'End a test, and delete its temporary VM',
      ...writes('end-test'),
      sites: 'open',
      run: async ({ id, reply }) => accepted(reply, await standbys.endTest(id)),
    })

    route('POST /standby-vms/:id/actions/fail-over', {
      ...common,
      operationId: 'failOverToStandbyVm',
      summary: 'Turn a standby VM into an ordinary VM, and start it',
      body: StandbyVmFailover,
      ...writes('fail-over'),
      sites: 'open',
      run: async ({ id, body, by, reply }) => accepted(reply, await standbys.failOver(id, body, by)),
    })
  }
}
