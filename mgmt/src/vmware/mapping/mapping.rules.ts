import { invalidField } from '../../core/api/invalid-field.ts'
import type { NetworkConfig } from '../../network/network.schema.ts'
import type { VmwareCapacity } from '../assessment/assessment.schema.ts'
import type { Inventory, InventoryDisk, InventoryVm } from '../inventory.schema.ts'
import type { StoredMapping, VmwareMappingChoices } from './mapping.schema.ts'

export type Named = { readonly id: string; readonly name: string }
type InTree = Named & { readonly parentId: string | null }

/** What this installation has that a mapping can refer to. */
export interface Site {
  hosts: readonly Named[]
  networks: readonly (Named & { config: NetworkConfig })[]
  pools: VmwareCapacity['pools']
  folders: readonly InTree[]
  resourcePools: readonly InTree[]
  affinityRules: readonly Named[]
}

/** What a mapping is proposed from. */
export interface MappingInput {
  /** Without the VMs that are never imported. */
  inventory: Inventory
  stored: StoredMapping
  choices: VmwareMappingChoices
  site: Site
}

export const NO_MAPPING: StoredMapping = {
  appliedAt: null,
  options: { uplink: null, keepFolders: true, keepTags: true, keepResourcePools: true, keepRules: true },
  portGroups: [],
  datastores: [],
  disks: [],
  folders: [],
  resourcePools: [],
  rules: [],
  ambiguousNames: [],
}

export function optionsOf({ stored: { options }, choices }: MappingInput): StoredMapping['options'] {
  return {
    uplink: choices.uplink === undefined ? options.uplink : choices.uplink,
    keepFolders: choices.keepFolders ?? options.keepFolders,
    keepTags: choices.keepTags ?? options.keepTags,
    keepResourcePools: choices.keepResourcePools ?? options.keepResourcePools,
    keepRules: choices.keepRules ?? options.keepRules,
  }
}

export const withId = <T extends { id: string }>(items: readonly T[], id: string | null | undefined): T | undefined =>
  items.find(item => item.id === id)

export const isSameName = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase()

export const diskRef = (vm: InventoryVm, disk: InventoryDisk): string => `${vm.ref}/${disk.key}`
export const folderRef = ({ datacenter, folder }: InventoryVm): string => JSON.stringify([datacenter, ...folder])

export const diskTitle = (vm: InventoryVm, disk: InventoryDisk): string => `${vm.name}/${disk.label}`

/** Undefined while its datastore is not mapped, and null for the local pool. */
export function poolOfDisk(mapping: StoredMapping, vm: InventoryVm, disk: InventoryDisk) {
  const own = withId(mapping.disks, diskRef(vm, disk))
  if (own) return own.name === undefined || own.name === diskTitle(vm, disk) ? own.poolId : undefined
  const entry = withId(mapping.datastores, disk.datastoreRef)
  // VMware escapes these characters in some places, and a path does not have to name its datastore.
  const isComparable = entry?.name !== undefined && !/[%/\\]/.test(entry.name) && /^\[[^\]]/.test(disk.path)
  return !isComparable || disk.path.startsWith(`[${entry.name}]`) ? entry?.poolId : undefined
}

/** The number of VMs that have each key. */
export function countVms(vms: readonly InventoryVm[], keysOf: (vm: InventoryVm) => (string | null)[]) {
  const counts = new Map<string, number>()
  for (const vm of vms) for (const key of new Set(keysOf(vm))) if (key) counts.set(key, (counts.get(key) ?? 0) + 1)
  return counts
}

/** `name`, or else `name-2`, `name-3` …, within `maxLength`. */
export function usableName(name: string, maxLength: number, isUsable: (name: string) => boolean): string {
  for (let number = 1; ; number++) {
    const suffix = number === 1 ? '' : `-${number}`
    const candidate = name.slice(0, maxLength - suffix.length).trim() + suffix
    if (isUsable(candidate)) return candidate
  }
}

/** The resource that a choice names. Throws `invalid_request`. */
export function chosenFrom<T extends Named>(items: readonly T[], text: string, field: string, noun: string): T {
  const [found, other] = items.filter(({ id, name }) => id === text || isSameName(name, text))
  if (found === undefined) throw invalidField(field, `There is no ${noun} "${text}" that imported VMs can use.`)
  if (other !== undefined) throw invalidField(field, `Several ${noun}s are named "${text}". Specify the id.`)
  return found
}

/** The choices by the references of VMware's objects, which the user may have named. Throws `invalid_request`. */
export function choicesByRef(
  objects: readonly { ref: string; name: string }[],
  choices: Record<string, string> | undefined,
  field: string,
  noun: string,
): Map<string, string> {
  const refs = new Set(objects.map(({ ref }) => ref))
  const refOf = (key: string) => {
    if (refs.has(key)) return key
    const [ref, ...others] = objects.filter(({ name }) => isSameName(name, key)).map(({ ref }) => ref)
    if (ref === undefined) throw invalidField(field, `The source has no ${noun} "${key}" that its VMs use.`)
    if (others.length === 0) return ref
    throw invalidField(field, `Several ${noun}s are named "${key}". Specify one of ${[ref, ...others].join(', ')}.`)
  }
  return new Map(Object.entries(choices ?? {}).map(([key, value]) => [refOf(key), value]))
}
