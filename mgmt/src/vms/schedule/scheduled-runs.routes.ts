import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { ScheduledRunList } from '../../model/schedules/vm-schedule.schema.ts'
import type { VmScheduleService } from './vm-schedule.service.ts'

/** Members of projects cannot list schedules, but have to know what will happen to their VMs. */
export const scheduledRunRoutes =
  (schedules: Pick<VmScheduleService, 'runsOf'>): Routes =>
  api => {
    const { route } = operationsOf(api, 'vms')

    route('GET /vms/:id/scheduled-runs', {
      operationId: 'listScheduledRuns',
      summary: 'List the next run of each schedule that selects a VM',
      response: ScheduledRunList,
      permission: 'vms:read',
      sites: 'open',
      members: 'resource',
      async run({ id, by }) {
        const items = (await schedules.runsOf(id)).map(({ scheduleName, ...run }) =>
          by.isMember ? run : { ...run, scheduleName },
        )
        return { items, total: items.length }
      },
    })
  }
