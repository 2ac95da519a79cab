import type { Requestor } from '../../core/api/ports.ts'
import { type InProject, projectIdOf } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import type { Store } from '../../core/store/store.ts'
import { lowestDiskLimits, underCeilingOf } from '../../model/hardware/lowest-limits.rules.ts'
import { projectKind } from '../../model/projects/project.kind.ts'
import { isAvailableIn, isPoolAvailableIn } from '../../model/projects/sharing.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { imageKind, poolKind, volumeKind } from '../../storage/storage.kind.ts'
import { withCurrentRestrictions, withoutPrivileges } from './restrictions.rules.ts'

/** Every path that brings back or copies the settings of a VM passes them through one of these functions (adr/0119). */

type Vm = InProject & { config: VmConfig }
export type Caller = Pick<Requestor, 'isMember'>

/** Only an administrator who works in the default project gets back everything that a snapshot or a backup has. */
export const keepsRestrictions = ({ projectId }: InProject, by: Caller): boolean =>
  by.isMember === true || projectId !== undefined

const projectOf = (store: Store, owner: InProject) => readKind(store, projectKind).get(projectIdOf(owner))

/** Empties the CD drives whose images the project cannot use, unless the VM has them `inserted`. */
async function withAvailableMedia(store: Store, vm: Vm, inserted: readonly unknown[] = []): Promise<VmConfig> {
  const images = readKind(store, imageKind)
  const project = await projectOf(store, vm)
  const isWithdrawn = async (id: string | null | undefined) => {
    const image = id && !inserted.includes(id) ? await images.get(id) : undefined
    const original = (image?.config.copyOf && (await images.get(image.config.copyOf))) || image
    return original !== undefined && !isAvailableIn(project, original)
  }
  const config = { ...vm.config }
  if (await isWithdrawn(config.cdromImageId)) config.cdromImageId = null
  if (await isWithdrawn(config.driversImageId)) delete config.driversImageId
  return config
}

/** A volume that was detached since has kept the limits that it had last. */
async function withLimitsOfVolumes(store: Store, former: VmConfig, current: VmConfig): Promise<VmConfig> {
  const disks = former.disks.map(async disk => {
    if (current.disks.some(({ id }) => id === disk.id)) return disk
    const again = current.disks.find(({ volumeId }) => volumeId === disk.volumeId)
    const limits = again?.limits ?? (await readKind(store, volumeKind).get(disk.volumeId))?.config.limits
    return limits === undefined
      ? disk
      : { ...disk, limits: underCeilingOf(limits, lowestDiskLimits(disk.limits, limits)) }
  })
  return { ...former, disks: await Promise.all(disks) }
}

/** The settings that `vm` gets from a snapshot or a backup with the `former` ones. */
export async function settingsToReturn(store: Store, former: VmConfig, vm: Vm, by: Caller): Promise<VmConfig> {
  if (!keepsRestrictions(vm, by)) return former
  const config = withCurrentRestrictions(await withLimitsOfVolumes(store, former, vm.config), vm.config)
  const inserted = [vm.config.cdromImageId, vm.config.driversImageId]
  return by.isMember ? await withAvailableMedia(store, { ...vm, config }, inserted) : config
}

/** The settings of a new VM that is created from those of `copy`. `source` is the VM that had them, if it still exists. */
export async function settingsToCopy(store: Store, copy: Vm, source: Vm | undefined, by: Caller): Promise<VmConfig> {
  const config = source ? await settingsToReturn(store, copy.config, source, by) : copy.config
  if (!by.isMember) return config
  const restricted = withoutPrivileges(config)
  // It may have been withdrawn from the VM before that was deleted. That of the project applies instead.
  if (source === undefined) delete restricted.resourcePoolId
  return await withAvailableMedia(store, { ...copy, config: restricted })
}

/** Whether the caller may put a disk of this project into a pool that the request does not name. */
export async function mayUsePool(store: Store, owner: InProject, poolId: string, by: Caller): Promise<boolean> {
  const pool = by.isMember ? await readKind(store, poolKind).get(poolId) : undefined
  return pool === undefined || isPoolAvailableIn(await projectOf(store, owner), pool)
}
