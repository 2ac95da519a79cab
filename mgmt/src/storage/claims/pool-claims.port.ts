import type { Claim } from './claim.rules.ts'

/** Replaces all claims on a volume with `to`, or with none. */
export interface ClaimChange {
  readonly volumeId: string
  /** As they were read. */
  readonly from: readonly Claim[]
  readonly to: Claim | undefined
}

/** The claims on the volumes of a shared pool. They are in the pool, and neither call waits for another host. */
export interface ClaimDriver {
  list(): Promise<Claim[]>
  /**
   * Of two hosts that change the same claim, at most one gets `written`. `outdated`: a claim is no longer as it was read.
   * `blocked`: the pool takes no such change now, because it is full or locked. Some changes may be made in either case.
   */
  replace(changes: readonly ClaimChange[]): Promise<'written' | 'outdated' | 'blocked'>
}
