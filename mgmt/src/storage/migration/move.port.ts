import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { DiskFile } from '../storage.port.ts'

/** Moves of volumes between pools. */
export interface VolumeMovePort {
  /** Deletes what interrupted moves of volumes left behind. Needs the current users of volumes. */
  finishMoves(): Promise<void>
  /** Those of these volumes that are not in the pool yet. Throws when one of them cannot be moved there. */
  volumesToMove(volumeIds: readonly string[], poolId: string): Promise<string[]>
  /** Moves a volume to another pool, as part of the caller's task, which holds the volume. A running VM continues. */
  moveVolume(volumeId: string, to: { poolId: string }, task: TaskContext): Promise<void>
  /**
   * Removes all files of the volume from other pools of this host, before another host takes it over. Throws
   * `illegal_state` while it is still being moved, or VMs use them.
   */
  endMoves(volumeId: string): Promise<void>
  /**
   * Why a running VM with these volumes, or with copies of them in `poolId`, cannot move: two hosts would have them open
   * for a moment. Undefined when it can.
   */
  whyNotOnTwoHosts(volumeIds: readonly string[], poolId?: string): Promise<string | undefined>
}

/** What the record of a volume contains that is on another host now. */
export interface SentVolume extends Record<string, unknown> {
  poolId: string
  /** On the other host. */
  file: DiskFile
}

/** Copies of volumes in pools that only another host has, for VMs that move there. */
export interface TransferPort {
  /**
   * Copies a volume into such a pool, as part of the caller's task. Gives what its record has to contain when the other
   * host has got it. With `enlarge`, a running VM uses it: the other host creates an empty volume, which the hypervisor
   * fills. Both must have the same size, so the VM may have to enlarge its disk.
   */
  sendVolume(
    volumeId: string,
    to: { hostId: string; poolId: string; enlarge?: ((sizeBytes: number) => Promise<void>) | undefined },
    task: TaskContext,
  ): Promise<SentVolume>
  /**
   * Watches the pools of this host that running VMs of other hosts copy these volumes to, until `signal` is aborted.
   * Throws when one is offline, or has only the reserve for its own VMs left.
   */
  watchRoom(volumeIds: readonly string[], signal: AbortSignal): Promise<void>
  /** Has the other host delete such a copy, unless it is not decided yet which host has the VM. */
  abandonSent(volumeId: string): Promise<void>
}
