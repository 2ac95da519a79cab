import { ApiError } from '../../core/api/errors.ts'
import { intercepting } from '../pools/pool.calls.ts'
import type { Space } from '../storage.driver.ts'

/** Calls that allocate space, and leave nothing behind or can be continued when they find none. */
const ALLOCATING: ReadonlySet<PropertyKey> = new Set([
  ...['createVolume', 'copyToVolume', 'growVolume', 'allocate', 'packDisk'],
  ...['add', 'fit', 'merge', 'rebase', 'extendIfFull'],
])

export interface BinInPool {
  bytes(): number
  makeRoom(bytes: number): Promise<boolean>
}

/** The bytes that a refusal has named, or else the least that purges anything. */
function lackOf({ details }: ApiError): number {
  const { neededBytes = 0, availableBytes = 0 } = (details ?? {}) as Record<string, number | undefined>
  return Math.max(1, neededBytes - availableBytes)
}

/**
 * The same driver, to which the space of the recycle bin is free. So every check, alert and placement counts it, and
 * none purges anything: that happens only when a call really runs out of space.
 */
export function withBinAsFree<T extends object>(driver: T, bin: BinInPool): T {
  return intercepting(driver, async (name, result, again) => {
    if (name === 'space') {
      const space = (await result) as Space
      const binBytes = Math.min(bin.bytes(), space.capacityBytes - space.availableBytes)
      return binBytes > 0 ? { ...space, availableBytes: space.availableBytes + binBytes, binBytes } : space
    }
    for (let attempt = result; ; attempt = again()) {
      try {
        return await attempt
      } catch (error) {
        const isFull = ALLOCATING.has(name) && error instanceof ApiError && error.code === 'no_space'
        if (!isFull || !(await bin.makeRoom(lackOf(error)))) throw error
      }
    }
  })
}
