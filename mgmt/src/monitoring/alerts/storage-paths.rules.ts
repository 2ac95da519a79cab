import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { HostNvme } from '../../storage/nvme/nvme.schema.ts'
import type { Problem } from './problems.rules.ts'

/** Lost paths to NVMe subsystems. A pool that goes offline has a critical alert of its own. */
export function nvmeProblems({ id, name }: Pick<ResourceRef, 'id' | 'name'>, { subsystems }: HostNvme): Problem[] {
  return subsystems.flatMap(({ problem, status, ...subsystem }): Problem[] => {
    if (problem === null) return []
    return [
      {
        kind: 'service',
        resource: { kind: 'hosts', id, name },
        subject: `${id} nvme ${subsystem.id}`,
        page: `/hosts/${id}?tab=disks`,
        severity: 'warning',
        title: `${name} ${status === 'degraded' ? 'is missing a path' : 'is not connected'} to ${subsystem.name}`,
        message: problem,
        raiseAfter: 30,
      },
    ]
  })
}
