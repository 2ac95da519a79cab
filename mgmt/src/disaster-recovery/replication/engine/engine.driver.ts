import type { Duplex } from 'node:stream'
import type { DiskSource } from '../../../backups/repository.port.ts'

export interface ReplicaDisk {
  /** That of its `DiskSource`. */
  name: string
  /** A volume of this host, at least as large as the disk. */
  volumeId: string
  sizeBytes: number
}

/** A moment of the guest that the target has stored completely. */
export interface Commit {
  checkpoint: string
  /** ISO 8601. */
  capturedAt: string
  disks: ReplicaDisk[]
  /** A volume, empty at first, for the key that encrypts the blocks in the logs. */
  keyVolumeId?: string | undefined
}

/** A commit that can still be started. */
export interface Point {
  commit: Commit
  note: string | undefined
  isNewest: boolean
}

export interface PointList {
  /** Oldest first. `changedBytes` are those since the point before. */
  items: { timeMs: number; changedBytes: number }[]
  /** Of the undo logs. */
  sizeBytes: number
}

export interface ReplicaState {
  /** The newest one. Null until the first copy is complete: the volumes must not be started then. */
  commit: Commit | null
  /** The volumes equal `commit` only when no log is queued. */
  queuedLogs: number
  queuedBytes: number
  /** Opening the volumes costs more than a small cycle, so logs are applied in batches. */
  isApplyDue: boolean
  /** Commits were discarded, and `apply` has yet to take them out of the volumes. */
  isAhead: boolean
  isSealed: boolean
  /** The volumes that any of its commits needs. */
  volumeIds: string[]
}

export interface SendRequest {
  checkpoint: string
  /** The target's checkpoint. The `bitmap` and `changes` of a source cover at least all writes since. */
  base: string | null
  /** Those with neither `bitmap` nor `changes` are compared by hashes, and so are all without a `base`. */
  sources: DiskSource[]
  /** After compression. */
  bytesPerSecond?: number | undefined
}

export interface SendOperation {
  signal: AbortSignal
  /** Called after the last read. If it rejects, the target commits nothing. */
  verify(): Promise<void>
  /** About once a second, in bytes of the disks that have been dealt with. */
  progress?(done: number, total: number): void
}

export interface ReceiveRequest extends Commit {
  /** Letters, digits and `-`. */
  replicaId: string
  /** Committed together with the data, such as settings and firmware state; at most 8 MiB. Without it, the last one stays. */
  note?: string | undefined
  /** A test uses the volumes: changes are queued, and a transfer that needs a comparison fails with `in_use`. */
  isFrozen?: boolean | undefined
  /** For all logs of this replica. They never use the reserve of the local storage either. */
  maxQueuedBytes?: number | undefined
  /** For its undo logs. Without it, this commit gets none, and applying it discards the earlier points. */
  maxPointBytes?: number | undefined
}

export interface RestoreRequest {
  replicaId: string
  point: Commit
  /** For each volume of the point, an overlay or a copy of it. No log may have been applied since that was created. */
  copies: Record<string, string>
}

export interface RestoreOperation {
  signal: AbortSignal
  progress?: ((done: number, total: number) => void) | undefined
}

export interface Transfer {
  /** What was changed on the replica's disks. */
  changedBytes: number
  /** The same after compression. */
  sentBytes: number
  /** The names of the disks that were compared by hashes. */
  compared: string[]
}

/**
 * Carries the disks of a VM to a replica (adr/0163). `send` and `receive` take the two ends of a stream, and close them.
 * Calls reject with an `ApiError`, which quotes the other side's, or with the reason of their signal.
 */
export interface ReplicationEngine {
  /** Resolves when the target has committed. After a failure it may have, too: its `state` tells. */
  send(stream: Duplex, request: SendRequest, operation: SendOperation): Promise<Transfer>
  /**
   * Commits one log for all disks, or nothing. A volume that the last commit does not have is compared and written
   * directly, so a first copy resumes, and may begin with any content. Ends an earlier `receive` of the replica.
   * Throws `offset_mismatch` for another base, `illegal_state` when sealed, and `no_space` unless there is room to
   * apply the log together with all others of this host.
   */
  receive(stream: Duplex, request: ReceiveRequest, signal: AbortSignal): Promise<Transfer & { state: ReplicaState }>
  /** After a crash, this is right and the caller's records may be behind. */
  state(replicaId: string): Promise<ReplicaState>
  /** That of the newest commit. */
  note(replicaId: string): Promise<string | undefined>
  /**
   * Writes the queued logs to the volumes, and returns what these equal now. Required before they are read or one is
   * deleted. A damaged log is discarded with all later ones: that throws `verification_failed`, and `state` goes back.
   */
  apply(replicaId: string, signal: AbortSignal): Promise<{ commit: Commit | null; note: string | undefined }>
  points(replicaId: string): Promise<PointList>
  /** The last one at or before that time. */
  pointAt(replicaId: string, timeMs: number): Promise<Point | undefined>
  /** Brings other volumes to a point (adr/0198). The replica does not change. */
  restore(request: RestoreRequest, operation: RestoreOperation): Promise<void>
  /** Makes a point the newest commit, and discards the later ones for good. `apply` takes the volumes there. */
  rewind(replicaId: string, point: Commit, signal: AbortSignal): Promise<void>
  /** Discards the points whose blocks were overwritten before that time. */
  expire(replicaId: string, beforeMs: number): Promise<void>
  /** Sealing ends a running `receive`, and refuses further ones, also after a restart. A failover seals, then applies. */
  setSealed(replicaId: string, isSealed: boolean): Promise<void>
  /** Ends what runs, and deletes logs and state. The volumes stay, and the next `receive` is a first copy. */
  remove(replicaId: string): Promise<void>
  /** The replicas of which anything is stored. Starts no worker. */
  list(): Promise<string[]>
  close(): Promise<void>
}
