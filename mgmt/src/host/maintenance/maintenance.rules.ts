import type { Loss } from '../../core/loss/loss.schema.ts'
import type { HostMaintenancePreview } from './maintenance.schema.ts'

/** The VMs whose shutdown a preview announces. */
export const shutdownIdsOf = ({ vms }: Pick<HostMaintenancePreview, 'vms'>): string[] =>
  vms.flatMap(({ id, outcome }) => (outcome === 'moves' ? [] : id))

/** The same, for the request to accept. In maintenance mode, they are off already. */
export const downtimesOf = ({ phase, vms }: HostMaintenancePreview): Loss[] =>
  vms
    .filter(({ outcome }) => phase !== 'on' && outcome !== 'moves')
    .map(({ id, name, reason }) => ({
      kind: 'uptime',
      resource: { kind: 'vms', id, name },
      message: `"${name}" would be shut down, because it cannot be live migrated. ${reason ?? ''}`.trim(),
    }))
