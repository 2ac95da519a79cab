import type { AccessKey, FenceMethod } from './fence.schema.ts'

/** For storage that only lets registered hosts write. */
export interface Reservations {
  /** The working paths of this host. Does not access the storage. */
  paths(): Promise<string[]>
  isRegistered(): Promise<boolean>
  /** Gives this host write access, and so ends its fencing. */
  register(): Promise<void>
  /** Locks out all others once these hosts are registered. Until then, resolves with those that are not. */
  reserve(hostIds: readonly string[]): Promise<string[]>
  /** Lets every host write again. */
  release(): Promise<void>
}

/** How this host keeps another one from writing to a pool. Errors have messages for users. */
export interface PoolFence {
  readonly method: FenceMethod
  readonly reservations?: Reservations
  /** Throws when the storage does not support or allow it. */
  check(): Promise<void>
  /** The keys with which this host writes. Does not access the storage. */
  keys(): Promise<AccessKey[]>
  /** Resolves only when the storage has confirmed that it rejects writes with these keys. */
  revoke(keys: readonly string[]): Promise<void>
}

export interface PoolFencePort {
  /** Undefined when the pool does not exist, or its type has no fence. */
  fenceOf(poolId: string): Promise<PoolFence | undefined>
}

/** What storage needs of high availability. */
export interface RegistrationPort {
  /**
   * To be called before this host writes to a pool with a new device. Throws `unavailable` when other hosts might
   * take it for fenced all the same.
   */
  register(poolId: string): Promise<void>
}
