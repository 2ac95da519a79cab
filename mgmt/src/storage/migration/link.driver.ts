import type { Duplex } from 'node:stream'
import type { Limit } from '../../core/lib/pace.ts'
import type { DiskFile, Layer } from '../storage.driver.ts'

export interface CopyOptions {
  limit?: Limit | undefined
  percent(done: number): void
  signal: AbortSignal
}

/**
 * Copies a layer that no VM writes to into an empty disk, which `serveVolume` of its pool offers on a socket. With a
 * `base`, only its own data is copied. A full pool throws `no_space`.
 */
export interface LinkDriver {
  copy(layer: Layer, socket: string, options: CopyOptions): Promise<void>
  /** The disk is on another host, which calls `receive` for each stream that is opened. */
  send(
    layer: Layer,
    open: (isRelayed: boolean) => Promise<Duplex>,
    options: CopyOptions & { log(message: string): void },
  ): Promise<void>
  /** Leads a stream to the socket. A relayed one carries no data itself, and its relay ends with it. */
  receive(stream: Duplex, socket: string, isRelayed: boolean): Promise<void>
  /** Throws unless all that was written to a file is stored. */
  sync(file: DiskFile): Promise<void>
}
