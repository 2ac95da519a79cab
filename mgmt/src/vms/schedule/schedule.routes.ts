import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { SnapshotSchedule, SnapshotScheduleView } from '../../model/schedules/schedule.schema.ts'
import { checkSnapshotSchedule } from './request-checks.ts'
import type { ScheduleService } from './schedule.service.ts'

const path = '/vms/:id/snapshot-schedule'

/** `/vms/{id}/snapshot-schedule`. */
export function scheduleRoutes(schedules: ScheduleService): Routes {
  return api => {
    const { route } = operationsOf(api, 'vms')

    route(`GET ${path}`, {
      operationId: 'getSnapshotSchedule',
      summary: 'Get the snapshot schedule of a VM',
      params: IdParams,
      response: SnapshotScheduleView,
      sets: ['ETag'],
      permission: 'vms:read',
      sites: 'open',
      members: 'resource',
      run: async ({ id, etag }) => {
        const { view, revision } = await schedules.get(id)
        etag(revision)
        return view
      },
    })

    route(`PUT ${path}`, {
      operationId: 'setSnapshotSchedule',
      summary: 'Set the snapshot schedule of a VM',
      params: IdParams,
      body: SnapshotSchedule,
      response: SnapshotScheduleView,
      ifMatch: 'required',
      sets: ['ETag'],
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.set-snapshot-schedule',
      run: async ({ id, body, ifMatch, etag }) => {
        const { revision, view } = await schedules.get(id)
        ifMatch(revision)
        checkSnapshotSchedule(body, view.config)
        await schedules.set(id, body, revision)
        const next = await schedules.get(id)
        etag(next.revision)
        return next.view
      },
    })

    route(`DELETE ${path}`, {
      operationId: 'deleteSnapshotSchedule',
      summary: 'Delete the snapshot schedule; existing snapshots are kept',
      params: IdParams,
      ifMatch: 'required',
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.delete-snapshot-schedule',
      run: async ({ id, ifMatch }) => {
        const { revision } = await schedules.get(id)
        ifMatch(revision)
        await schedules.set(id, null, revision)
      },
    })
  }
}
