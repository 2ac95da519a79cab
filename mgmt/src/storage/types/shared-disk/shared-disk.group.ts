import { ApiError } from '../../../core/api/errors.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import type { Store } from '../../../core/store/store.ts'
import { leaseRecord } from '../../../model/members/failover.kind.ts'
import { memberRecord } from '../../../model/members/member.kind.ts'
import { lengthOf } from '../../../system/disks/extents.ts'
import * as lvm from '../../../system/disks/lvm.ts'
import { rescanDisk } from '../../../system/disks/scsi.ts'
import { volumeKind } from '../../storage.kind.ts'
import { groupLock } from './shared-disk.lock.ts'
import { isEmptyChange, isNamed, type KnownHosts, reviewGroup } from './shared-disk.rules.ts'

/** What this host knows of its cluster. */
export interface Membership {
  hostId: string
  store: Store
  hostName(hostId: string): string
  /** Undefined on a host that is in no cluster. */
  generation(): number | undefined
  /** Gives this host write access to a reserved disk. */
  register?(): Promise<void>
}

type Age = { maxAgeMs: number }

/** The volume group of a pool on a disk that several hosts use. */
export interface SharedGroup {
  readonly name: string
  /** Throws `unavailable` with the reason. */
  read(how?: Age): Promise<lvm.VolumeGroup>
  /** Runs `work` under the cluster-wide lock of the group, so it may write to it. */
  change<T>(work: (group: lvm.VolumeGroup) => Promise<T>): Promise<T>
  /** Whether `change` would wait for another host. Needs quorum; afterwards, `ownerOf` is up to date. */
  isLockedElsewhere(): Promise<boolean>
  /** To be called before a volume is written to. */
  register(): Promise<void>
  /** Like `change`, before the group exists. */
  create(work: () => Promise<void>): Promise<void>
  /** Throws `unavailable` on a host that is not listed in the group's tags: its volumes may belong to others by now. */
  requireNamed(group: lvm.VolumeGroup): Promise<void>
  /** Throws `in_use` while hosts outside of the cluster use the group. */
  requireOwn(): Promise<void>
  /** Updates the host tags of the group to match the cluster, and releases a stale lock. */
  reconcile(): Promise<void>
  /** The host that a volume belongs to, by its record. */
  ownerOf(volumeId: string): Promise<string | undefined>
}

/** Another host may have enlarged the group, and allocated space beyond the end of the disk as this one knows it. */
export async function followDiskSizes({ disks }: lvm.VolumeGroup): Promise<void> {
  for (const { path, sizeBytes } of disks) {
    // It fails while a path is down. Only volumes in the new space depend on it, and LVM refuses to activate those.
    if ((await lengthOf(path)) < sizeBytes) await rescanDisk(path).catch(() => {})
  }
}

export function sharedGroup(name: string, poolId: string, membership: Membership): SharedGroup {
  const { hostId, store, hostName, generation, register = async () => {} } = membership
  const known = async (): Promise<KnownHosts> => {
    const ids = await openRecords(store, memberRecord).ids()
    return { hostId, members: new Map(ids.map(id => [id, hostName(id)])), generation: generation() ?? 0 }
  }
  let disks: readonly string[] = []
  const lock = groupLock({
    store,
    hostId,
    poolId,
    nameOf: hostName,
    isMember: async id => (await known()).members.has(id),
    async isFenced(id) {
      const lease = (await openRecords(store, leaseRecord).get(id))?.value
      return lease?.fenced === true && lease.guard !== undefined
    },
    isAtWork: () => lvm.isAtWork([name, ...disks]),
  })
  const read = async (how?: Age) => {
    const found = (await lvm.readGroups(how)).find(each => each.name === name)
    if (found !== undefined) disks = found.disks.map(({ path }) => path)
    if (found !== undefined && found.missingDisks === 0) return found
    throw new ApiError('unavailable', 'This host cannot see the disk. Connect the host to the storage system.')
  }
  const review = async (group: lvm.VolumeGroup) => reviewGroup(group.tags, poolId, await known())

  const hold = <T>(work: () => Promise<T>) => lock.hold(deadline => lvm.changingUntil(deadline, work))
  const change: SharedGroup['change'] = work =>
    hold(async () => {
      await register()
      // Re-read: other hosts may have changed the metadata.
      const group = await read({ maxAgeMs: 0 })
      const found = await review(group)
      if (typeof found === 'string') throw new ApiError('unavailable', found)
      await followDiskSizes(group)
      if (!isEmptyChange(found)) await lvm.changeTags(name, found)
      return await work(group)
    })

  return {
    name,
    read,
    change,
    create: hold,
    register,
    isLockedElsewhere: lock.isHeldElsewhere,
    async requireNamed(group) {
      const found = isNamed(group.tags, hostId) ? undefined : await review(group)
      if (typeof found === 'string') throw new ApiError('unavailable', found)
    },
    async requireOwn() {
      const found = await review(await read({ maxAgeMs: 0 }))
      if (typeof found === 'string') throw new ApiError('in_use', found)
    },
    async reconcile() {
      await lock.tidy()
      const found = await review(await read())
      if (typeof found !== 'string' && !isEmptyChange(found)) await change(async () => {})
    },
    async ownerOf(volumeId) {
      return (await readKind(store, volumeKind).header(volumeId))?.hostId
    },
  }
}
