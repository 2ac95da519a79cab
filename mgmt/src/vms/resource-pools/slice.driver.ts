import type { Slice } from './slices.plan.ts'

/** The control groups in which the VMs of resource pools run. */
export interface SliceDriver {
  /** Takes effect at once, or when the first VM starts in it, and lasts until the host reboots. */
  configure(slice: Slice): Promise<void>
}
