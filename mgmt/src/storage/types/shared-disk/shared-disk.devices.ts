import { ApiError } from '../../../core/api/errors.ts'
import { inTurns } from '../../../core/lib/in-turn.ts'
import { mappedVolumes, unmapVolume } from '../../../system/disks/dmsetup.ts'
import * as lvm from '../../../system/disks/lvm.ts'
import { baseOf } from '../../driver/volume.files.ts'
import type { DiskFile } from '../../storage.driver.ts'
import { createAdmissions } from '../admissions.ts'
import { partOf } from '../lvm-thin/lvm-thin.rules.ts'
import { followDiskSizes, type SharedGroup } from './shared-disk.group.ts'
import { devicesToChange, ownerIn, ownerTag, ownerTagsIn } from './shared-disk.rules.ts'

export const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1)
export const volumeIdOf = (name: string): string | undefined => partOf(name)?.volumeId
const namesOf = (volumes: readonly lvm.LogicalVolume[]) => volumes.map(({ name }) => name)

/**
 * This host's devices for the volumes of a shared group. A device keeps the extents that it was activated with, and
 * another host may have given them to another volume since. So none is used without a refresh.
 */
export interface SharedDevices {
  /** Activates the volume of a file and its backing files. Does not wait for a lock that another host holds. */
  connect(file: DiskFile): Promise<void>
  /** See `VolumeDriver`. It is not stored: QEMU keeps the devices open, and a restart of the service ends the migration. */
  admit(volumeId: string, signal: AbortSignal): void
  /** Throws `illegal_state` for a volume of another host, whose VM may be running. */
  refuseOthers(volumeId: string): Promise<void>
  /** Runs `work` while no device is activated or removed. It must not wait for the lock of the group. */
  inTurn<T>(work: () => Promise<T>): Promise<T>
  /** Activates the devices that this host needs, and deactivates the others. */
  reconcile(): Promise<void>
}

export function sharedDevices(group: SharedGroup, hostId: string): SharedDevices {
  const inTurn = inTurns()
  const { admit, incoming } = createAdmissions()
  const isTagged = ({ tags }: lvm.LogicalVolume) => ownerIn(tags) === hostId

  // Without a record, it was found in the pool, and no other host knows it.
  const isOwn = async (volumeId: string) => ((await group.ownerOf(volumeId)) ?? hostId) === hostId
  const refuseOthers = async (volumeId: string) => {
    if (await isOwn(volumeId)) return
    throw new ApiError('illegal_state', 'This volume belongs to another host, which may be writing to it.')
  }

  /** Devices of volumes that another host has deleted. They block the name, which a new volume may have by now. */
  const orphansAmong = (mapped: readonly string[], { volumes }: lvm.VolumeGroup) => {
    const active = new Set(namesOf(volumes.filter(({ isActive }) => isActive)))
    return mapped.filter(name => partOf(name) !== undefined && !active.has(name))
  }
  /** Reads the group for an activation. */
  const prepare = async () => {
    const mapped = await mappedVolumes(group.name)
    const found = await group.read({ maxAgeMs: 0 })
    // One that is open is retried later, and must not keep other VMs from starting.
    for (const name of orphansAmong(mapped, found)) await unmapVolume(group.name, name).catch(() => {})
    await followDiskSizes(found)
    return found
  }
  const activate = async (volumes: readonly lvm.LogicalVolume[], { evenIfOpen = false } = {}) => {
    const stale = volumes.filter(({ isActive, isOpen }) => isActive && (evenIfOpen || !isOpen))
    const inactive = volumes.filter(({ isActive }) => !isActive)
    if (stale.length > 0) await lvm.refreshVolumes(group.name, namesOf(stale))
    if (inactive.length > 0) await lvm.activateVolumes(group.name, namesOf(inactive))
  }

  const retag = (volumeId: string) =>
    group.change(async ({ volumes }) => {
      const former = volumes.filter(each => volumeIdOf(each.name) === volumeId && !isTagged(each))
      if (former.length === 0) return
      await refuseOthers(volumeId)
      const remove = [...new Set(former.flatMap(({ tags }) => ownerTagsIn(tags)))]
      await lvm.changeTags(group.name, { add: [ownerTag(hostId)], remove }, namesOf(former))
    })

  const connect = async (file: DiskFile) => {
    const volumeId = volumeIdOf(nameOf(file.path)) ?? ''
    await group.register()
    const needsTag = await inTurn(async () => {
      const found = await prepare()
      const own = found.volumes.filter(({ name }) => volumeIdOf(name) === volumeId)
      const isIncoming = incoming().includes(volumeId) && !(await isOwn(volumeId))
      const isTakeover = !isIncoming && !own.every(isTagged)
      // This needs quorum, so a host that is cut off cannot take a volume back by its outdated record.
      const isLocked = isTakeover && (await group.isLockedElsewhere())
      if (!isIncoming) await refuseOthers(volumeId)
      await group.requireNamed(found)
      await activate(own, { evenIfOpen: isTakeover || isIncoming })
      // Files of other volumes below it are only read.
      for (let next: DiskFile | undefined = file; next !== undefined;) {
        const name = nameOf(next.path)
        await activate(found.volumes.filter(each => each.name === name && !own.includes(each)))
        next = next.format === 'qcow2' ? await baseOf(next.path) : undefined
      }
      return isTakeover && !isLocked
    })
    if (needsTag) await retag(volumeId)
  }

  const plan = async ({ volumes }: lvm.VolumeGroup) => {
    const owners = new Map<string, string | undefined>()
    for (const id of new Set(volumes.flatMap(({ name }) => volumeIdOf(name) ?? [])))
      owners.set(id, await group.ownerOf(id))
    return devicesToChange(volumes, hostId, id => owners.get(id), incoming())
  }

  return {
    connect,
    refuseOthers,
    inTurn,

    admit,

    async reconcile() {
      const cached = await group.read()
      const due = await plan(cached)
      const orphans = orphansAmong(await mappedVolumes(group.name), cached)
      if (due.activate.length + due.deactivate.length + orphans.length > 0)
        await inTurn(async () => {
          const { activate, deactivate } = await plan(await prepare())
          if (deactivate.length > 0) await lvm.deactivateVolumes(group.name, deactivate)
          if (activate.length > 0) await lvm.activateVolumes(group.name, activate)
        })
      if (due.take.length === 0 || (await group.isLockedElsewhere())) return
      for (const name of new Map(due.take.map(name => [volumeIdOf(name), name])).values())
        await connect({ path: lvm.devicePath(group.name, name), format: partOf(name)?.format ?? 'raw' })
    },
  }
}
