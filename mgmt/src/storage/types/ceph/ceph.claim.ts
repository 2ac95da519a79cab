import { hostname } from 'node:os'
import { ApiError } from '../../../core/api/errors.ts'
import * as rados from '../../../system/ceph/rados.ts'
import * as rbd from '../../../system/ceph/rbd.ts'
import { type GroupOwner, hostTag, hostTagIn, ownersIn, partOf } from '../lvm-thin/lvm-thin.rules.ts'
import type { PoolRef } from '../pool.types.ts'

/** An object in each Ceph pool, whose tags name the hosts that use it for a LimiQuantix pool. */
const OWNER = 'limiquantix.owner'

export interface CephClaims {
  /** Throws `in_use` when the Ceph pool belongs to another installation. */
  refuseTaken(at: rbd.RbdPool): Promise<void>
  /** Assigns a Ceph pool to this installation. Throws `in_use`. */
  claim(at: rbd.RbdPool, pool: PoolRef): Promise<void>
  /** Throws `in_use` unless only hosts of this installation use the Ceph pool. */
  requireOwn(at: rbd.RbdPool, pool: PoolRef): Promise<void>
  /** Throws `illegal_state` unless this Ceph pool is the one that `pool` uses. */
  requireSame(at: rbd.RbdPool, pool: PoolRef): Promise<void>
  /** Allows others to use it. */
  release(at: rbd.RbdPool, pool: PoolRef): Promise<void>
}

/** `release` is a command of rados. */
const taken = (pool: string, who: string, release: string) =>
  new ApiError(
    'in_use',
    `The Ceph pool "${pool}" belongs to another LimiQuantix installation${who}. Create another pool in Ceph, and use that. ` +
      `If that installation no longer exists, run "rados --pool ${pool} ${release}" on a host of the Ceph cluster, then try again.`,
  )

export interface Installation {
  hostId: string
  hostIds(): readonly string[]
  isKnownVolume(id: string): Promise<boolean>
}

/**
 * Two installations that share a Ceph pool do not know of each other: one would treat the other's volumes as orphans,
 * or delete them with the pool. So the owner is recorded in the pool itself.
 */
export function cephClaims({ hostId, hostIds, isKnownVolume }: Installation): CephClaims {
  const othersIn = (tags: readonly string[], pool?: PoolRef): GroupOwner[] =>
    ownersIn(tags, hostId).filter(owner => owner.poolId !== pool?.id && !hostIds().includes(owner.hostId))
  const refuse = (at: rbd.RbdPool, [other]: readonly GroupOwner[], release = `clearomap ${OWNER}`) => {
    if (other !== undefined) throw taken(at.pool, other.hostName ? `, "${other.hostName}"` : '', release)
  }
  /** Releases that did not mark their pools may still use them. */
  const hasVolumesOfOthers = async (at: rbd.RbdPool) => {
    const ids = (await rbd.listImages(at)).flatMap(({ name }) => partOf(name)?.volumeId ?? [])
    const known = await Promise.all([...new Set(ids)].map(isKnownVolume))
    return known.includes(false)
  }

  const claim: CephClaims['claim'] = async (at, pool) => {
    const tags = await rados.readTags(at, OWNER)
    refuse(at, othersIn(tags ?? [], pool))
    if (tags !== undefined && hostTagIn(tags, hostId, pool.id) !== undefined) return
    // It stays in use: it also contains the volumes of this installation.
    if (tags === undefined && (await hasVolumesOfOthers(at))) return
    const own = hostTag(hostId, pool.id, hostname())
    await rados.addTag(at, OWNER, own)
    // Another installation may have claimed it concurrently: then neither gets it.
    const others = othersIn((await rados.readTags(at, OWNER)) ?? [], pool)
    if (others.length > 0) await rados.removeTag(at, OWNER, own)
    refuse(at, others)
  }

  return {
    claim,
    async refuseTaken(at) {
      const tags = await rados.readTags(at, OWNER)
      refuse(at, othersIn(tags ?? []))
      if (tags === undefined && (await hasVolumesOfOthers(at))) throw taken(at.pool, '', `create ${OWNER}`)
    },

    async requireOwn(at, pool) {
      await claim(at, pool)
      const tags = await rados.readTags(at, OWNER)
      if (tags === undefined) throw taken(at.pool, '', `create ${OWNER}`)
      // Including a host that has left the cluster: it continues to use the same pool.
      const [other] = othersIn(tags)
      const tag = other && hostTagIn(tags, other.hostId, other.poolId)
      refuse(at, other ? [other] : [], `rmomapkey ${OWNER} ${tag}`)
    },

    async requireSame(at, { id, name }) {
      if ((await rados.readTags(at, OWNER))?.some(tag => tag.includes(`/${id}/`))) return
      throw new ApiError(
        'illegal_state',
        `The Ceph pool "${at.pool}" at that address is not the one that "${name}" uses.`,
      )
    },

    async release(at, pool) {
      const tags = (await rados.readTags(at, OWNER)) ?? []
      const own = hostIds().flatMap(id => hostTagIn(tags, id, pool.id) ?? [])
      for (const tag of own) await rados.removeTag(at, OWNER, tag)
    },
  }
}
