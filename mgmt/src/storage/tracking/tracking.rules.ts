import type { Space } from '../storage.driver.ts'
import { AUDIT_MS, timeOfCheckpoint } from './checkpoint.rules.ts'

/** Below the 80 % at which a pool raises an alert, and LVM refuses new volumes. */
export const MAX_USED_PERCENT = 75

/** Snapshots hold on to overwritten blocks, and must never be why a guest runs out of space. */
export const isTooFull = ({ capacityBytes, availableBytes }: Space): boolean =>
  (capacityBytes - availableBytes) * 100 >= capacityBytes * MAX_USED_PERCENT

/** The next backup would read everything anyway, and there may be none: its job or its target may be gone. */
export const hasExpired = (checkpoint: string, now: number): boolean => now - timeOfCheckpoint(checkpoint) > AUDIT_MS
