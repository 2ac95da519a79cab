import { hostname } from 'node:os'
import { inspectDisks } from '../../../../../installer/execute/serving.ts'
import { ApiError } from '../../../core/api/errors.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import type { Workers } from '../../../core/workers/workers.ts'
import { memberRecord } from '../../../model/members/member.kind.ts'
import { mappedVolumes, unmapVolume } from '../../../system/disks/dmsetup.ts'
import { lengthOf } from '../../../system/disks/extents.ts'
import * as lvm from '../../../system/disks/lvm.ts'
import { requireBlank } from '../../disks/disk.rules.ts'
import type { OnDevices } from '../../encryption/pool.type.encrypted.ts'
import { poolKind, volumeKind } from '../../storage.kind.ts'
import { lvmSpaceCache, refuseUnreachable } from '../lvm-space-cache.ts'
import { createDevicePool } from '../lvm-thin/lvm-thin.pool.ts'
import { placeOf } from '../lvm-thin/lvm-thin.rules.ts'
import type { PoolRef, PoolType, PoolTypeOptions } from '../pool.types.ts'
import { sharedDiskClaims } from './shared-disk.claims.ts'
import { releaseLeftovers, reservationFence } from './shared-disk.fence.ts'
import { followDiskSizes, type SharedGroup, sharedGroup } from './shared-disk.group.ts'
import {
  firstTags,
  groupOf,
  refuseLocal,
  refuseRunningOwner,
  requireFormer,
  whyCannotLeave,
} from './shared-disk.rules.ts'
import { type SharedVolumes, sharedVolumes } from './shared-disk.volumes.ts'
import type { SharedDiskSource } from './source.schema.ts'

/** Pools are checked every few seconds, and LVM reads all of its disks for a reply. */
const SPACE_MS = 15_000
const RETRY_MS = 4_000
/** LVM never uses the last part of a disk: less than this does not count as new space. */
const LEAST_BYTES = 64 * 1024 ** 2

/** Also finds one that this host does not use yet. */
const findGroup = async (wanted: string) => (await lvm.readAllGroups()).find(({ name }) => name === wanted)

interface Opened {
  group: SharedGroup
  volumes: SharedVolumes
  /** The disks of the group, which are checked when LVM hangs. */
  disks: readonly string[]
  /** The last check of the pool has succeeded, and it was not disconnected since. */
  isOnline: boolean
}

/** A volume group on a disk that all hosts see, with logical volumes that one host at a time uses. */
export function sharedDiskType(
  options: Pick<PoolTypeOptions, 'hostId' | 'store' | 'peers' | 'generation' | 'self' | 'register' | 'hostsAround'> & {
    workers: Workers
  },
): PoolType<SharedDiskSource> & OnDevices<SharedDiskSource> {
  const { hostId, store, peers, generation = () => undefined } = options
  const replies = lvmSpaceCache()
  const opened = new Map<string, Opened>()
  const open = ({ id }: Pick<PoolRef, 'id'>, source: SharedDiskSource): Opened => {
    const existing = opened.get(id)
    if (existing !== undefined) return existing
    const name = groupOf(id, source)
    const register = async () => await options.register?.(id)
    const group = sharedGroup(name, id, { hostId, store, hostName: peers.hostName, generation, register })
    const made: Opened = { group, volumes: sharedVolumes(group, hostId), disks: [], isOnline: false }
    opened.set(id, made)
    return made
  }

  /** Picks up the changes of other hosts, and applies those of this host. The pool stays online when that fails. */
  const reconciliation = options.workers.addKeyed('shared-disks', {
    title: 'Updating the volumes on shared disks',
    retryMs: RETRY_MS,
    mayHang: true,
    async run(id) {
      const at = opened.get(id)
      if (!at?.isOnline) return
      await at.group.reconcile()
      await at.volumes.reconcile()
      await followDiskSizes(await at.group.read())
    },
  })

  /** A group that no pool uses, on this host or on others. */
  const findFormer = async (name: string, except?: string) => {
    const [members, pools] = [await openRecords(store, memberRecord).ids(), await readKind(store, poolKind).ids()]
    if (pools.some(id => id !== except && placeOf({ id }, { type: 'lvm-thin' }).group === name))
      throw new ApiError('in_use', `A pool uses the volume group "${name}".`)
    return requireFormer(name, await findGroup(name), [hostId, ...members])
  }
  /**
   * Adopts the group of an earlier installation for this pool, with its volumes. An encrypted one cannot be released
   * beforehand, because it is not visible while it is locked: the passphrase is the confirmation.
   */
  const adopt = async (name: string, pool: PoolRef, isEncrypted = false) => {
    const { disks, tags } = (isEncrypted ? await findGroup(name) : undefined) ?? (await findFormer(name, pool.id))
    refuseRunningOwner(tags, (await options.hostsAround?.()) ?? [])
    for (const { path } of disks) await lvm.useDisk(path)
    await releaseLeftovers(disks, hostId)
    const remove = tags.filter(tag => tag.startsWith('limiquantix.'))
    const add = firstTags(pool.id, hostId, hostname())
    await lvm.changeTags(name, { add, remove: remove.filter(tag => !add.includes(tag)) })
  }

  return {
    shared: true,

    async check({ disk, group: name }, { others }) {
      if (disk !== undefined) refuseLocal(requireBlank((await inspectDisks()).disks, disk, others))
      if (name !== undefined) await findFormer(name)
    },
    requireOwn: async (pool, source) => await open(pool, source).group.requireOwn(),

    async create(pool, source, task) {
      const { disk } = source
      const { group } = open(pool, source)
      await group.create(async () => {
        if (disk === undefined || source.formerPool) return await adopt(group.name, pool, source.encrypted)
        if ((await lvm.readGroups({ maxAgeMs: 0 })).some(({ name }) => name === group.name)) return
        task.log('Creating the volume group')
        const path = task.devices?.[0] ?? requireBlank((await inspectDisks()).disks, disk).path
        await lvm.createSharedGroup(group.name, path, firstTags(pool.id, hostId, hostname()))
      })
    },

    async attach(pool, source) {
      const at = open(pool, source)
      await refuseUnreachable(at.disks)
      const isKnown = (await lvm.readGroups({ maxAgeMs: 0 })).some(({ name }) => name === at.group.name)
      const found = isKnown ? undefined : await findGroup(at.group.name)
      for (const { path } of found?.disks ?? []) await lvm.useDisk(path)
      const group = await at.group.read({ maxAgeMs: 0 })
      await at.group.requireNamed(group)
      at.disks = group.disks.map(({ path }) => path)
      await at.volumes.reconcile()
    },

    async detach(pool, source) {
      const at = open(pool, source)
      const { group, disks } = at
      at.isOnline = false
      const found = (await lvm.readGroups({ maxAgeMs: 0 })).find(({ name }) => name === group.name)
      const active = found?.volumes.filter(({ isActive }) => isActive).map(({ name }) => name) ?? []
      if (active.length > 0) await lvm.deactivateVolumes(group.name, active)
      // Other hosts have deleted these.
      for (const name of await mappedVolumes(group.name)) await unmapVolume(group.name, name)
      for (const path of found?.disks.map(disk => disk.path) ?? disks) await lvm.forgetDisk(path).catch(() => {})
    },

    async destroy(pool, source, task) {
      const { group } = open(pool, source)
      const found = await findGroup(group.name)
      if (found === undefined) return
      for (const { path } of found.disks) await lvm.useDisk(path)
      await group.change(async ({ name, volumes, disks }) => {
        await releaseLeftovers(disks, hostId)
        if (volumes.length > 0) return task.log(`The volume group "${name}" was kept: it contains volumes.`)
        // An attempt to reuse a group must leave it as it was.
        if (source.group !== undefined && pool.phase === 'creating') return
        await lvm.removeGroup(
          name,
          disks.map(({ path }) => path),
        )
      })
    },

    hasRemains: async (pool, source) => (await findGroup(groupOf(pool.id, source))) !== undefined,
    exclusively: (pool, source, work) => open(pool, source).group.change(work),
    async release(devices) {
      for (const device of devices) await lvm.forgetDisk(device).catch(() => {})
    },

    async whyNeeded(pool) {
      const all = await readKind(store, volumeKind).list()
      const volumes = all
        .filter(each => each.hostId === hostId && each.config.poolId === pool.id)
        .map(({ name }) => name)
      return volumes.length === 0 ? undefined : whyCannotLeave(pool.name, volumes)
    },

    async space(pool, source) {
      const at = open(pool, source)
      return await replies(pool.id, async () => {
        try {
          await refuseUnreachable(at.disks)
          await at.group.requireNamed(await at.group.read({ maxAgeMs: SPACE_MS }))
        } catch (error) {
          at.isOnline = false
          throw error
        }
        at.isOnline = true
        reconciliation.wake(pool.id)
        return await at.volumes.space({ maxAgeMs: SPACE_MS })
      })
    },

    async grow(pool, source) {
      const { group } = open(pool, source)
      for (const { path, sizeBytes } of (await group.read({ maxAgeMs: SPACE_MS })).disks) {
        if ((await lengthOf(path)) - sizeBytes > LEAST_BYTES) await group.change(() => lvm.resizeDisk(path))
      }
    },

    async disks({ group }) {
      const found = group && (await lvm.readGroups({ maxAgeMs: SPACE_MS })).find(({ name }) => name === group)
      return found ? found.disks.map(({ path }) => path.slice(path.lastIndexOf('/') + 1)) : []
    },

    fence(pool, source) {
      const at = open(pool, source)
      const requireNamed = async () => await at.group.requireNamed(await at.group.read({ maxAgeMs: SPACE_MS }))
      return reservationFence(hostId, () => at.disks, requireNamed)
    },

    open(pool, source) {
      const { group, volumes } = open(pool, source)
      const claims = options.self && sharedDiskClaims(group, options.self, () => peers.hostIds())
      return { ...createDevicePool(volumes), claims }
    },
  }
}
