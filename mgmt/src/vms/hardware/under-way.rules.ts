import type { PendingChange } from '../../model/vms/pending.schema.ts'

/** A guest that has not resized its memory by then lacks the driver, or uses the memory that it should return. */
const RESIZE_MS = 60_000

interface Resize {
  /** The running VM. Only one with a memory device has been asked to resize. */
  live: { maxMemoryMiB: number; hasAddedMemory?: true } | null | undefined
  wantedMiB: number
  msSinceEdit: number
}

/** Marks the change of memory that a guest may still complete without a restart. */
export function withUnderWay(pending: PendingChange[], { live, wantedMiB, msSinceEdit }: Resize): PendingChange[] {
  const isResizing =
    live?.hasAddedMemory && wantedMiB <= live.maxMemoryMiB && msSinceEdit >= 0 && msSinceEdit < RESIZE_MS
  return isResizing ? pending.map(each => (each.name === 'memory' ? { ...each, underWay: true } : each)) : pending
}

/** Whether waiting may make the restart needless. */
export const isOnlyUnderWay = ({ pending = [] }: { pending?: readonly Pick<PendingChange, 'underWay'>[] }): boolean =>
  pending.length > 0 && pending.every(({ underWay }) => underWay)
