import { ApiError } from '../../../core/api/errors.ts'
import { diskWithId, requireBlank } from '../../disks/disk.rules.ts'
import { hasFiles, type PoolDriver, type VolumeDriver } from '../../storage.driver.ts'
import type { SimulatedDisks } from '../disk/pool.type.sim.ts'
import { createSimType, type SimTypeOptions } from '../pool.type.sim.ts'
import type { PoolType } from '../pool.types.ts'
import { describeOthers } from './lvm-thin.others.ts'
import { nameOf, placeOf } from './lvm-thin.rules.ts'
import type { LvmThinSource } from './source.schema.ts'
import type { SimVolumeGroups } from './volume-group.driver.sim.ts'

/** The same without files: a thin pool stores volumes only. */
export const withoutFiles = ({ appendUpload: _, ...driver }: PoolDriver): VolumeDriver => driver

/** Thin pools on simulated disks, and in simulated volume groups, which are on no visible disk. */
export function createSimLvmThinType(
  disks: SimulatedDisks,
  groups: SimVolumeGroups,
  options: Pick<SimTypeOptions<LvmThinSource>, 'root' | 'stepMs' | 'nameOf'>,
): PoolType<LvmThinSource> {
  const groupOf = ({ group }: LvmThinSource) => groups.now().find(({ name }) => name === group)
  const sizeOf = (id: string) => diskWithId(disks.now(), id)?.sizeBytes ?? 0
  const type = createSimType<LvmThinSource>({
    ...options,
    shared: false,
    capacityBytes: source =>
      source.disks?.reduce((sum, id) => sum + sizeOf(id) / (source.mirrored ? 2 : 1), 0) ??
      groupOf(source)?.sizeBytes ??
      0,
    async check(source) {
      for (const id of source.disks ?? []) requireBlank(disks.now(), id)
      if (source.group === undefined) return
      const group = groupOf(source)
      if (group === undefined)
        throw new ApiError('not_found', `There is no volume group "${source.group}" on the disks of this host.`)
      if (group.isClaimed) throw new ApiError('in_use', `"${group.name}" belongs to another host.`)
    },
    async reach({ disks: ids = [] }) {
      if (ids.some(id => diskWithId(disks.now(), id) === undefined))
        throw new ApiError('unavailable', 'A disk of this pool is missing. Reconnect it.')
    },
    occupy(source, isTaken) {
      if (!source.encrypted && !source.mirrored)
        for (const id of source.disks ?? []) disks.fill(id, isTaken ? 'LVM2_member' : null)
    },
  })
  return {
    ...type,
    open(pool, source) {
      const driver = type.open(pool, source)
      return hasFiles(driver) ? withoutFiles(driver) : driver
    },
    others(pool, source) {
      const { group = '', thinPool } = placeOf(pool, source)
      const list = async () => describeOthers(groupOf(source)?.volumes ?? [], thinPool, () => [])
      const ownName = (volumeId: string) => nameOf({ volumeId, number: 1, format: 'raw' })
      return {
        list,
        async take(name, volumeId) {
          const { sizeBytes = 0 } = (await list()).find(each => each.name === name) ?? {}
          await type.open(pool, source).createVolume(volumeId, sizeBytes, new AbortController().signal)
          groups.rename(group, name, ownName(volumeId))
        },
        async giveBack(name, volumeId) {
          groups.rename(group, ownName(volumeId), name)
          await type.open(pool, source).deleteVolume({ id: volumeId })
        },
      }
    },
    async addDisks(_pool, source, ids) {
      const blank = source.encrypted || source.mirrored ? [] : ids
      for (const id of blank) requireBlank(disks.now(), id)
      for (const id of blank) disks.fill(id, 'LVM2_member')
      return { ...source, disks: [...(source.disks ?? []), ...ids] }
    },
  }
}
