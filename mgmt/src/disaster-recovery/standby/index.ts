import type { Ports } from '../../feature.ts'
import type { StandbyContext } from './standby.context.ts'
import { standbyRoutes } from './standby.routes.ts'
import { createStandbyScheduler } from './standby.scheduler.ts'
import { createStandbyService } from './standby.service.ts'

/** Standby VMs: disks that follow the backups or the replication of a VM, usually one of another site, and can take its place. */
export function standbysFeature(context: StandbyContext, ports: Ports) {
  const standbys = createStandbyService(context, ports)
  const scheduler = createStandbyScheduler(context, standbys, ports)
  return {
    service: { ...standbys, tick: scheduler.tick },
    routes: [standbyRoutes(standbys)],
    background: { 'standby-vms': scheduler },
  }
}
