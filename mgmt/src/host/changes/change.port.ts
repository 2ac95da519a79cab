import type { Requestor } from '../../core/api/ports.ts'
import type { Change } from './change.schema.ts'

/** A proposed change; `wanted` is defined by the feature that proposes it and never contains secrets. */
export interface NewChange extends Pick<Change, 'hostId' | 'kind' | 'title' | 'confirmWithinSeconds' | 'addresses'> {
  wanted: unknown
}

/** Carries out changes of one kind. Every method may be called again after a crash. */
export interface ChangeExecutor {
  /** Applies it temporarily: a reboot of the host or a restart of the service reverts it. */
  apply(change: NewChange): Promise<void>
  /** Saves the applied change permanently. */
  makePermanent(change: NewChange): Promise<void>
  /** Restores the previous settings; does nothing when nothing was applied. */
  revert(change: NewChange): Promise<void>
  /** Why a client with this address could no longer reach the host itself. Another host can still forward its requests. */
  whyLockedOut?(change: NewChange, address: string): string | undefined
}

/** Changes that can lock the administrator out. They are reverted unless they are confirmed. */
export interface ChangePort {
  /** Throws `illegal_state` while this host has a pending change. */
  requireNone(hostId: string): void
  /** Records the change, then applies it. Throws `illegal_state` like `requireNone`. */
  propose(change: NewChange, requestor: Requestor): Promise<Change>
}

export interface ChangeStatusPort {
  /** Throws `not_found`. */
  get(id: string): Change
}
