import { ApiError } from '../../../core/api/errors.ts'
import * as lvm from '../../../system/disks/lvm.ts'
import { baseOf } from '../../driver/volume.files.ts'
import type { DiskFile, Space } from '../../storage.driver.ts'
import { noSpace } from '../../storage.rules.ts'
import type { VolumeLayer } from '../../volumes/layer.port.ts'
import { partOf } from '../lvm-thin/lvm-thin.rules.ts'
import { metadataFull, type Volumes, volumesIn } from '../lvm-thin/lvm-thin.volumes.ts'
import type { SharedGroup } from './shared-disk.group.ts'
import { baseIn, baseTag, baseTagsIn, devicesToChange, ownerIn, ownerTag, ownerTagsIn } from './shared-disk.rules.ts'

const ADVICE = 'Free up space, or expand the disk on the storage system.'

const nameOf = (path: string) => path.slice(path.lastIndexOf('/') + 1)
const volumeIdOf = (name: string) => partOf(name)?.volumeId

export interface SharedVolumes extends Volumes {
  /** Activates the devices that this host needs, and deactivates the others. */
  settle(): Promise<void>
}

/**
 * Logical volumes in a group that several hosts use. Each names the host that may write to it, and only that host has a
 * device for it.
 */
export function sharedVolumes(group: SharedGroup, hostId: string): SharedVolumes {
  const plain = volumesIn({ group: group.name, thinPool: undefined })

  const list = async () => {
    const found = await plain.list()
    return found.map(each => ({ ...each, allocatedBytes: each.sizeBytes }))
  }
  const find = async (path: string) => (await list()).find(each => each.path === path)

  /** Throws `illegal_state` for a volume of another host, whose VM may be running. */
  const refuseOthers = async (volumeId: string) => {
    // Without a record, it was found in the pool, and no other host knows it.
    if (((await group.ownerOf(volumeId)) ?? hostId) === hostId) return
    throw new ApiError('illegal_state', 'This volume belongs to another host, which may be writing to it.')
  }

  /** Takes over a volume from another host. Its record has already been reassigned. */
  const take = async (volumeId: string) =>
    await group.change(async ({ volumes }) => {
      const own = volumes.filter(({ name }) => volumeIdOf(name) === volumeId)
      const former = own.filter(({ tags }) => ownerIn(tags) !== hostId)
      if (former.length === 0) return
      await refuseOthers(volumeId)
      const names = former.map(({ name }) => name)
      // A stale device may still have the old size.
      const old = former.filter(({ isActive, isOpen }) => isActive && !isOpen).map(({ name }) => name)
      if (old.length > 0) await lvm.deactivateVolumes(group.name, old)
      const remove = [...new Set(former.flatMap(({ tags }) => ownerTagsIn(tags)))]
      await lvm.changeTags(group.name, { add: [ownerTag(hostId)], remove }, names)
    })

  /** The tag may name a file that a running VM has merged and that is gone. */
  const correctBase = async ({ name, tags }: lvm.LogicalVolume) => {
    if (partOf(name)?.format !== 'qcow2') return
    const base = await baseOf(lvm.devicePath(group.name, name))
    const wanted = base && nameOf(base.path)
    if (baseIn(tags) === wanted) return
    const change = { add: wanted === undefined ? [] : [baseTag(wanted)], remove: baseTagsIn(tags) }
    await lvm.changeTags(group.name, change, [name])
  }

  const connect = async (file: DiskFile) => {
    const volumeId = volumeIdOf(nameOf(file.path))
    const current = (await group.read({ maxAgeMs: 0 })).volumes
    const own = current.filter(({ name }) => volumeIdOf(name) === volumeId)
    if (volumeId !== undefined && own.some(({ tags }) => ownerIn(tags) !== hostId)) await take(volumeId)
    const isReady = ({ isActive, tags }: lvm.LogicalVolume) => isActive && ownerIn(tags) === hostId
    const inactive = own.filter(each => !isReady(each)).map(({ name }) => name)
    if (inactive.length > 0) await lvm.activateVolumes(group.name, inactive)
    // Files of other volumes below it are only read.
    for (let next: DiskFile | undefined = file; next !== undefined; ) {
      const name = nameOf(next.path)
      const isOthers = current.some(each => each.name === name && volumeIdOf(name) !== volumeId && !isReady(each))
      if (isOthers) await lvm.activateVolumes(group.name, [name])
      next = next.format === 'qcow2' ? await baseOf(next.path) : undefined
    }
  }

  const need = async (path: string) => {
    const found = await find(path)
    if (found === undefined) throw new ApiError('unavailable', `${path} is missing.`)
    return found
  }
  const virtualSizeIn: Volumes['virtualSizeIn'] = async found => {
    const seen = (await group.read()).volumes.find(({ name }) => name === nameOf(found.path))
    if (seen?.isActive !== true) await connect(found)
    return await plain.virtualSizeIn(found)
  }

  return {
    ...plain,
    isThick: true,
    list,
    find,
    connect,
    virtualSizeIn,
    virtualSizeOf: async ({ path }) => await virtualSizeIn(await need(path)),

    async space(how): Promise<Space> {
      const { sizeBytes, freeBytes } = await group.read(how)
      return { capacityBytes: sizeBytes, availableBytes: freeBytes, isThick: true }
    },

    async make({ path }, sizeBytes, base) {
      const name = nameOf(path)
      const volumeId = volumeIdOf(name)
      if (volumeId === undefined || path !== lvm.devicePath(group.name, name))
        throw new ApiError('invalid_request', `${path} is not a volume of this pool.`)
      await group.change(async ({ volumes, freeBytes }) => {
        if (volumes.some(each => each.name === name)) return
        await refuseOthers(volumeId)
        if (sizeBytes > freeBytes) throw noSpace(sizeBytes, freeBytes, ADVICE)
        const tags = [ownerTag(hostId), ...(base ? [baseTag(nameOf(base.path))] : [])]
        await lvm.createThickVolume(group.name, name, sizeBytes, tags).catch(error => {
          throw lvm.hasNoMetadataSpace(error) ? metadataFull(error) : error
        })
      })
    },

    async grow(file, sizeBytes) {
      if ((await need(file.path)).sizeBytes >= sizeBytes) return
      await connect(file)
      await group.change(async ({ freeBytes, volumes }) => {
        const name = nameOf(file.path)
        const more = sizeBytes - (volumes.find(each => each.name === name)?.sizeBytes ?? 0)
        if (more > freeBytes) throw noSpace(more, freeBytes, ADVICE)
        if (more > 0) await lvm.growVolume(group.name, name, sizeBytes)
      })
    },

    async remove({ path }) {
      const name = nameOf(path)
      const volumeId = volumeIdOf(name) ?? ''
      await group.change(async ({ volumes }) => {
        const found = volumes.find(each => each.name === name)
        if (found === undefined) return
        await refuseOthers(volumeId)
        // The tag tells other hosts the backing file of this volume.
        for (const each of volumes) if (each.isActive && baseIn(each.tags) === name) await correctBase(each)
        try {
          await lvm.removeVolume(group.name, name)
        } catch (error) {
          if (!lvm.isInUse(error)) throw error
          throw new ApiError('illegal_state', 'A running VM uses this volume. Shut the VM down first.', {
            cause: error,
          })
        }
      })
    },

    async layers() {
      const { volumes } = await group.read()
      const fileOf = (name: string | undefined) => {
        const part = name === undefined ? undefined : partOf(name)
        return part && plain.fileOf(part)
      }
      const found = volumes.map(async ({ name, isActive, tags, sizeBytes }): Promise<VolumeLayer[]> => {
        const [part, file] = [partOf(name), fileOf(name)]
        if (part === undefined || file === undefined) return []
        const isReadable = isActive && ownerIn(tags) === hostId && part.format === 'qcow2'
        const base = isReadable ? await baseOf(file.path) : fileOf(baseIn(tags))
        return [{ ...file, volumeId: part.volumeId, base, allocatedBytes: sizeBytes }]
      })
      return (await Promise.all(found)).flat()
    },

    async noteBase({ path }) {
      await group.change(async ({ volumes }) => {
        const found = volumes.find(({ name }) => name === nameOf(path))
        if (found !== undefined) await correctBase(found)
      })
    },

    async settle() {
      const { volumes } = await group.read()
      const ids = new Set(volumes.flatMap(({ name }) => volumeIdOf(name) ?? []))
      const owners = new Map<string, string | undefined>()
      for (const id of ids) owners.set(id, await group.ownerOf(id))
      const { activate, deactivate, take } = devicesToChange(volumes, hostId, id => owners.get(id))
      if (deactivate.length > 0) await lvm.deactivateVolumes(group.name, deactivate)
      if (activate.length > 0) await lvm.activateVolumes(group.name, activate)
      for (const name of take) {
        const part = partOf(name)
        if (part !== undefined) await connect(plain.fileOf(part))
      }
    },
  }
}
