import type { HostMaintenancePreview } from '../../api/types.ts'
import { plural } from '../../util/units.ts'

type Vm = HostMaintenancePreview['vms'][number]

/** VMs that are shut down for the same reason. */
export type Group = { restarts: boolean; reason: string; names: string[] }

/** What entering maintenance mode does to the running VMs. */
export type MaintenancePlan = {
  migrated: number
  /** Includes those that then restart on another host. */
  shutDown: number
  /** The largest first. */
  groups: Group[]
  /** VMs whose disks must be copied to migrate them. */
  local: { vms: number; bytes: number }
  /** The pools that disks are copied to. */
  targets: string[]
}

export function planOf(vms: readonly Vm[]): MaintenancePlan {
  const shutDown = vms.filter(({ outcome }) => outcome !== 'moves')
  const groups = [...Map.groupBy(shutDown, ({ outcome, reason }) => `${outcome} ${reason}`).values()].map(alike => ({
    restarts: alike[0]?.outcome === 'restarts',
    reason: alike[0]?.reason ?? '',
    names: alike.map(({ name }) => name).sort((a, b) => a.localeCompare(b, 'en', { numeric: true })),
  }))
  const sizes = vms.flatMap(({ localDiskBytes }) => localDiskBytes ?? [])
  return {
    migrated: vms.length - shutDown.length,
    shutDown: shutDown.length,
    groups: groups.sort((a, b) => b.names.length - a.names.length),
    local: { vms: sizes.length, bytes: sizes.reduce((sum, bytes) => sum + bytes, 0) },
    targets: [
      ...new Set(vms.flatMap(({ poolName, hostName }) => (poolName ? `${poolName} on ${hostName}` : []))),
    ].sort(),
  }
}

/** The label of the button names the number of VMs that will be shut down. */
export const enterLabel = (shutDown: number): string =>
  shutDown === 0 ? 'Enter maintenance mode' : `Shut down ${plural(shutDown, 'VM')} and enter maintenance mode`
