import { hash } from 'node:crypto'

/**
 * A guest whose writes alternate between two disks, each after the one before has completed. So its disks can only be
 * in the state after some write, which follows from the number of that write.
 */

export const DISK_BYTES = 8 * 1024 ** 2
const BLOCK_BYTES = 4096
/** Whole clusters, so that zeros replace data on the replica. */
const CLEARED_BYTES = 256 * 1024

export function guestWrite(number: number): { disk: number; offset: number; data: Buffer; isZero: boolean } {
  const random = hash('shake128', String(number), { outputEncoding: 'buffer', outputLength: BLOCK_BYTES })
  const isZero = number % 101 === 0
  const data = isZero ? Buffer.alloc(CLEARED_BYTES) : random
  return { disk: number % 2, offset: (random.readUInt32BE() % (DISK_BYTES / data.length)) * data.length, data, isZero }
}

/** The writes between which a capture was made. */
export interface Moment {
  from: number
  to: number
}

/** Returns a function that tells whether disks are as they were at a moment. Moments must not go back. */
export function guestHistory(): (found: Buffer[], moment: Moment) => boolean {
  const disks = [Buffer.alloc(DISK_BYTES), Buffer.alloc(DISK_BYTES)]
  let written = 0
  return (found, { from, to }) => {
    while (written < from || !disks.every((disk, at) => found[at]?.equals(disk))) {
      if (written >= to) return false
      const { disk, offset, data } = guestWrite(++written)
      disks[disk]?.set(data, offset)
    }
    return written <= to
  }
}
