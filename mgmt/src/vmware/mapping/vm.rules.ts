import type { Vm } from '../../model/vms/vm.schema.ts'
import type { ImportChoices } from '../../vms/import/import.schema.ts'
import { nameFrom } from '../../vms/import/name.rules.ts'
import { type ImportPlan, planSource } from '../../vms/import/plan.rules.ts'
import type { Owners } from '../../vms/import/report.rules.ts'
import type { SourceVm } from '../../vms/import/source.rules.ts'
import { whySkipped } from '../assessment/findings.rules.ts'
import { sourceVmOf } from '../inventory.rules.ts'
import type { InventoryVm } from '../inventory.schema.ts'
import { countVms, type Named, usableName } from './mapping.rules.ts'

/** The VMs that this installation has. */
export interface LocalVms extends Owners {
  hasName(name: string): boolean
  /** The VM that was imported from this one. Clones can share a UUID in VMware, but no MAC address. */
  copyOf(source: SourceVm): Named | undefined
}

export function localVms(
  vms: readonly (Named & { config: Pick<Vm['config'], 'biosUuid'> & { nics: { mac: string }[] } })[],
): LocalVms {
  const names = new Set(vms.map(({ name }) => name.toLowerCase()))
  const byMac = new Map(vms.flatMap(vm => vm.config.nics.map(({ mac }) => [mac, vm] as const)))
  const byUuid = new Map(vms.map(vm => [vm.config.biosUuid ?? vm.id, vm]))
  return {
    hasName: name => names.has(name.toLowerCase()),
    ofMac: mac => byMac.get(mac)?.name,
    ofUuid: uuid => byUuid.get(uuid)?.name,
    copyOf({ identity: { biosUuid = '' }, nics }) {
      const sameUuid = byUuid.get(biosUuid)
      if (sameUuid?.config.nics.length === 0) return sameUuid
      return nics.map(({ mac = '' }) => byMac.get(mac)).find(vm => vm?.config.biosUuid === biosUuid)
    },
  }
}

export const ambiguousNamesIn = (vms: readonly InventoryVm[]): string[] =>
  [...countVms(vms, vm => (whySkipped(vm) ? [] : [nameFrom(vm.name).toLowerCase()]))].flatMap(([name, count]) =>
    count > 1 ? name : [],
  )

export type VmChoices = Pick<ImportChoices, 'name' | 'diskBus'>

export interface VmSurroundings {
  local: LocalVms
  ambiguousNames: ReadonlySet<string>
  keepTags: boolean
  /** Without a `networkId`, its adapters are left out. */
  portGroup(ref: string): { name: string; networkId: string | null }
}

/** A name that is not unique gets the reference of the VM, which does not depend on the order of the imports. */
function nameOf(vm: InventoryVm, { local, ambiguousNames }: VmSurroundings): string {
  const name = nameFrom(vm.name)
  if (!ambiguousNames.has(name.toLowerCase()) && !local.hasName(name)) return name
  const suffix = nameFrom(vm.ref).slice(-20)
  return usableName(`${name.slice(0, 62 - suffix.length)}-${suffix}`, 63, each => !local.hasName(each))
}

/** The VM that it becomes here, with its MAC addresses and its UUID. Assessments and waves both follow this. */
export function planVm(
  vm: InventoryVm,
  around: VmSurroundings,
  { name = nameOf(vm, around), diskBus }: VmChoices = {},
): ImportPlan {
  const refs = [...new Set(vm.nics.flatMap(nic => nic.networkRef ?? []))]
  const labelOf = (ref: string) => {
    const label = around.portGroup(ref).name
    const isUnique = refs.every(other => other === ref || around.portGroup(other).name !== label)
    return (isUnique ? label : `${ref}: ${label}`).slice(0, 200)
  }
  const networks = Object.fromEntries(
    refs.flatMap(ref => {
      const { networkId } = around.portGroup(ref)
      return networkId === null ? [] : [[labelOf(ref), networkId]]
    }),
  )
  const source = { ...sourceVmOf(vm, labelOf), ...(!around.keepTags && { tags: [] }) }
  return planSource(source, { name, diskBus, networks, keepMacAddresses: true, keepBiosUuid: true })
}
