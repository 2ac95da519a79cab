import { byDisk, isHardwareDisk } from '../../core/lib/disk-paths.ts'
import type { BlockNode } from '../../system/disks/lsblk.tree.ts'
import type { ArrayFiles, MemberFiles } from '../../system/disks/md.ts'
import type { HostDisk } from './mirror.rules.ts'

/** The state of an array in the kernel. */
export interface MirrorArray {
  raidDisks: number
  /** Number of missing members, including one that is being rebuilt. */
  degraded: number
  /** `idle`, `recover`, `resync`, `check`, `repair`, `frozen`, or another value of a later kernel. */
  action: string
  /** Progress of the action; null when not reported, for example before it has started. */
  completed: { doneBytes: number; totalBytes: number } | null
  bytesPerSecond: number | null
  sizeBytes: number
  /** Size of the metadata before the data: 129 MiB on a large disk, a few on a small one. */
  offsetBytes: number
  members: ArrayMember[]
}

export interface ArrayMember {
  /** The whole disk, for example `/dev/vda`. */
  disk: string
  state: 'active' | 'rebuilding' | 'failed'
}

const SECTOR = 512

/** GPT partition types. */
const RAID = 'a19d880f-05fc-4d3b-a006-743f0f84911e'
const LINUX = '0fc63daf-8483-4772-8e79-3d69d8477de4'

/** The disk of a partition by its name: `vda2` is on `vda`, `nvme0n1p2` on `nvme0n1`. */
export const diskOf = (partition: string): string => partition.replace(/(?<=\d)p\d+$|(?<=[a-z])\d+$/, '')

const number = (text: string): number | undefined => (/^\d+$/.test(text) ? Number(text) : undefined)

function completedOf(text: string): MirrorArray['completed'] {
  const [, done, total] = /^(\d+) \/ (\d+)$/.exec(text) ?? []
  if (done === undefined || total === undefined) return null
  return { doneBytes: Number(done) * SECTOR, totalBytes: Number(total) * SECTOR }
}

function stateOf(text: string): ArrayMember['state'] {
  const words = text.split(',')
  if (words.includes('faulty')) return 'failed'
  return words.includes('in_sync') ? 'active' : 'rebuilding'
}

const memberOf = ({ partition, disk, state }: MemberFiles): ArrayMember => ({
  disk: `/dev/${disk ?? diskOf(partition)}`,
  state: stateOf(state),
})

/** Reads the files of an array in sysfs (md(4)). */
export function parseArray(files: ArrayFiles): MirrorArray {
  const members = files.members.map(memberOf)
  const raidDisks = number(files.raidDisks) ?? 0
  const active = members.filter(({ state }) => state === 'active').length
  const kibPerSecond = number(files.syncSpeed)
  return {
    raidDisks,
    // Without a value, assume that members are missing.
    degraded: number(files.degraded) ?? Math.max(0, raidDisks - active),
    action: files.syncAction,
    completed: completedOf(files.syncCompleted),
    bytesPerSecond: kibPerSecond === undefined ? null : kibPerSecond * 1024,
    sizeBytes: (number(files.size) ?? 0) * SECTOR,
    offsetBytes: Math.max(0, ...files.members.map(({ offset }) => number(offset) ?? 0)) * SECTOR,
    members,
  }
}

const below = (node: BlockNode): BlockNode[] => node.children.flatMap(child => [child, ...below(child)])

/** A partition of an installed host, this one or another: the array of a mirror, or the state partition. */
const isOfHost = ({ partitionLabel, partitionType }: BlockNode): boolean =>
  (partitionType === RAID && partitionLabel === 'mirror') || (partitionType === LINUX && partitionLabel === 'state')

/** For example `sdb1 "photos" (xfs), sdb2 (unknown)`; null for an empty disk. */
function describeContent({ fsType, partitionTable, children }: BlockNode): string | null {
  const partitions = children.filter(({ type }) => type === 'part')
  const words = partitions.map(({ path, partitionLabel, label, fsType: content }) => {
    const name = partitionLabel || label
    return [path.replace('/dev/', ''), name && `"${name}"`, `(${content || 'unknown'})`].filter(Boolean).join(' ')
  })
  if (words.length > 0) return `${partitions.some(isOfHost) ? 'the system of a host: ' : ''}${words.join(', ')}`
  if (fsType !== '') return `${fsType} without partitions`
  return partitionTable === '' ? null : `an empty partition table (${partitionTable})`
}

function hostDisk(node: BlockNode): HostDisk {
  const all = below(node)
  const { path, model, serial, sizeBytes, sectorBytes, readOnly, removable } = node
  return {
    disk: path,
    model,
    serial,
    sizeBytes,
    sectorBytes,
    readOnly,
    removable,
    mountPoints: [...new Set([node, ...all].flatMap(({ mountPoints }) => mountPoints))],
    holders: [...new Set(all.filter(({ type }) => type !== 'part').map(each => each.path))],
    holds: describeContent(node),
  }
}

const isInUse = ({ holders, mountPoints }: HostDisk): boolean => holders.length + mountPoints.length > 0

/** The whole disks by path. A disk with several paths is listed under the one in use. */
export const parseHostDisks = (nodes: readonly BlockNode[]): HostDisk[] =>
  byDisk(nodes.filter(({ path, type, sizeBytes }) => type === 'disk' && sizeBytes > 0 && isHardwareDisk(path)))
    .map(([first, ...others]) => [first, ...others].map(hostDisk).find(isInUse) ?? hostDisk(first))
    .sort((a, b) => (a.disk < b.disk ? -1 : 1))
