import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { Host } from '../overview/host.schema.ts'
import type { HostMaintenancePreview } from './maintenance.schema.ts'

/** Hosts in maintenance mode, on which no VM may run. */
export interface MaintenancePort {
  stateOf(hostId: string): Host['state']['maintenance']
  /** Why no VM may be created or started there now; undefined when it may. */
  whyNoVms(hostId: string): string | undefined
}

export interface MaintenanceModePort {
  enter(
    hostId: string,
    requestor: Requestor,
    options: { moveVms: boolean; shutdownVmIds?: readonly string[] | undefined; force?: boolean | undefined },
  ): Promise<Task>
  preview(hostId: string): Promise<HostMaintenancePreview>
  exit(hostId: string, requestor: Requestor): Promise<Task>
}
