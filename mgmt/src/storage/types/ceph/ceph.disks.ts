import { randomUUID } from 'node:crypto'
import { z } from 'zod'
import { ApiError } from '../../../core/api/errors.ts'
import { together } from '../../../core/lib/together.ts'
import * as ceph from '../../../system/ceph/ceph.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import { encryptDisk, lockDisk, removeKey } from '../../../system/ceph/encrypted-disk.ts'
import { newKey } from '../../../system/ceph/new-key.ts'
import * as lvm from '../../../system/disks/lvm.ts'
import type { PoolRef, PoolTask } from '../pool.types.ts'
import { poll } from './ceph.poll.ts'
import { keyring } from './config.rules.ts'

/**
 * The OSD disks of this host. Each has its own volume group, whose tags record the pool and, as soon as it may contain
 * data, the OSD number: a group without that number is incomplete, and can be deleted.
 */

const tagOf = ({ id }: Pick<PoolRef, 'id'>) => `limiquantix.pool=${id}`
const OSD = 'limiquantix.osd='
const VOLUME = 'osd-block-'
/** Seconds on any server; on an emulated one that was busy it took more than three minutes. */
const STARTS_MS = 10 * 60_000

export interface CephDisk {
  group: lvm.VolumeGroup
  uuid: string
  /** Its OSD number; undefined while it is being added. */
  osd: number | undefined
}

const administration = { configFile: daemons.CONFIG }

export async function localDisks(pool: Pick<PoolRef, 'id'>): Promise<CephDisk[]> {
  return (await lvm.readGroups({ maxAgeMs: 0 })).flatMap(group => {
    if (!group.tags.includes(tagOf(pool))) return []
    const osd = group.tags.find(tag => tag.startsWith(OSD))?.slice(OSD.length)
    return { group, uuid: group.name.slice('ceph-'.length), osd: osd === undefined ? undefined : Number(osd) }
  })
}

/** Waits until the cluster uses all disks of this host. */
export async function untilUsed(pool: PoolRef, { signal }: Pick<PoolTask, 'signal'>): Promise<void> {
  const own = (await localDisks(pool)).flatMap(({ osd }) => osd ?? [])
  const areUp = async () => {
    const up = (await ceph.osdsByMonitors(administration)).filter(({ isUp }) => isUp).map(({ id }) => id)
    return own.every(id => up.includes(id))
  }
  if (await poll(areUp, STARTS_MS, signal)) return
  throw new ApiError('unavailable', 'A disk was added, but is not online yet. Check the health of the pool.')
}

/** One that Ceph can format. */
interface PreparedDisk {
  group: string
  uuid: string
  key: string
  device: string
}

/** Prepares blank disks for Ceph, which needs no cluster yet. */
export const prepareDisks = (
  pool: Pick<PoolRef, 'id'>,
  paths: readonly string[],
  isEncrypted: boolean,
): Promise<PreparedDisk[]> =>
  together(
    paths.map(async path => {
      const uuid = randomUUID()
      const [group, volume] = [`ceph-${uuid}`, `${VOLUME}${uuid}`]
      await lvm.createGroup(group, [path], tagOf(pool))
      await lvm.createWholeVolume(group, volume)
      const device = lvm.devicePath(group, volume)
      return { group, uuid, key: newKey(), device: isEncrypted ? await encryptDisk(uuid, device) : device }
    }),
  )

const Numbered = z.object({ osdid: z.number() })

/** Adds prepared disks to the cluster. */
export async function useDisks(disks: readonly PreparedDisk[], signal: AbortSignal): Promise<void> {
  const known = disks.map(({ uuid }) => ({ prefix: 'osd new', uuid }))
  const data = disks.map(({ key }) => JSON.stringify({ cephx_secret: key }))
  const numbers = await ceph.commands(administration, known, { data, signal })
  await together(
    disks.map(async ({ group, uuid, key, device }, index) => {
      const { osdid: id } = Numbered.parse(numbers[index])
      await daemons.makeOsd({ id, uuid, device, key: keyring([{ name: `osd.${id}`, key }]) }, signal)
      signal.throwIfAborted()
      await lvm.addTag(group, `${OSD}${id}`)
      await daemons.startDaemon(`osd.${id}`)
    }),
  )
}

const Dump = z.object({ osds: z.array(z.object({ osd: z.number(), uuid: z.string() })) })

/** All OSDs of the cluster. */
export const knownDisks = async () => Dump.parse(await ceph.command(administration, { prefix: 'osd dump' })).osds

/** Takes a disk from its pool, but keeps its content: it may be the only copy of data whose loss was accepted. */
export async function releaseDisk(pool: Pick<PoolRef, 'id'>, { group, uuid, osd }: CephDisk): Promise<void> {
  await lockDisk(uuid)
  await lvm.deactivateGroup(group.name)
  await lvm.ignoreDisks(group.disks.map(({ path }) => path))
  // Done last: the disk belongs to the pool until then, so an interrupted call is repeated.
  await lvm.removeTag(group.name, `${OSD}${osd}`, tagOf(pool))
}

/** Removes an unused OSD from the cluster. */
export async function purgeOsd(id: number): Promise<void> {
  await daemons.removeDaemon(`osd.${id}`)
  // Without `-actual`, a manager would first check whether that is safe: the caller has done so, or the disk has no
  // data.
  await ceph.command(administration, { prefix: 'osd purge-actual', id, yes_i_really_mean_it: true })
}

async function forget({ uuid }: CephDisk): Promise<void> {
  const id = (await knownDisks()).find(osd => osd.uuid === uuid)?.osd
  if (id !== undefined) await purgeOsd(id)
}

/** Erases a disk. */
export async function eraseDisk({ group, uuid }: CephDisk): Promise<void> {
  await lockDisk(uuid)
  await removeKey(uuid)
  await lvm.removeGroup(
    group.name,
    group.disks.map(({ path }) => path),
  )
}

/** Removes disks whose addition was interrupted. Nothing was stored there. */
export async function removeUnfinished(pool: Pick<PoolRef, 'id'>): Promise<void> {
  for (const disk of (await localDisks(pool)).filter(({ osd }) => osd === undefined)) {
    await forget(disk)
    await eraseDisk(disk)
  }
}

/** Removes a disk that has no data any more. It is idempotent. */
export async function removeDisk(disk: CephDisk): Promise<void> {
  await forget(disk)
  await eraseDisk(disk)
}
