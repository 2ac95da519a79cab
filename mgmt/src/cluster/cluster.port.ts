import type { Duplex, Readable } from 'node:stream'
import type { Cluster } from './cluster.schema.ts'

/** This host's cluster. */
export interface ClusterPort {
  get(): Promise<Cluster>
  /** Whether changes are possible, and this host votes on them if it is a voting host. */
  takesPart(): Promise<boolean>
}

/** Known hosts: those of the cluster of this host, and others on the network. */
export interface NeighbourPort {
  hostsAround(): Promise<{ id: string; name: string; isRunning: boolean; isMember: boolean }[]>
}

/** The other hosts of the cluster. */
export interface PeerPort {
  /** Sends `length` bytes with PUT, as this host. Gives the response, and throws the error that the other host names. */
  send(hostId: string, path: string, body: Readable, length: number, signal: AbortSignal): Promise<unknown>
}

/** Where a stream of another host wants to go. Its certificate has proved which host that is. */
export interface PeerStream {
  readonly hostId: string
  readonly path: string
}

/** Connections between hosts for other protocols than HTTP. */
export interface StreamPort {
  /** Opens one to another host. Rejects with `unavailable`. It ends when `signal` is aborted. */
  openStream(hostId: string, path: string, signal: AbortSignal): Promise<Duplex>
  /** Serves those that other hosts open, instead of the previous `serve`. */
  serveStreams(serve: (stream: Duplex, from: PeerStream) => void): void
}
