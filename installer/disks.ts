import { z } from 'zod'
import { byDisk, isHardwareDisk } from '../mgmt/src/core/lib/disk-paths.ts'
import { isMirrorHalf } from './layout.ts'

/** The contents of the disks of a machine, as facts for the planner. Pure: parses the output of `lsblk`. */

/** Columns for `lsblk --json --bytes`. Older versions lack PARTN, which the parser does not need. */
export const LSBLK_COLUMNS =
  'NAME,KNAME,PATH,TYPE,SIZE,LOG-SEC,MODEL,SERIAL,WWN,TRAN,RM,RO,ROTA,PTTYPE,PARTTYPE,PARTLABEL,PARTUUID,PARTN,FSTYPE,LABEL,UUID,MOUNTPOINTS'

/** Membership in a group of disks, or in a container that hides its contents. */
export type Membership = 'raid' | 'lvm' | 'encrypted' | 'cluster'

/** A device on top of a disk or partition: a RAID, an LVM volume, an unlocked container. */
export interface Holder {
  path: string
  /** As lsblk names it: `raid1`, `lvm`, `crypt`, `mpath`, … */
  type: string
}

/** Whether a holder of this type is an array, which mdadm stops. A stopped array has no level. */
export const isArray = (type: string): boolean => /^(raid|md$)/.test(type)

export interface Partition {
  path: string
  /** In the partition table; null when this lsblk does not report it. */
  number: number | null
  label: string
  /** GUID of a GPT partition, or the byte of a DOS one. */
  type: string
  uuid: string
  sizeBytes: number
  /** Its contents, as libblkid names them; null when they are unknown. */
  content: string | null
}

/** The part that two disks share: the array over their `mirror` partitions, if it is running. */
export interface MirrorArray {
  path: string
  partitions: Partition[]
}

export interface Disk {
  /** The kernel's name, which can change with the next boot. */
  path: string
  /** Other names: the persistent ones below /dev/disk, and the kernel's names of its other paths. */
  links: string[]
  model: string
  serial: string
  sizeBytes: number
  sectorBytes: number
  transport: string | null
  rotational: boolean
  removable: boolean
  readOnly: boolean
  partitionTable: string | null
  /** The contents of the disk itself, outside of any partition. */
  content: string | null
  partitions: Partition[]
  /** Null on disks that are not a member of one of our mirrors. */
  array: MirrorArray | null
  /** Where anything on it is mounted; `[SWAP]` for swap space. */
  mountPoints: string[]
  memberOf: Membership[]
  /**
   * Type and id of each group that has a member on this disk. Disks with a common one belong together, even while it is
   * stopped.
   */
  partOf: string[]
  /** All devices built on it, in the order in which they have to be stopped. */
  holders: Holder[]
}

const Text = z
  .string()
  .nullish()
  .transform(text => text?.trim() ?? '')
const Flag = z.union([z.boolean(), z.stringbool()])

const Raw = z.object({
  kname: Text,
  path: z.string(),
  type: z.string(),
  size: z.coerce.number(),
  'log-sec': z.coerce.number().catch(512),
  model: Text,
  serial: Text,
  wwn: Text,
  tran: Text,
  rm: Flag,
  ro: Flag,
  rota: Flag,
  pttype: Text,
  parttype: Text,
  partlabel: Text,
  partuuid: Text,
  partn: z.coerce.number().int().positive().nullable().catch(null),
  fstype: Text,
  uuid: Text,
  mountpoints: z
    .array(z.string().nullable())
    .default([])
    .transform(points => points.filter(point => point !== null)),
  get children() {
    return z.array(Raw).default([])
  },
})
type Raw = z.output<typeof Raw>
const Output = z.object({ blockdevices: z.array(Raw).default([]) })

/** Ids of LVM volume groups, by the ids of their physical volumes; empty for a volume without a group. */
export type VolumeGroups = ReadonlyMap<string, string>

/**
 * Parses the output of `lsblk --json --bytes --output ${LSBLK_COLUMNS}`: whole disks with a capacity, by path. `names`
 * are the additional names from udev.
 */
export function parseDisks(
  json: string,
  names: ReadonlyMap<string, string[]> = new Map(),
  groups: VolumeGroups = new Map(),
): Disk[] {
  const found = Output.parse(JSON.parse(json))
    .blockdevices.filter(({ type, size, path }) => type === 'disk' && size > 0 && isHardwareDisk(path))
    .map(joined)
    .filter(({ path }, index, all) => all.findIndex(each => each.path === path) === index)
    .map(raw => ({ ...raw, sizeBytes: raw.size, transport: raw.tran }))
    .sort((a, b) => (a.path < b.path ? -1 : 1))
  const described = (raw: Raw) => diskOf(raw, names.get(raw.path) ?? names.get(`/dev/${raw.kname}`) ?? [], groups)
  return byDisk(found).map(([first, ...others]) => withAllPaths([described(first), ...others.map(described)]))
}

/** The multipath device for the paths to a disk, which can no longer be opened themselves. */
function joined(raw: Raw): Raw {
  const whole = raw.children.find(({ type }) => type === 'mpath')
  if (whole === undefined) return raw
  const { kname, path, pttype, fstype, uuid, mountpoints, children } = whole
  return { ...raw, kname, path, pttype, fstype, uuid, mountpoints, children }
}

/** The disk behind several paths. Devices that are built on it are built on one of the paths. */
function withAllPaths([first, ...others]: [Disk, ...Disk[]]): Disk {
  const paths = [first, ...others]
  return {
    ...first,
    links: [...first.links, ...others.flatMap(({ path, links }) => [path, ...links])],
    array: paths.find(({ array }) => array !== null)?.array ?? null,
    mountPoints: unique(paths.flatMap(({ mountPoints }) => mountPoints)),
    memberOf: unique(paths.flatMap(({ memberOf }) => memberOf)),
    partOf: unique(paths.flatMap(({ partOf }) => partOf)),
    holders: firstOfEach(paths.flatMap(({ holders }) => holders)),
  }
}

function diskOf(raw: Raw, links: string[], groups: VolumeGroups): Disk {
  const all = descendants(raw)
  return {
    path: raw.path,
    links,
    model: raw.model,
    serial: raw.serial,
    sizeBytes: raw.size,
    sectorBytes: raw['log-sec'],
    transport: orNull(raw.tran),
    rotational: raw.rota,
    removable: raw.rm || raw.tran === 'usb',
    readOnly: raw.ro,
    partitionTable: orNull(raw.pttype),
    content: orNull(raw.fstype),
    partitions: partitionsOf(raw),
    array: arrayOf(raw),
    mountPoints: unique([raw, ...all].flatMap(({ mountpoints }) => mountpoints)),
    memberOf: unique([raw, ...all].flatMap(({ fstype, type }) => membershipOf(fstype, type))),
    partOf: unique([raw, ...all].flatMap(part => wholeOf(part, groups))),
    holders: holdersOf(all),
  }
}

const partitionsOf = (raw: Raw): Partition[] => raw.children.filter(({ type }) => type === 'part').map(partitionOf)

function arrayOf(disk: Raw): MirrorArray | null {
  const member = disk.children.find(({ parttype, partlabel }) => isMirrorHalf(parttype, partlabel))
  const array = member?.children.find(({ type }) => type === 'raid1')
  return array === undefined ? null : { path: array.path, partitions: partitionsOf(array) }
}

const orNull = (text: string): string | null => (text === '' ? null : text)
const unique = <T>(items: readonly T[]): T[] => [...new Set(items)]

/** Everything below a device, children before their parents. */
const descendants = (raw: Raw): Raw[] => raw.children.flatMap(child => [...descendants(child), child])

const holdersOf = (all: readonly Raw[]): Holder[] =>
  firstOfEach(all.filter(({ type }) => type !== 'part').map(({ path, type }) => ({ path, type })))

/** An array or a verified root is listed below each of its parts, and is returned once, at its first position. */
function firstOfEach(holders: readonly Holder[]): Holder[] {
  const found = new Map<string, Holder>()
  for (const holder of holders) if (!found.has(holder.path)) found.set(holder.path, holder)
  return [...found.values()]
}

function partitionOf(raw: Raw): Partition {
  return {
    path: raw.path,
    number: raw.partn,
    label: raw.partlabel,
    type: raw.parttype.toLowerCase(),
    uuid: raw.partuuid.toLowerCase(),
    sizeBytes: raw.size,
    content: orNull(raw.fstype),
  }
}

const SIGNATURES: Readonly<Record<string, Membership>> = {
  linux_raid_member: 'raid',
  isw_raid_member: 'raid',
  ddf_raid_member: 'raid',
  lvm2_member: 'lvm',
  zfs_member: 'cluster',
  ceph_bluestore: 'cluster',
  drbd: 'cluster',
  mpath_member: 'cluster',
  crypto_luks: 'encrypted',
  bitlocker: 'encrypted',
}

function membershipOf(signature: string, type: string): Membership[] {
  const known = SIGNATURES[signature.toLowerCase()]
  if (known !== undefined) return [known]
  if (/_raid_member$/.test(signature) || /^raid\d/.test(type)) return ['raid']
  return type === 'mpath' ? ['cluster'] : []
}

/** Devices that can span several disks, and have the same id on each. */
const SPANNING = /^(btrfs|bcachefs|zfs_member|.*_raid_member)$/

/**
 * The group that this is a member of. A member that does not name its group, as with some firmware RAIDs, or when LVM
 * does not respond, is grouped with all others of its type.
 */
function wholeOf({ fstype, uuid }: Raw, groups: VolumeGroups): string[] {
  if (SPANNING.test(fstype)) return [`${fstype} ${uuid}`]
  if (fstype !== 'LVM2_member') return []
  const group = groups.get(uuid) ?? 'unknown'
  return group === '' ? [] : [`${fstype} ${group}`]
}

/** Whether the disk has any content: a partition table, a file system, a signature. */
export const isBlank = (disk: Disk): boolean =>
  disk.partitionTable === null && disk.content === null && disk.partitions.length === 0 && disk.holders.length === 0

/** The mount point of the medium that the installer was booted from, besides the root. */
export const MEDIUM_MOUNT = '/run/limiquantix/medium'

/** The disk that the running system was booted from: it must never be written to. */
export const isMedium = (disk: Disk): boolean =>
  disk.mountPoints.some(point => point === '/' || point === MEDIUM_MOUNT || point.startsWith(`${MEDIUM_MOUNT}/`))
