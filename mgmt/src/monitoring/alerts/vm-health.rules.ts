import { formatSize } from '../../core/lib/size.ts'
import { FULL_PERCENT } from '../../model/guest/health.rules.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import type { Volume } from '../../storage/storage.schema.ts'
import { NOT_RESPONDING } from '../../vms/libvirt/silence.rules.ts'
import type { StaleSnapshot } from '../../vms/snapshots/snapshot-cost.rules.ts'
import type { Problem } from './problems.rules.ts'

const ofVm = ({ id, name }: Pick<Vm, 'id' | 'name'>, topic: string) =>
  ({ resource: { kind: 'vms', id, name }, page: `/vms/${id}`, subject: `${topic} ${id}`, kind: 'vm' }) as const

/** A whole hypervisor that is not responding has an alert of its own. */
export function hungVmProblems(vm: Vm): Problem[] {
  if (vm.state.problem !== NOT_RESPONDING.problem) return []
  const title = `${vm.name} is not responding`
  return [{ ...ofVm(vm, 'hung'), severity: 'critical', title, message: vm.state.problem, raiseAfter: 15 }]
}

export function fullFileSystemProblems(vm: Vm): Problem[] {
  const fullest = vm.state.guest?.fullestFileSystem
  if (!fullest || fullest.usedPercent < FULL_PERCENT) return []
  const title = `A file system of ${vm.name} is nearly full`
  const message = `${fullest.mountPoint} is ${fullest.usedPercent} % full. Delete files in the guest, or grow its disk.`
  return [{ ...ofVm(vm, 'file system'), page: `/vms/${vm.id}?tab=guest`, severity: 'warning', title, message }]
}

/** VMs with more backing files than are supported, as older data can have. */
export function deepChainProblems(volumes: readonly Volume[]): Problem[] {
  const limit = LIMITS.backingFiles
  const advice = `At most ${limit} are supported. Delete snapshots, or replace a linked clone with a full clone.`
  const byVm = new Map<string, Problem>()
  for (const { state } of volumes.toSorted((a, b) => a.state.files.length - b.state.files.length)) {
    const [vm, count] = [state.attachedTo, state.files.length - 1]
    if (vm?.kind !== 'vms' || count <= limit) continue
    const title = `${vm.name} depends on too many snapshots`
    const message = `One of its disks has ${count} backing files. ${advice}`
    byVm.set(vm.id, { ...ofVm(vm, 'backing files'), severity: 'warning', title, message })
  }
  return [...byVm.values()]
}

/** One for each VM, which names its snapshots. */
export function staleSnapshotProblems(stale: readonly StaleSnapshot[]): Problem[] {
  const describe = ({ name, days, costBytes, isOverdue }: StaleSnapshot) =>
    isOverdue
      ? `"${name}" has expired, but cannot be deleted. Delete it yourself to see why.`
      : `"${name}" is ${days} days old, and deleting it frees up to ${formatSize(costBytes)}.`
  return [...Map.groupBy(stale, ({ vm }) => vm.id).values()].flatMap(own =>
    own.slice(0, 1).map(
      ({ vm }): Problem => ({
        ...ofVm(vm, 'old snapshots'),
        page: `/vms/${vm.id}?tab=snapshots`,
        severity: 'warning',
        title: `${vm.name} has ${own.length === 1 ? 'an old snapshot' : `${own.length} old snapshots`}`,
        message: `${own.slice(0, 5).map(describe).join(' ')} To keep one without this alert, give it an expiry.`,
      }),
    ),
  )
}
