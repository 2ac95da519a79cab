import type { CopyState } from '../vm.driver.ts'

/**
 * What has become of the copy on the target host, once the source host can no longer change that:
 * - `arrived`: it is complete or off, and the guest may have run in it.
 * - `discarded`: the guest has never run there.
 * - `lost`: it is gone, but the guest may have written to its disks.
 */
export const OUTCOMES = ['arrived', 'discarded', 'lost'] as const
export type Outcome = (typeof OUTCOMES)[number]

/** Undefined while the hypervisor is still completing or discarding the copy. */
export function outcomeOf(target: CopyState, { hasRebooted }: { hasRebooted: boolean }): Outcome | undefined {
  if (target === 'switching' || target === 'incomplete') return undefined
  if (target !== 'absent') return 'arrived'
  // The hypervisor defines a VM before it resumes it, but a power cut can undo that.
  return hasRebooted ? 'lost' : 'discarded'
}
