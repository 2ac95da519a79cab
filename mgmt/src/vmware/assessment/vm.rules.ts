import { nameFrom } from '../../vms/import/name.rules.ts'
import { reportOf } from '../../vms/import/report.rules.ts'
import { usedBytesOfDisks } from '../inventory.rules.ts'
import type { Inventory, InventoryVm } from '../inventory.schema.ts'
import { diskRef, NO_MAPPING, poolOfDisk } from '../mapping/mapping.rules.ts'
import { ambiguousNamesIn, localVms, planVm, type VmSurroundings } from '../mapping/vm.rules.ts'
import type { AssessedVm } from './assessment.schema.ts'
import { sum } from './figures.rules.ts'
import { findingsOf, whySkipped } from './findings.rules.ts'

type Outcome = Pick<AssessedVm, 'status' | 'findings' | 'kept' | 'changed' | 'actions'>

const NOTHING = { findings: [], kept: [], changed: [], actions: [] }

/** Returns the function that assesses one VM. It assumes that a port group without a mapping is going to get one. */
export function vmAssessor(
  inventory: Inventory,
  { mapping = NO_MAPPING, local = localVms([]) } = {},
): (vm: InventoryVm) => AssessedVm {
  const names = new Map(inventory.networks.map(({ ref, name }) => [ref, name]))
  const mapped = new Map(mapping.portGroups.map(entry => [entry.id, entry]))
  const around: VmSurroundings = {
    local,
    ambiguousNames: new Set(ambiguousNamesIn(inventory.vms)),
    keepTags: mapping.options.keepTags,
    portGroup: ref => mapped.get(ref) ?? { name: names.get(ref) ?? ref, networkId: ref },
  }

  return vm => {
    const plan = planVm(vm, around)
    const copy = local.copyOf(plan.source)
    const outcome = (): Outcome => {
      const skipped = whySkipped(vm)
      if (skipped !== undefined) return { ...NOTHING, status: 'skipped', changed: [skipped] }
      if (copy !== undefined) return { ...NOTHING, status: 'imported' }
      const findings = findingsOf(vm, plan, local)
      if (!vm.isAccessible) return { ...NOTHING, status: 'blocked', findings }
      const { kept, changed, actions } = reportOf(plan, local, 'wave')
      if (plan.name !== nameFrom(vm.name)) changed.unshift(`It is named "${plan.name}", as another VM has its name.`)
      const status = findings.some(({ isBlocker }) => isBlocker) ? 'blocked' : findings.length > 0 ? 'review' : 'ready'
      return { status, findings, kept, changed, actions }
    }
    const used = usedBytesOfDisks(vm)
    const disks = vm.disks.map((disk, index) => ({
      ref: diskRef(vm, disk),
      label: disk.label,
      sizeBytes: disk.sizeBytes,
      usedBytes: used[index] ?? 0,
      poolId: poolOfDisk(mapping, vm, disk),
    }))
    return {
      ref: vm.ref,
      name: vm.name,
      newName: copy?.name ?? plan.name,
      vmId: copy?.id ?? null,
      folder: vm.folder.join(' / '),
      power: vm.power,
      isTemplate: vm.isTemplate,
      guestName: vm.guestName || vm.guestId,
      guestType: plan.guest.type,
      cpus: vm.cpus,
      memoryMiB: vm.memoryMiB,
      sizeBytes: sum(disks, disk => disk.sizeBytes),
      usedBytes: sum(disks, disk => disk.usedBytes),
      disks,
      ...outcome(),
    }
  }
}
