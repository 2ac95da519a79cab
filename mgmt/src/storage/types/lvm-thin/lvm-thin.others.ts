import { ApiError, notFound } from '../../../core/api/errors.ts'
import { type BlockNode, readBlockTree } from '../../../system/disks/lsblk.tree.ts'
import * as lvm from '../../../system/disks/lvm.ts'
import type { OtherVolume } from '../../storage.schema.ts'
import { isForeign, nameOf, type Place } from './lvm-thin.rules.ts'

/** Lists unmanaged logical volumes, and imports them into the pool without copying. */
export interface OtherVolumes {
  list(): Promise<OtherVolume[]>
  /** Renames one, so that it is the raw disk of the volume with this id. Throws when it is in use. */
  take(name: string, volumeId: string): Promise<void>
  /** Restores its previous name. */
  giveBack(name: string, volumeId: string): Promise<void>
}

type Seen = Pick<lvm.LogicalVolume, 'name' | 'sizeBytes' | 'pool' | 'isThinPool'> & { isOpen?: boolean }

/** Pure; `mountsOf` returns where the file systems on a volume are mounted. */
export const describeOthers = (
  volumes: readonly Seen[],
  thinPool: string,
  mountsOf: (name: string) => readonly string[],
): OtherVolume[] =>
  volumes
    .filter(({ name, isThinPool }) => !isThinPool && isForeign(name))
    .map(({ name, sizeBytes, pool = thinPool, isOpen }) => {
      const [mount] = mountsOf(name)
      const problem =
        (mount && `It is mounted at ${mount}. Unmount it first.`) ??
        (isOpen ? 'A running VM or another program on this host is using it. Stop that first.' : null) ??
        (pool === thinPool
          ? null
          : `It is in the thin pool "${pool}". Create a storage pool from that thin pool first.`)
      return { name, sizeBytes, problem }
    })

/** The device mapper separates both names by a dash, and doubles those inside them. */
export const mappedPath = (group: string, name: string): string =>
  `/dev/mapper/${[group, name].map(each => each.replaceAll('-', '--')).join('-')}`

/** Of a device, and of those that were built on it. */
export function mountsIn(nodes: readonly BlockNode[], path: string, isInside = false): string[] {
  return nodes.flatMap(node => {
    const isBelow = isInside || node.path === path
    return [...(isBelow ? node.mountPoints : []), ...mountsIn(node.children, path, isBelow)]
  })
}

export function othersIn({ group, thinPool }: Pick<Place, 'group' | 'thinPool'>): OtherVolumes {
  const list = async () => {
    const found = (await lvm.readGroups({ maxAgeMs: 0 })).find(each => each.name === group)
    const tree = await readBlockTree()
    return describeOthers(found?.volumes ?? [], thinPool, name => mountsIn(tree, mappedPath(group, name)))
  }
  const ownName = (volumeId: string) => nameOf({ volumeId, number: 1, format: 'raw' })
  return {
    list,
    async take(name, volumeId) {
      const volume = (await list()).find(each => each.name === name)
      if (volume === undefined) throw notFound('logical volume', name)
      if (volume.problem !== null) throw new ApiError('in_use', `"${name}" cannot be imported. ${volume.problem}`)
      await lvm.renameVolume(group, name, ownName(volumeId))
      await lvm.makeUsable(group, ownName(volumeId))
    },
    giveBack: (name, volumeId) => lvm.renameVolume(group, ownName(volumeId), name),
  }
}
