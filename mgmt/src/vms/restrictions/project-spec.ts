import { type InProject, isSameProject } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import type { Store } from '../../core/store/store.ts'
import { lowestDiskLimits } from '../../model/hardware/lowest-limits.rules.ts'
import { projectKind } from '../../model/projects/project.kind.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { uniqueName } from '../domain-xml/spec.ts'
import { snapshotKind } from '../snapshots/snapshot.kind.ts'
import type { VmSpec } from '../vm.driver.ts'

/** Saved memory can only be loaded under the name that its VM had, and a member cannot rename another project's VM. */
async function isNameReserved(store: Store, vm: InProject, name: string): Promise<boolean> {
  for (const { config } of await readKind(store, snapshotKind).list()) {
    if (!config.memory || config.vmName !== name) continue
    const owner = await readKind(store, vmKind).header(config.vmId)
    if (owner !== undefined && !isSameProject(owner, vm)) return true
  }
  return false
}

/**
 * What projects change in the definition of a VM: the disk limits of its own, and a name that another one needs.
 * `definedName` is the name that the hypervisor knows it by.
 */
export async function inProject(store: Store, vm: InProject, spec: VmSpec, definedName?: string): Promise<VmSpec> {
  const project = vm.projectId === undefined ? undefined : await readKind(store, projectKind).get(vm.projectId)
  const limits = project?.config.diskLimits
  const isReserved = definedName !== spec.name && (await isNameReserved(store, vm, spec.name))
  return {
    ...spec,
    ...(isReserved && { name: uniqueName(spec) }),
    ...(limits && { disks: spec.disks.map(disk => ({ ...disk, limits: lowestDiskLimits(disk.limits, limits) })) }),
  }
}
