import type { ResourceRef } from '../core/api/common.schema.ts'
import type { Requestor } from '../core/api/ports.ts'
import type { Step } from '../core/kinds/transaction.ts'
import type { Task } from '../core/tasks/task.schema.ts'
import type { TaskContext } from '../core/tasks/task-engine.ts'
import type { Charge } from '../host/memory/budget.rules.ts'
import type { KilledVm } from '../host/memory/memory.schema.ts'
import type { BinUsagePort } from '../storage/bin/bin.port.ts'
import type { DiskFile } from '../storage/storage.port.ts'
import type { CopyTask } from '../storage/volumes/layer.port.ts'
import type { EvacuationPreview } from './migration/migration.port.ts'

/** Which VMs use a volume or an image, and how. */
export interface StorageUsagePort extends BinUsagePort {
  usersOfVolume(volumeId: string): ResourceRef[]
  /** VMs that have it in a snapshot, whether it is still one of their disks or not. */
  snapshotsOfVolume(volumeId: string): ResourceRef[]
  /** The file that has a volume as it was in a snapshot. Throws `not_found`, `invalid_request` and `illegal_state`. */
  volumeInSnapshot(volumeId: string, snapshotId: string): { vm: ResourceRef; title: string; file: DiskFile }
  /** True when a VM that uses it is running, or its state is unknown: its file must not be changed then. */
  volumeIsOpen(volumeId: string): boolean
  /** Enlarges a volume in use through its VM. Throws `illegal_state` when the VM cannot do it now. */
  growOpenVolume(volumeId: string, sizeBytes: number): Promise<void>
  /** The power state of the volume's VM. Throws `illegal_state` while that is changing or unknown. */
  stablePowerOf(volumeId: string): 'off' | 'running' | 'paused'
  /** Calls `copy` with a file that is a point-in-time image of a volume, while its VM continues to write. */
  copyFrozen(
    volumeId: string,
    copy: (file: DiskFile) => Promise<void>,
    task: CopyTask & Pick<TaskContext, 'log'>,
  ): Promise<void>
  usersOfImage(imageId: string): ResourceRef[]
}

/** Records of another part that are deleted with their VM, and come back with it from the recycle bin. */
export interface Belonging {
  /** As JSON; undefined when the VM has none. */
  save(vmId: string): Promise<unknown>
  /** The steps join the commit that creates the VM. `notes` say what does not come back. */
  restoring(vmId: string, saved: unknown): Promise<{ steps: Step[]; notes: string[]; committed?(): void }>
}

/** Which VMs use a network. */
export interface NetworkUsagePort {
  /** One reference per network adapter. */
  usersOfNetwork(networkId: string): ResourceRef[]
}

/** How many VMs a host has. */
export interface HostUsagePort {
  vmsOnHost(hostId: string): { total: number; running: number }
}

/**
 * Which VMs use a resource, for other features. Derived from the VMs' configuration, never stored twice. All methods
 * but `vmsOnHost` throw `unavailable` until that is loaded.
 */
export interface UsagePort extends StorageUsagePort, NetworkUsagePort, HostUsagePort {}

/** What VMs contribute to the memory budget of their host. */
export interface MemoryUsagePort {
  chargesOn(hostId: string): Charge[]
  killedOn(hostId: string): KilledVm[]
}

export interface RunningGuest {
  id: string
  name: string
  isPaused: boolean
  startPosition?: number | undefined
  memoryMiB?: number | undefined
}

/** Guests of a host, for its shutdown. */
export interface GuestPort {
  /**
   * Running VMs on this host, including those of other tools. Throws `unavailable` while the hypervisor does not
   * respond.
   */
  running(hostId: string): Promise<RunningGuest[]>
  /** Waits until the VMs that come to this host by post-copy are among `running`, or for `forMs`. */
  awaitArrivals(hostId: string, task: Pick<TaskContext, 'signal' | 'log'>, forMs?: number): Promise<void>
  /** `shutdown` asks the guest and may not return until it has shut down; `stop` forces it off. */
  act(vmId: string, action: 'resume' | 'shutdown' | 'stop'): Promise<void>
  /**
   * Starts those of these VMs that are off or shutting down, in their order. Resolves when all starts were attempted;
   * failures are in their tasks. Throws `unavailable` while the hypervisor does not respond.
   */
  startAgain(vmIds: readonly string[], signal: AbortSignal): Promise<void>
  /** Previews the evacuation of a host: what would happen to its running VMs, or to those in `vmIds`. */
  preview(
    hostId: string,
    options?: { vmIds?: readonly string[] | undefined; copyDisks?: boolean },
  ): Promise<EvacuationPreview[]>
  /**
   * Live migrates the running VMs of a host to other hosts, where possible. The log contains the new host of each, or
   * the reason why it stays.
   */
  moveRunning(
    hostId: string,
    options: { requestor: Requestor; copyDisks?: boolean },
    task: Pick<TaskContext, 'signal' | 'log' | 'progress'>,
  ): Promise<void>
  /**
   * Migrates the powered-off VMs of a host to other hosts, where possible, and starts those in `start` there. The log
   * contains the new host of each VM, or the reason why it was not migrated.
   */
  moveAway(
    hostId: string,
    options: { start: readonly string[]; requestor: Requestor; copyDisks?: boolean },
    task: Pick<TaskContext, 'signal' | 'log' | 'progress'>,
  ): Promise<void>
}

/** Creates VMs from archives, for the feature that downloads them. */
export interface ImportPort {
  /** `wanted` is the request that started the download. Returns the task that creates the VM. */
  importArchive(uploadId: string, wanted: Record<string, unknown>, requestor: Requestor): Promise<Task>
}

export interface RunningVm {
  id: string
  projectId: string
  /** Of its record. */
  revision: number
  cpus: number
  memoryMiB: number
  /** In Unix milliseconds, possibly on another host. */
  startedAt: number | null
}

export interface MeteringPort {
  /** The VMs of this host that are running, with the size that their guests have now. */
  runningVms(): RunningVm[]
}
