import { ApiError } from '../../../core/api/errors.ts'
import * as lvm from '../../../system/disks/lvm.ts'
import { endOf } from '../../../system/disks/qemu-img.layers.ts'
import { baseOf } from '../../driver/volume.files.ts'
import type { Space } from '../../storage.driver.ts'
import { noSpace } from '../../storage.rules.ts'
import type { VolumeLayer } from '../../volumes/layer.port.ts'
import { logicalVolumeSize, partOf } from '../lvm-thin/lvm-thin.rules.ts'
import { metadataFull, type Volumes, volumesIn } from '../lvm-thin/lvm-thin.volumes.ts'
import { nameOf, sharedDevices, volumeIdOf } from './shared-disk.devices.ts'
import type { SharedGroup } from './shared-disk.group.ts'
import { baseIn, baseTag, baseTagsIn, ownerIn, ownerTag, shrunkSize } from './shared-disk.rules.ts'

const ADVICE = 'Free up space, or expand the disk on the storage system.'

export interface SharedVolumes extends Volumes {
  /** Activates the devices that this host needs, and deactivates the others. */
  reconcile(): Promise<void>
}

/**
 * Logical volumes in a group that several hosts use. Each names the host that may write to it, and only that host has a
 * device for it, except during a live migration.
 */
export function sharedVolumes(group: SharedGroup, hostId: string): SharedVolumes {
  const plain = volumesIn({ group: group.name, thinPool: undefined })
  const { connect, admit, refuseOthers, inTurn, reconcile } = sharedDevices(group, hostId)

  const list = async () => {
    const found = await plain.list()
    return found.map(each => ({ ...each, allocatedBytes: each.sizeBytes }))
  }
  const find = async (path: string) => (await list()).find(each => each.path === path)

  /** The tag may name a file that a running VM has merged and that is gone. */
  const correctBase = async ({ name, tags }: lvm.LogicalVolume) => {
    if (partOf(name)?.format !== 'qcow2') return
    const base = await baseOf(lvm.devicePath(group.name, name))
    const wanted = base && nameOf(base.path)
    if (baseIn(tags) === wanted) return
    const change = { add: wanted === undefined ? [] : [baseTag(wanted)], remove: baseTagsIn(tags) }
    await lvm.changeTags(group.name, change, [name])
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
    admit,
    reconcile,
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
        await inTurn(() => lvm.createThickVolume(group.name, name, sizeBytes, tags)).catch(error => {
          throw lvm.hasNoMetadataSpace(error) ? metadataFull(error) : error
        })
      })
    },

    async grow(file, sizeBytes) {
      // Even if it is large enough: the caller is going to write to it.
      await connect(file)
      if ((await need(file.path)).sizeBytes >= sizeBytes) return
      await group.change(async ({ freeBytes, volumes }) => {
        const name = nameOf(file.path)
        await refuseOthers(volumeIdOf(name) ?? '')
        const more = sizeBytes - (volumes.find(each => each.name === name)?.sizeBytes ?? 0)
        if (more > freeBytes) throw noSpace(more, freeBytes, ADVICE)
        if (more > 0) await lvm.growVolume(group.name, name, sizeBytes)
      })
    },

    async shrink(file) {
      const found = await need(file.path)
      if (found.format !== 'qcow2' || found.sizeBytes < logicalVolumeSize('qcow2', await virtualSizeIn(found))) return
      await connect(file)
      const { extentBytes } = await group.read()
      const sizeBytes = shrunkSize(await endOf(file.path), extentBytes)
      if (sizeBytes >= found.sizeBytes) return
      await group.change(async () => {
        await refuseOthers(found.volumeId)
        await lvm.reduceVolume(group.name, nameOf(file.path), sizeBytes)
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
  }
}
