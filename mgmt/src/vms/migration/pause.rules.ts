/** The pause that a live migration may end with. QEMU begins with the shortest one. */
export const PAUSE_MS = { first: 300, longest: 4_800 }
/** Passes over the guest's memory that each pause is tried for. Throttling gets the first ones. */
const PASSES = 4

export interface AllowedPause {
  readonly ms: number
  /** The pass from which it applies. */
  readonly since: number
}

export const FIRST_PAUSE: AllowedPause = { ms: PAUSE_MS.first, since: 1 }

/**
 * The longer pause for a guest that changes its memory faster than it is sent; undefined while the current one stays.
 * A slow link or a large guest makes a pass longer, and so does not count against it.
 */
export const longerPause = ({ ms, since }: AllowedPause, pass: number): AllowedPause | undefined =>
  ms < PAUSE_MS.longest && pass >= since + PASSES ? { ms: 2 * ms, since: pass } : undefined
