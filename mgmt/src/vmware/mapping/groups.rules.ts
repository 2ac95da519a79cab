import { formatSize } from '../../core/lib/size.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import type { ResourcePoolConfig } from '../../model/resource-pools/resource-pool.schema.ts'
import { nameFrom } from '../../vms/import/name.rules.ts'
import type { InventoryResourcePool } from '../inventory.schema.ts'
import { countVms, folderRef, isSameName, type MappingInput, usableName, withId } from './mapping.rules.ts'
import type { VmwareMappingItem } from './mapping.schema.ts'

/** Folders, tags and resource pools. The `choice` of an item is the id of its counterpart, or `create`. */

/** A name that folders and affinity rules can have. */
export const labelFrom = (name: string): string =>
  name
    .slice(0, 80)
    .replace(/[/\p{C}]+/gu, '-')
    .trim() || 'Unnamed'

export function planFolders({ inventory: { vms }, stored, site }: MappingInput) {
  const hasDatacenters = countVms(vms, vm => [vm.datacenter]).size > 1
  return [...Map.groupBy(vms, folderRef)].flatMap(([ref, [vm, ...others]]) => {
    const names = vm ? [hasDatacenters ? vm.datacenter : '', ...vm.folder].filter(Boolean) : []
    if (names.length === 0) return []
    const path = names.map(labelFrom)
    const mapped = withId(site.folders, withId(stored.folders, ref)?.folderId)
    const item: VmwareMappingItem = {
      ref,
      name: names.join(' / '),
      detail: '',
      vms: others.length + 1,
      status: mapped ? 'mapped' : 'proposed',
      choice: mapped?.id ?? 'create',
      target: mapped?.name ?? path.at(-1) ?? null,
      note: null,
    }
    return { item, path, folderId: mapped?.id }
  })
}

export function planTags({ inventory, stored }: MappingInput): VmwareMappingItem[] {
  return [...countVms(inventory.vms, vm => vm.tags)].map(([name, vms]) => {
    const tag = { ref: name, name, detail: '', vms, choice: null }
    if (name.length <= LIMITS.tags.length)
      return { ...tag, status: stored.appliedAt ? 'mapped' : 'proposed', target: name, note: null }
    return { ...tag, status: 'unsupported', target: null, note: `Tags have at most ${LIMITS.tags.length} characters.` }
  })
}

/** A normal resource pool has 4000 shares in VMware, and 100 here. */
const SHARES_RATIO = 40
/** For a source whose hosts do not report their speed. */
const USUAL_MHZ = 2500

function settingsOf(pool: InventoryResourcePool, cpuMhz: number): Omit<ResourcePoolConfig, 'parentId'> {
  const cpus = (mhz: number) => Math.min(100_000, Math.round((mhz / cpuMhz) * 10) / 10)
  return {
    description: `The resource pool "${pool.name.slice(0, 200)}" of VMware`,
    projectIds: [],
    cpuShares: Math.min(10_000, Math.max(1, Math.round(pool.cpuShares / SHARES_RATIO))),
    cpuReservation: cpus(pool.cpuReservationMhz),
    cpuLimit: pool.cpuLimitMhz === null ? null : Math.max(0.1, cpus(pool.cpuLimitMhz)),
    memoryReservationMiB: pool.memoryReservationMiB,
    memoryLimitMiB: null,
  }
}

const describe = ({ cpuShares, cpuReservation, cpuLimit, memoryReservationMiB }: ResourcePoolPlan['settings']) =>
  [
    `${cpuShares} shares`,
    cpuReservation > 0 && `${cpuReservation} CPUs reserved`,
    cpuLimit !== null && `at most ${cpuLimit} CPUs`,
    memoryReservationMiB > 0 && `${formatSize(memoryReservationMiB * 2 ** 20)} reserved`,
  ]
    .filter(Boolean)
    .join(', ')

export interface ResourcePoolPlan {
  item: VmwareMappingItem
  name: string
  parentRef: string | null
  settings: Omit<ResourcePoolConfig, 'parentId'>
  existingId: string | undefined
}

/** Parents come before their children. Names are unique here, so those that repeat in VMware get a number. */
export function planResourcePools({ inventory, stored, site }: MappingInput): ResourcePoolPlan[] {
  const speeds = inventory.hosts.flatMap(host => host.cpuMhz || [])
  const cpuMhz = speeds.reduce((sum, speed) => sum + speed, 0) / speeds.length || USUAL_MHZ
  const counts = countVms(inventory.vms, vm => [vm.resourcePoolRef])
  const children = Map.groupBy(inventory.resourcePools, pool => pool.parentRef)
  const mappedTo = (ref: string) => withId(site.resourcePools, withId(stored.resourcePools, ref)?.resourcePoolId)
  const named = (name: string) => site.resourcePools.find(pool => isSameName(pool.name, name))
  const taken = new Set(inventory.resourcePools.map(({ ref }) => mappedTo(ref)?.name.toLowerCase()))

  const below = (parentRef: string | null, parentId: string | null | undefined): ResourcePoolPlan[] =>
    (children.get(parentRef) ?? []).flatMap(pool => {
      const mapped = mappedTo(pool.ref)
      const isUsable = (name: string) =>
        !taken.has(name.toLowerCase()) && [undefined, parentId].includes(named(name)?.parentId)
      const name = mapped?.name ?? usableName(nameFrom(pool.name), 63, isUsable)
      taken.add(name.toLowerCase())
      const existingId = named(name)?.id
      const settings = settingsOf(pool, cpuMhz)
      const notes = [
        existingId && !mapped && 'It exists already, and keeps its settings.',
        pool.memoryLimitMiB !== null && 'Its memory limit is not imported: here it would refuse further VMs.',
      ]
      const item: VmwareMappingItem = {
        ref: pool.ref,
        name: pool.name,
        detail: describe(settings),
        vms: counts.get(pool.ref) ?? 0,
        status: mapped ? 'mapped' : 'proposed',
        choice: existingId ?? 'create',
        target: name,
        note: notes.filter(Boolean).join(' ') || null,
      }
      return [{ item, name, parentRef, settings, existingId }, ...below(pool.ref, existingId)]
    })
  return below(null, null)
}
