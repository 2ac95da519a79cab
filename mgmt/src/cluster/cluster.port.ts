import type { Duplex } from 'node:stream'
import type { Cluster } from './cluster.schema.ts'

/** This host's cluster. */
export interface ClusterPort {
  get(): Promise<Cluster>
  /** Whether the cluster has quorum and, on a voting host, this host takes part in it. */
  takesPart(): Promise<boolean>
}

export interface SuccessorPort {
  /** Whether a member reports that quorum was forced without this host, whose records are then out of date. */
  isSuperseded(): Promise<boolean>
}

/** Known hosts: those of the cluster of this host, and others on the network. */
export interface NeighbourPort {
  hostsAround(): Promise<{ id: string; name: string; isRunning: boolean; isMember: boolean }[]>
}

export interface ContactPort {
  /** Whether another host responded to the last request of this one. */
  contactOf(hostId: string): { readonly responds: boolean }
}

/** The destination of a stream from another host, which is authenticated by its certificate. */
export interface PeerStream {
  readonly hostId: string
  readonly path: string
}

/** Connections between hosts for other protocols than HTTP. */
export interface StreamPort {
  /**
   * Opens one to another host, over the management network unless both hosts have the `network`. Rejects with
   * `unavailable`. It ends when `signal` is aborted.
   */
  openStream(hostId: string, path: string, signal: AbortSignal, network?: 'migration'): Promise<Duplex>
  /** Serves those that other hosts open, instead of the previous `serve`: those below `prefix`, or all others. */
  serveStreams(serve: (stream: Duplex, from: PeerStream) => void, prefix?: string): void
}
