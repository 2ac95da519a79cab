import type { ForwardConfig } from './forward.schema.ts'

/** A connection to a receiver. */
export interface ForwardConnection {
  /**
   * Resolves when the kernel has accepted the data, not when the receiver has got it; rejects when the connection is
   * lost.
   */
  send(frame: Uint8Array): Promise<void>
  /** Waits until the receiver has acknowledged all data at TCP level; returns false when it does not. UDP cannot tell. */
  confirmed(signal: AbortSignal): Promise<boolean>
  /** Aborted when the connection ends, with the reason. */
  readonly lost: AbortSignal
  close(): void
}

/** Access to the network, and storage for the cursor that is not replicated. */
export interface ForwardDriver {
  /** Rejects with a readable message when the server cannot be reached or verified. */
  connect(config: ForwardConfig, signal: AbortSignal): Promise<ForwardConnection>
  readCursor(hostId: string): Promise<string | undefined>
  writeCursor(hostId: string, cursor: string): Promise<void>
}
