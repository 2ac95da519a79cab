import type { Disk, Partition } from './disks.ts'
import { isMirrorHalf, type PartitionLabel, provisional, TYPE, uuidsOf } from './layout.ts'

/**
 * Recognises an earlier installation on a disk, by partition types and, where updates do not change them, labels. Pure.
 */

export interface Installation {
  esp: Partition
  root: Partition
  verity: Partition
  state: Partition | null
  local: Partition | null
  /** `whole`: state and pool exist; `none`: an image that never ran; `partial`: one of them is missing. */
  data: 'whole' | 'partial' | 'none'
  /** State is in a LUKS container. */
  encrypted: boolean
  /** Everything but the ESP is in an array over two disks. */
  mirrored: boolean
}

/** The partitions of one version. */
export interface Slot {
  root: PartitionLabel
  verity: PartitionLabel
}
export const FIRST_SLOT: Slot = { root: 'root-A', verity: 'verity-A' }
const SECOND_SLOT: Slot = { root: 'root-B', verity: 'verity-B' }

const find = (disk: { partitions: readonly Partition[] }, type: string, label: RegExp): Partition | null =>
  disk.partitions.find(partition => partition.type === type && label.test(partition.label)) ?? null

/** Of an image that never ran. */
const IMAGE_TYPES: ReadonlySet<string> = new Set([TYPE.esp, TYPE.root, TYPE.verity])

/** Type and index, among partitions of the same type, of those that are identified by their order on the disk. */
const SLOTS: Partial<Record<PartitionLabel, readonly [type: string, place: number]>> = {
  'root-A': [TYPE.root, 0],
  'verity-A': [TYPE.verity, 0],
  'root-B': [TYPE.root, 1],
  'verity-B': [TYPE.verity, 1],
}

/** A partition of one of the slots, whatever label an update gave it; null when there is none. */
function slotPartition(partitions: readonly Partition[], label: PartitionLabel): Partition | null {
  const [type, place] = SLOTS[label] ?? [undefined, 0]
  return partitions.filter(partition => partition.type === type)[place] ?? null
}

/** The partition with this name on one of our disks, or in an array; null when there is none. */
export function partitionOf(
  { partitions }: { partitions: readonly Partition[] },
  label: PartitionLabel,
): Partition | null {
  if (label in SLOTS) return slotPartition(partitions, label)
  const names: string[] = label === 'state' || label === 'local' ? [label, provisional(label)] : [label]
  return partitions.find(partition => names.includes(partition.label)) ?? null
}

/**
 * The slot that a repair writes the root to: the one that contains the same version after an update, because two
 * partitions must not have the same ids; otherwise the first.
 */
export function slotFor({ partitions }: { partitions: readonly Partition[] }, rootHash: string): Slot {
  const uuids: readonly string[] = Object.values(uuidsOf(rootHash))
  const isHeld = ({ root, verity }: Slot) =>
    [root, verity].some(label => uuids.includes(slotPartition(partitions, label)?.uuid ?? ''))
  return isHeld(SECOND_SLOT) ? SECOND_SLOT : FIRST_SLOT
}

/**
 * Whether an installer created the partitions but did not complete the installation: it was never used, and the keys of
 * encrypted partitions may be lost.
 */
export const wasInterrupted = (disk: Disk): boolean =>
  (disk.array ?? disk).partitions.some(({ label }) => [provisional('state'), provisional('local')].includes(label))

/** The earlier installation on a disk; undefined when there is none. */
export function earlierInstallation(disk: Disk): Installation | undefined {
  const esp = find(disk, TYPE.esp, /./)
  const system = disk.array ?? disk
  const root = partitionOf(system, 'root-A')
  const verity = partitionOf(system, 'verity-A')
  if (disk.partitionTable !== 'gpt' || esp === null || root === null || verity === null) return undefined
  if (wasInterrupted(disk)) return undefined
  const state = find(system, TYPE.linux, /^state$/)
  const local = find(system, TYPE.linux, /^local$/)
  const parts = [state, local].filter(part => part !== null).length
  // Other systems have verified roots too, with their data beside them.
  if (parts === 0 && system.partitions.some(({ type }) => !IMAGE_TYPES.has(type))) return undefined
  return {
    esp,
    root,
    verity,
    state,
    local,
    data: parts === 2 ? 'whole' : parts === 1 ? 'partial' : 'none',
    encrypted: state?.content === 'crypto_LUKS',
    mirrored: disk.array !== null,
  }
}

/** Whether a system that boots from another disk could confuse this disk's partitions with its own. */
export const hasOurData = (disk: Disk): boolean =>
  [...disk.partitions, ...(disk.array?.partitions ?? [])].some(
    ({ type, label }) => isMirrorHalf(type, label) || (type === TYPE.linux && /^(state|local)$/.test(label)),
  )

/** The other member of a mirror, if it is present. */
export const partnerOf = (disk: Disk, disks: readonly Disk[]): Disk | null =>
  disks.find(({ path, array }) => path !== disk.path && array !== null && array.path === disk.array?.path) ?? null
