import type { HostMaintenancePreview, Vm } from '../../../../mgmt/api-types.ts'
import { poolNameOn } from '../../api/shown-names.ts'
import { type Finding, type Plan, type PlanItem, plainObstacle, vmStep } from '../../plan/plan.ts'
import { formatBytes, plural } from '../../util/units.ts'

export type PreviewedVm = HostMaintenancePreview['vms'][number]

/** What makes a VM shut down, and the ISO that delays its migration. Local disks that are copied are no obstacle. */
function findingsOf({ name, outcome, reason, poolName, obstacles = [] }: PreviewedVm, copyDisks: boolean): Finding[] {
  const isos = obstacles.filter(({ code }) => code === 'local_iso')
  const causes = obstacles.filter(
    ({ code, effect }) => code !== 'local_iso' && (effect !== 'copy' || (!copyDisks && poolName === null)),
  )
  const isExplained = causes.some(({ effect }) => outcome === 'restarts' || effect !== 'shutdown')
  const all = outcome === 'moves' ? isos : [...causes, ...(isExplained ? [] : [plainObstacle(reason ?? '')]), ...isos]
  // Without its migration, the VM is shut down, whatever else the obstacle allows.
  return all.map(each => ({ name, obstacle: causes.includes(each) ? { ...each, effect: 'shutdown' } : each }))
}

/** What an evacuation does to running VMs. `until` completes "They stay off until". */
export function evacuationPlan(vms: readonly PreviewedVm[], until: string, copyDisks = false): Plan {
  const those = (wanted: PreviewedVm['outcome']) =>
    vms
      .filter(({ outcome }) => outcome === wanted)
      .map(({ id, name, hostName }) => ({ id, name, detail: hostName === null ? undefined : `to ${hostName}` }))
  const copied = vms.filter(({ poolName }) => poolName !== null)
  return {
    steps: [
      vmStep('migrate', 'is live migrated', 'are live migrated', those('moves')),
      vmStep('restart', 'is shut down, migrated and started', 'are shut down, migrated and started', those('restarts')),
      vmStep('stop', `is shut down until ${until}`, `are shut down until ${until}`, those('stays')),
      {
        kind: 'copy',
        title: `Local disks with ${formatBytes(localBytesOf(copied))} in use are copied`,
        items: copied.map(({ id, name, poolName, hostName }) => ({
          id: `disks of ${id}`,
          name,
          detail: `to ${poolNameOn(poolName ?? '', hostName)}`,
        })),
      },
    ],
    findings: vms.flatMap(vm => findingsOf(vm, copyDisks)),
    empty: 'No virtual machines are running.',
  }
}

export const localBytesOf = (vms: readonly PreviewedVm[]): number =>
  vms.reduce((sum, { localDiskBytes }) => sum + (localDiskBytes ?? 0), 0)

export const shutdownsOf = (vms: readonly PreviewedVm[]): number =>
  vms.filter(({ outcome }) => outcome !== 'moves').length

export const isUp = ({ state }: Pick<Vm, 'state'>): boolean => !['off', 'crashed'].includes(state.power)

/** The same as a preview, for VMs that are shut down without an attempt to migrate them. */
export const shutDownAll = (vms: readonly Pick<Vm, 'id' | 'name'>[], until: string): Plan => ({
  steps: [vmStep('stop', `is shut down until ${until}`, `are shut down until ${until}`, vms)],
  findings: [],
  empty: 'No virtual machines are running.',
})

/** How far a VM has come while the host `hostId` is cleared. A host that is down leaves the last state that was seen. */
export function progressOf(
  vm: Pick<Vm, 'state'> | undefined,
  hostId: string,
  isHostDown = false,
): Pick<PlanItem, 'taskId' | 'status'> {
  if (vm === undefined) return { status: { tone: 'neutral', label: 'Unknown' } }
  const { taskId, hostName, power } = vm.state
  if (vm.state.hostId !== hostId) return { status: { tone: 'ok', label: `On ${hostName}` } }
  if (isHostDown) return { status: { tone: 'neutral', label: 'Host is down' } }
  if (taskId !== null) return { taskId }
  if (!isUp(vm)) return { status: { tone: 'neutral', label: 'Off' } }
  return { status: { tone: 'info', label: power === 'shutting-down' ? 'Shutting down' : 'Still on' } }
}

/** The label of a button names the number of VMs that it shuts down: "Shut down 2 VMs and reboot". */
export const withShutdowns = (count: number, action: string): string =>
  count === 0 ? action : `Shut down ${plural(count, 'VM')} and ${action.toLowerCase()}`
