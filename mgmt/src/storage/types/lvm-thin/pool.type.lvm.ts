import { inspectDisks } from '../../../../../installer/execute/serving.ts'
import { ApiError } from '../../../core/api/errors.ts'
import * as lvm from '../../../system/disks/lvm.ts'
import { diskWithId, type PoolOnDisks, requireBlank } from '../../disks/disk.rules.ts'
import type { OnDevices } from '../../encryption/pool.type.encrypted.ts'
import type { Space } from '../../storage.driver.ts'
import { lvmSpaceCache, refuseUnreachable } from '../lvm-space-cache.ts'
import type { PoolRef, PoolType, PoolTypeOptions } from '../pool.types.ts'
import { isSharedDisk, refuseRunningOwner } from '../shared-disk/shared-disk.rules.ts'
import { type GroupClaims, groupClaims } from './lvm-thin.claim.ts'
import { groupGrowth, groupNamed, growIntoGroup } from './lvm-thin.growth.ts'
import { othersIn } from './lvm-thin.others.ts'
import { createLvmPool } from './lvm-thin.pool.ts'
import { isForeign, layoutOf, type Place, placeOf, tagsOfOtherHosts } from './lvm-thin.rules.ts'
import { releaseLeftMetadata } from './lvm-thin.tracking.ts'
import { ensureZeroing, volumesIn } from './lvm-thin.volumes.ts'
import type { LvmThinSource } from './source.schema.ts'

/** Pools are checked every few seconds, and LVM reads all of its disks for a reply. */
const SPACE_MS = 15_000
const replies = lvmSpaceCache()
/** The disks of each group, to check them when LVM hangs on an unresponsive one. */
const disksOf = new Map<string, readonly string[]>()

const recentGroup = async (name: string) =>
  (await lvm.readGroups({ maxAgeMs: SPACE_MS })).find(group => group.name === name)

async function spaceOf(pool: PoolRef, place: Place, claims: GroupClaims): Promise<Space> {
  return await replies(pool.id, async () => {
    await refuseUnreachable(disksOf.get(place.group) ?? [])
    const space = await volumesIn(place).space({ maxAgeMs: SPACE_MS })
    const group = await recentGroup(place.group)
    if (group === undefined) return space
    const paths = group.disks.map(({ path }) => path)
    disksOf.set(place.group, paths)
    await claims.keep(group, pool)
    return space
  })
}

/** On the group, for administrators who inspect the disks. */
const tagOf = (poolId: string) => `limiquantix.pool=${poolId}`

/** The current paths of blank disks. */
const blankDisks = async (ids: readonly string[], others: readonly PoolOnDisks[] = []) => {
  const { disks } = await inspectDisks()
  return ids.map(id => requireBlank(disks, id, others).path)
}

/** The current paths of those disks that have a label of LVM, and are in no group. */
const labelledDisks = async (ids: readonly string[]) => {
  if (ids.length === 0) return []
  const { disks } = await inspectDisks()
  const used = (await lvm.readAllGroups()).flatMap(group => group.disks.map(({ path }) => path))
  return ids.flatMap(id => {
    const disk = diskWithId(disks, id)
    return disk?.content === 'LVM2_member' && !used.includes(disk.path) ? disk.path : []
  })
}

/** Also finds one that this host does not use yet. */
async function findGroup(name: string): Promise<lvm.VolumeGroup> {
  const group = (await lvm.readAllGroups()).find(each => each.name === name)
  if (group === undefined)
    throw new ApiError('not_found', `There is no volume group "${name}" on the disks of this host.`)
  if (group.missingDisks > 0)
    throw new ApiError('unavailable', `A disk of the volume group "${name}" is missing. Reconnect it.`)
  return group
}

async function checkGroup(name: string, thinPool: string | undefined, claims: GroupClaims): Promise<void> {
  const group = await findGroup(name)
  if (isSharedDisk(group))
    throw new ApiError(
      'in_use',
      `The volume group "${name}" belongs to a shared disk. Choose the pool type Shared disk.`,
    )
  await claims.refuseClaimed(group)
  const isThere = group.volumes.some(volume => volume.name === thinPool && volume.isThinPool)
  if (thinPool === undefined) layoutOf(group.freeBytes, group.extentBytes)
  else if (!isThere)
    throw new ApiError('not_found', `There is no thin pool "${thinPool}" in the volume group "${name}".`)
}

async function makeThinPool({ group: name, thinPool }: Place): Promise<void> {
  const group = await groupNamed(name)
  if (group === undefined)
    throw new ApiError('unavailable', `The volume group "${name}" is missing. Check that its disks are connected.`)
  if (group.volumes.some(volume => volume.name === thinPool)) return
  await lvm.createThinPool(name, thinPool, layoutOf(group.freeBytes, group.extentBytes))
}

/**
 * Uses the group of an encrypted or mirrored pool of an earlier installation. It cannot be released beforehand like
 * others, because it is not visible yet. The passphrase is the confirmation, and mirrors have only local disks.
 */
async function takeOver(name: string, hostId: string): Promise<void> {
  const former = tagsOfOtherHosts((await findGroup(name)).tags, hostId)
  if (former.length > 0) await lvm.removeTag(name, ...former)
  if ((await groupNamed(name)) === undefined) await lvm.adoptGroup(name)
}

/** Thin pools of LVM on the host `hostId`. */
export function lvmThinType(
  hostId: string,
  hostsAround: PoolTypeOptions['hostsAround'] = async () => [],
): PoolType<LvmThinSource> & OnDevices<LvmThinSource> {
  const growWithDisks = groupGrowth()
  const claims = groupClaims(hostId, async () => (await inspectDisks()).disks)
  return {
    shared: false,

    async check({ disks = [], group, thinPool }, { others }) {
      if (new Set(disks).size < disks.length) throw new ApiError('invalid_request', 'Specify each disk only once.')
      if (disks.length > 0) await blankDisks(disks, others)
      if (group !== undefined) await checkGroup(group, thinPool, claims)
    },

    async create(pool, source, task) {
      const place = placeOf(pool, source)
      if (source.formerPool !== undefined && source.encrypted)
        refuseRunningOwner((await findGroup(place.group)).tags, await hostsAround())
      if (source.formerPool !== undefined) return await takeOver(place.group, hostId)
      const isKnown = (await groupNamed(place.group)) !== undefined
      if (!isKnown && source.disks !== undefined) {
        task.log('Creating the volume group')
        await lvm.createGroup(place.group, task.devices ?? (await blankDisks(source.disks)), tagOf(pool.id))
      }
      await claims.claim((await groupNamed(place.group)) ?? (await findGroup(place.group)), pool)
      if (!isKnown && source.disks === undefined) await lvm.adoptGroup(place.group)
      task.signal.throwIfAborted()
      if (!place.ownsThinPool) return
      task.log('Creating the thin pool')
      await makeThinPool(place)
    },

    async addDisks(pool, source, ids, task) {
      if (source.disks === undefined)
        throw new ApiError(
          'illegal_state',
          'This pool is in a volume group that LimiQuantix did not create. Extend the group with LVM.',
        )
      const { group: name, thinPool } = placeOf(pool, source)
      const current = (await groupNamed(name))?.disks.map(disk => disk.path) ?? []
      const { disks } = await inspectDisks()
      // Disks that are already in the group were added by an interrupted attempt.
      const added =
        task.devices?.filter(path => !current.includes(path)) ??
        (await blankDisks(ids.filter(id => !current.includes(diskWithId(disks, id)?.path ?? ''))))
      task.log('Adding the disks to the volume group')
      for (const path of added) await lvm.extendGroup(name, path)
      await growIntoGroup(name, thinPool)
      return { ...source, disks: [...new Set([...source.disks, ...ids])] }
    },

    async disks({ group }) {
      const found = group && (await recentGroup(group))
      return found ? found.disks.map(({ path }) => path.slice(path.lastIndexOf('/') + 1)) : []
    },

    async attach(pool, source) {
      const { group, thinPool } = placeOf(pool, source)
      await refuseUnreachable(disksOf.get(group) ?? [])
      const found = await groupNamed(group)
      if (found === undefined || found.missingDisks > 0)
        throw new ApiError('unavailable', 'A disk of this pool is missing. Reconnect it.')
      await claims.claim(found, pool)
      await lvm.activateGroup(group)
      // Existing volumes stay available when this fails. New ones are refused with the reason.
      await ensureZeroing(found, thinPool).catch(() => {})
      void releaseLeftMetadata(found, thinPool)
    },

    async detach(pool, source) {
      const { group, ownsGroup } = placeOf(pool, source)
      const found = await groupNamed(group)
      if (found === undefined) return
      // Another group may contain volumes that are in use.
      if (ownsGroup) await lvm.deactivateGroup(group)
      await claims.release(found, pool)
    },

    async destroy(pool, source, task) {
      const { group: name, thinPool, ownsGroup, ownsThinPool } = placeOf(pool, source)
      const group = await groupNamed(name)
      // The service may have stopped between removing the group and erasing its disks.
      if (group === undefined) return await lvm.removeLabels(await labelledDisks(source.disks ?? []))
      // This host has released it before: if that was interrupted, another one may use it by now.
      if (await claims.isOthers(group)) return
      const foreign = group.volumes.filter(each => each.name !== thinPool && isForeign(each.name))
      if (ownsGroup && foreign.length === 0)
        return await lvm.removeGroup(
          name,
          group.disks.map(disk => disk.path),
        )
      if (ownsGroup)
        task.log(
          `The volume group "${name}" was kept: it contains other volumes (${foreign.map(each => each.name).join(', ')}).`,
        )
      const isThere = group.volumes.some(volume => volume.name === thinPool)
      // Its thin volumes would be removed with it.
      if (foreign.some(({ pool: inside }) => inside === thinPool))
        return task.log(`The thin pool "${thinPool}" was kept: it contains other volumes.`)
      if (ownsThinPool && isThere) await lvm.removeVolume(name, thinPool)
    },

    hasRemains: async (pool, source) => (await groupNamed(placeOf(pool, source).group)) !== undefined,
    async release(devices) {
      // LVM rejects disks that it has already removed.
      for (const device of devices) await lvm.forgetDisk(device).catch(() => {})
    },

    others: (pool, source) => othersIn(placeOf(pool, source)),
    space: (pool, source) => spaceOf(pool, placeOf(pool, source), claims),

    async grow(pool, source) {
      const { group: name, thinPool, ownsGroup } = placeOf(pool, source)
      // Foreign groups are managed with LVM.
      const group = ownsGroup ? await recentGroup(name) : undefined
      if (group !== undefined) await growWithDisks(group, thinPool)
    },

    open: (pool, source) => createLvmPool(placeOf(pool, source)),
  }
}
