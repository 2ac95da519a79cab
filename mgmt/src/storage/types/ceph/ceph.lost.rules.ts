/** Placement groups whose copies are all on offline disks. Pure. */

const MISSING = ['down', 'incomplete', 'stale', 'unknown']

/** Whether a part of the data is unavailable until a missing disk returns. `state` is that of its placement group. */
export const isOnlyMissing = (state: string): boolean => state.split('+').some(each => MISSING.includes(each))

const CHANGING = ['creating', 'peering', 'activating']

/** Whether the placement group is still peering. */
export const isUndecided = (state: string): boolean => state.split('+').some(each => CHANGING.includes(each))
