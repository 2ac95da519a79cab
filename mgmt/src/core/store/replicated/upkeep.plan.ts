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

/**
 * The next maintenance step for a member's database. etcd compacts old history automatically; a full database loses the
 * rest too, so hosts that were disconnected copy everything again. `limit` is etcd's space quota.
 */
export function upkeepPlan(
  { bytes, usedBytes, isFull }: Occupancy,
  limit: number,
  isCompacted: boolean,
): UpkeepStep | undefined {
  if (isFull && !isCompacted) return 'compact'
  const unused = bytes - usedBytes
  if (isFull && bytes < limit * 0.9) return 'clear'
  if (isFull ? unused > 0 : bytes > WORTH_BYTES && unused > bytes / 2) return 'defragment'
  return undefined
}
