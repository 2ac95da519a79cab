/** Who holds the volumes in shared pools. Volumes in other pools pass each call. */
export interface ClaimPort {
  /**
   * To be called before a volume is used or changed. Claims those of this host, and throws `illegal_state` for one whose
   * pool names a holder that may be using it.
   */
  hold(volumeIds: readonly string[]): Promise<void>
  /** Throws what `hold` would, or `vouch` with `takeFrom`, and claims nothing. */
  check(volumeIds: readonly string[], takeFrom?: string): Promise<void>
  /**
   * An administrator has confirmed that no other host uses these volumes of this host, or that the one with the name
   * `takeFrom` does not. Claims them, even if this host was removed from its cluster.
   */
  vouch(volumeIds: readonly string[], takeFrom: string | undefined): Promise<void>
  /**
   * A member is confirmed to be powered off: claims what it holds of these volumes, or of all, so that it finds them taken
   * when it boots. Resolves with a sentence for each pool in which that failed; throws without quorum.
   */
  takeFromFailed(hostId: string, volumeIds?: readonly string[]): Promise<string[]>
  /** From memory: the refusal that the last reading of its pool gave for a volume of this host. */
  knownRefusal(volumeId: string): string | undefined
}
