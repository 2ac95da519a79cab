const MIB = 1024 * 1024
/** Below this size, unused space is not worth the pause of a defragmentation. */
const WORTH_BYTES = 64 * MIB

export interface Occupancy {
  /** Size of the member's file, and how much of it is used. */
  bytes: number
  usedBytes: number
  /** The cluster accepts no changes until this is cleared. */
  isFull: boolean
}

export type UpkeepStep = 'compact' | 'defragment' | 'clear'

/** History that may gather before it is dropped, as a part of the quota. */
const HISTORY_SHARE = 1 / 8

/** From here on, the changes of customers are refused, so every pause that makes room is worth it. */
export const isTight = ({ bytes }: Pick<Occupancy, 'bytes'>, limit: number) => bytes >= limit / 2

/**
 * The next maintenance step for a member's database. etcd limits its history by count, which large records defeat, so
 * that is dropped by size here; hosts that were disconnected then copy everything again. `limit` is etcd's space quota,
 * and `keptBytes` what was in use after the last compaction.
 */
export function upkeepPlan(
  { bytes, usedBytes, isFull }: Occupancy,
  { limit, keptBytes }: { limit: number; keptBytes: number },
  isCompacted: boolean,
): UpkeepStep | undefined {
  if (!isCompacted && (isFull || usedBytes - keptBytes > limit * HISTORY_SHARE)) return 'compact'
  const unused = bytes - usedBytes
  if (isFull) return bytes < limit * 0.9 ? 'clear' : unused > 0 ? 'defragment' : undefined
  return (isTight({ bytes }, limit) ? unused > limit / 16 : bytes > WORTH_BYTES && unused > bytes / 2)
    ? 'defragment'
    : undefined
}
