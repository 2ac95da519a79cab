import type { HostMaintenancePreview } from './maintenance.schema.ts'

/** The VMs whose shutdown a preview announces. */
export const shutdownIdsOf = ({ vms }: Pick<HostMaintenancePreview, 'vms'>): string[] =>
  vms.flatMap(({ id, outcome }) => (outcome === 'moves' ? [] : id))
