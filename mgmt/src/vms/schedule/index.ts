import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import { kindRestorer } from '../../core/restore/kind-restorer.ts'
import type { Feature, FeatureContext } from '../../feature.ts'
import { VmSchedule, VmScheduleCreate, VmScheduleUpdate } from '../../model/schedules/vm-schedule.schema.ts'
import { checkVmSchedule } from './request-checks.ts'
import { scheduledRunRoutes } from './scheduled-runs.routes.ts'
import { createVmScheduleService, type VmScheduleService } from './vm-schedule.service.ts'
import { type ScheduledVms, workOfSchedules } from './vm-schedule.work.ts'

export function schedulesFeature({ core, accounts }: FeatureContext, vms: ScheduledVms): Feature<VmScheduleService> {
  const service = createVmScheduleService(core, (author, permission) => accounts().isAllowed(author, permission))
  vms.schedules.include(workOfSchedules(core, service, vms))
  return {
    service,
    routes: [
      resourceRoutes(service, {
        item: VmSchedule,
        create: VmScheduleCreate,
        update: VmScheduleUpdate,
        sites: 'open',
        checkRequest: checkVmSchedule,
      }),
      scheduledRunRoutes(service),
    ],
    restorers: [kindRestorer(service)],
  }
}
