import { z } from 'zod'
import { IdParams } from '../../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { SnapshotSchedule, SnapshotScheduleView } from './schedule.schema.ts'
import type { ScheduleService } from './schedule.service.ts'

const tags = ['vms']
const path = '/vms/:id/snapshot-schedule'

/** `/vms/{id}/snapshot-schedule`. */
export function scheduleRoutes(schedules: ScheduleService): Routes {
  return api => {
    api.get(
      path,
      {
        schema: {
          operationId: 'getSnapshotSchedule',
          tags,
          summary: 'Get the snapshot schedule of a VM',
          params: IdParams,
          response: { 200: SnapshotScheduleView },
        },
        config: { permission: 'vms:read' },
      },
      async (request, reply) => {
        const { view, revision } = await schedules.get(request.params.id)
        reply.header('etag', etagOf(revision))
        return view
      },
    )

    api.put(
      path,
      {
        schema: {
          operationId: 'setSnapshotSchedule',
          tags,
          summary: 'Set the snapshot schedule of a VM',
          params: IdParams,
          body: SnapshotSchedule,
          response: { 200: SnapshotScheduleView },
        },
        config: { permission: 'vms:write', audit: 'vm.set-snapshot-schedule' },
      },
      async (request, reply) => {
        const { id } = request.params
        const { revision } = await schedules.get(id)
        requireIfMatch(request, revision)
        await schedules.set(id, request.body, revision)
        const next = await schedules.get(id)
        reply.header('etag', etagOf(next.revision))
        return next.view
      },
    )

    api.delete(
      path,
      {
        schema: {
          operationId: 'deleteSnapshotSchedule',
          tags,
          summary: 'Delete the snapshot schedule; existing snapshots are kept',
          params: IdParams,
          response: { 204: z.null() },
        },
        config: { permission: 'vms:write', audit: 'vm.delete-snapshot-schedule' },
      },
      async (request, reply) => {
        const { id } = request.params
        const { revision } = await schedules.get(id)
        requireIfMatch(request, revision)
        await schedules.set(id, null, revision)
        return reply.code(204).send(null)
      },
    )
  }
}
