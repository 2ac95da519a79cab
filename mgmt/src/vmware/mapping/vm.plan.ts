import type { ImportPlan } from '../../vms/import/plan.rules.ts'
import { findingsOf, whySkipped } from '../assessment/findings.rules.ts'
import type { InventoryVm } from '../inventory.schema.ts'
import { folderRef, poolOfDisk, type Site, withId } from './mapping.rules.ts'
import type { StoredMapping } from './mapping.schema.ts'
import { type LocalVms, planVm, type VmChoices } from './vm.rules.ts'

/** The VM to create for one of a source. */
export interface MappedVm {
  plan: ImportPlan
  /** In the order of `plan.disks`. Without a pool, the local one of the importing host. */
  disks: { key: number; poolId: string | undefined }[]
  folderId: string | null
  resourcePoolId: string | null
  template: boolean
  /** Why it cannot be imported now, as sentences. */
  blockers: string[]
}

function whyUnmapped(vm: InventoryVm, mapping: StoredMapping, site: Site): string[] {
  if (mapping.appliedAt === null) return ['The source has no mapping yet. Apply one first.']
  const isMissing = (id: string | null | undefined, among: readonly { id: string }[]) =>
    id !== null && withId(among, id) === undefined
  const nics = vm.nics.flatMap(({ networkRef }, index) =>
    networkRef !== null && isMissing(withId(mapping.portGroups, networkRef)?.networkId, site.networks)
      ? `The port group of network adapter ${index + 1} has no network. Choose one in the mapping.`
      : [],
  )
  const disks = vm.disks
    .filter(disk => isMissing(poolOfDisk(mapping, vm, disk), site.pools))
    .map(({ label, path }) => `${label} (${path}) has no pool. Choose one in the mapping.`)
  return [...nics, ...disks]
}

export function mapVm(
  vm: InventoryVm,
  mapping: StoredMapping,
  site: Site,
  local: LocalVms,
  choices?: VmChoices,
): MappedVm {
  const around = {
    local,
    ambiguousNames: new Set(mapping.ambiguousNames),
    keepTags: mapping.options.keepTags,
    portGroup: (ref: string) => withId(mapping.portGroups, ref) ?? { name: ref, networkId: null },
  }
  const plan = planVm(vm, around, choices)
  const skipped = whySkipped(vm)
  const blockers = findingsOf(vm, plan, local).flatMap(({ isBlocker, message }) => (isBlocker ? message : []))
  const resourcePoolId = withId(mapping.resourcePools, vm.resourcePoolRef)?.resourcePoolId
  return {
    plan,
    disks: vm.disks.map(disk => ({ key: disk.key, poolId: poolOfDisk(mapping, vm, disk) ?? undefined })),
    folderId: withId(site.folders, withId(mapping.folders, folderRef(vm))?.folderId)?.id ?? null,
    resourcePoolId: withId(site.resourcePools, resourcePoolId)?.id ?? null,
    template: vm.isTemplate,
    blockers: skipped === undefined ? [...blockers, ...whyUnmapped(vm, mapping, site)] : [skipped],
  }
}
