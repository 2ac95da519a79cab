import type { VmRestore } from '../../backups/catalog/restore.schema.ts'
import type { DiskSource } from '../../backups/repository.port.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Amounts } from '../../core/quotas/quota.schema.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { ReturningVm } from '../../model/vms/returning.rules.ts'
import type { PowerState, VmConfig } from '../../model/vms/vm.schema.ts'
import type { BackupRef, BootTestResult } from '../backup/backup.port.ts'
import type { Checkpoint } from '../backup/checkpoint.store.ts'
import type { Contents, Manifest } from '../backup/contents.rules.ts'
import type { BackupDriver, Capture, Changes } from '../backup/driver/backup.driver.ts'
import type { FormerAddresses, VmListing } from '../backup/origin.schema.ts'
import type { Exported } from '../backup/restore/exports.ts'
import type { SiteGate } from '../context/start-gate.ts'
import type { VolumeDisk } from '../context/vm.disks.ts'
import type { VmLocks } from '../context/vm.locks.ts'
import type { PlannedVm } from '../power/start.rules.ts'
import type { Caller } from '../restrictions/restrictions.ts'
import type { TestVm } from '../test-vms/test-vm.ts'
import type { Belonging } from '../vm.port.ts'
import type { START_LOCKS } from '../vm.rules.ts'
import type { StoredVm } from '../vm.store.ts'

/** All that standby VMs, replication and recovery plans need of VMs. */

export type { Caller, Changes, Checkpoint, ReturningVm, SiteGate, StoredVm, VolumeDisk }

export interface RecoverableVmPort {
  find(id: string): StoredVm | undefined
  require(id: string): StoredVm
  /** Undefined for a VM that is deleted, or belongs to another host. */
  own(id: string): StoredVm | undefined
  /** Of all hosts. Throws `unavailable` until they are read. */
  all(): Iterable<StoredVm>
  /** Without those that are being removed. */
  remainingDisks(config: VmConfig): VmConfig['disks']
  hasSnapshots(id: string): boolean
  /** The security groups, jobs and rules that it has to be in again when it returns. */
  listingsOf(vm: StoredVm): Promise<VmListing[]>
  /** As last reported. `isOffNow` and `readPower` ask the hypervisor. */
  isOff(id: string): boolean
  isOffNow(id: string): Promise<boolean>
  readPower(id: string): Promise<PowerState | undefined>
  /** Calls `listener` for each VM of this host now, and whenever the hypervisor reports a change. */
  follow(listener: (id: string) => unknown): void
  onDeletion(cleanUp: (id: string) => Promise<void>): void
  /** Has what `onDeletion` deletes come back with a VM from the recycle bin. `name` is stored. */
  keepInBin(name: string, belonging: Belonging): void
  /** Waits for the hypervisor. */
  whenKnown(): Promise<unknown>
  /** Resolves when the temporary VMs and exports that a crash has left are gone. Throws without the hypervisor. */
  whenRecovered(): Promise<void>
  readonly control: VmControl
  readonly captures: VmCaptures
  readonly backups: BackupReader
  readonly copies: VmCopies
}

/** Operations on the VMs of this host. */
export interface VmControl extends Pick<VmLocks, 'assertCan' | 'task'> {
  /** How long a guest may take to shut down, by default. */
  readonly shutdownMs: number
  /** Without admission control. */
  start(id: string, by: Requestor): Promise<Task>
  /** Unlocks the VM of `task`. False when the VM was stopped in the meantime. */
  shutDown(id: string, task: TaskContext, ms: number): Promise<boolean>
  stop(id: string): Promise<void>
  setConnected(id: string, nicId: string, connected: boolean): Promise<unknown>
  setStartLock(id: string, lock: keyof typeof START_LOCKS | undefined): void
  hasStartLock(id: string): boolean
  /** Throws `in_use` when linked clones depend on its disks. */
  refuseOriginal(vm: StoredVm): Promise<void>
  /** With its volumes. */
  remove(id: string, by: Requestor): Promise<Task>
  removeKeepingVolumes(vm: StoredVm, task: TaskContext): Promise<void>
}

export interface CaptureRequest {
  disks: readonly VolumeDisk[]
  checkpoint: string
  since: Checkpoint | undefined
  /** What to do with the snapshots by which pools track raw volumes. `compare` takes one too. */
  snapshots: 'none' | 'take' | 'compare'
  quiesce: boolean
  signal: AbortSignal
}

export interface VmCapture extends Pick<Capture, 'signal' | 'verify'> {
  sources: DiskSource[]
  carried: NonNullable<Checkpoint['carried']>
}

/** Frequent point-in-time views of the disks of a VM, which the caller has locked. */
export interface VmCaptures {
  /** Throws while its disks or its firmware state are not completely on this host. */
  refuseIncomplete(vm: StoredVm): Promise<void>
  /** Required while it is off. */
  prepareVolumes(vm: StoredVm): Promise<unknown>
  disksOf(vm: StoredVm): Promise<VolumeDisk[]>
  changesSince(vmId: string, disks: readonly VolumeDisk[], since: Checkpoint): Promise<Changes>
  capture(vm: StoredVm, request: CaptureRequest): Promise<VmCapture>
  /** If it fails, it is repeated in the background. */
  release(vmId: string): Promise<void>
  readonly checkpoints: {
    of(vmId: string): Promise<Checkpoint[]>
    add(vmId: string, checkpoint: Checkpoint): Promise<void>
    remove(vmId: string, id: string): Promise<void>
  }
  /** Removes the bitmaps, and the pools' snapshots of `snapshotted`, that no checkpoint refers to. */
  prune(vm: StoredVm, disks: readonly VolumeDisk[], snapshotted?: readonly VolumeDisk[]): Promise<void>
  manifestOf(vm: StoredVm, disks: readonly Pick<DiskSource, 'name' | 'sizeBytes'>[]): Promise<Manifest>
  /** Changes whenever the firmware state does. */
  firmwareVersion(vmId: string): Promise<string>
  /** `scratchId` names its temporary files. */
  packFirmware(vmId: string, scratchId: string): Promise<Contents['firmware']>
}

/** The settings and the disks in the backup of a VM. */
export interface BackupReader extends Pick<BackupDriver, 'measureChanges' | 'writeChanges'> {
  readContents(backup: BackupRef, signal: AbortSignal): Promise<Contents>
  withExport<T>(id: string, backup: Exported, task: TaskContext, use: (socket: string) => Promise<T>): Promise<T>
  /** Rethrows the failure to copy a disk, so that `withExport` adds the reason. */
  explainUnreadable(diskNumber: number, task: TaskContext): (cause: unknown) => never
}

/** The settings of a VM, with volumes that no VM has yet. */
export interface VmCopy {
  contents: Contents
  volumeOf(diskId: string): string
}

/** What this site has decided for a copy. Its contents do not choose any of it. */
export interface Arrival {
  projectId: string
  /** The project is created with this name unless it exists. */
  newProjectName: string | undefined
  /** The security groups that it is in from its first start. */
  groupIds: readonly string[]
  /** Other resources that name it again. */
  listings: readonly VmListing[]
  isDisconnected: boolean
  omittedMacs: string[]
  /** It has got other addresses. Its adapters are connected when its guest agent has run the `commands`. */
  addresses: { former: FormerAddresses; commands: string[] } | undefined
}

export interface PlannedCopy {
  id: string
  name: string
  notes: readonly string[]
  vm: PlannedVm
  /** What it adds to the usage of its project. */
  amounts: Amounts
  /** Creates the VM in a task, and calls `onReady` before it starts. Undoing the creation leaves the volumes. */
  create(how: { title: string; by: Requestor; onReady(): Promise<void> }): Promise<void>
}

export interface PlannedReplacement {
  vm: PlannedVm
  notes: readonly string[]
  /** Calls `onHandedOver` as soon as the volumes are the VM's. Its former ones stay, detached. */
  carryOut(task: TaskContext, onHandedOver: () => Promise<void>): Promise<void>
}

export interface CopyTest extends Pick<TestVm, 'task' | 'onStarted' | 'onResult'> {
  seconds: number
  /** Ends the test without an error. */
  end: AbortSignal
  /** Without it, the VM is in the default project and in no security group. */
  arrival?: Arrival | undefined
  /** Without it, the VM has no network adapters. */
  networks?: TestNetworkChoice | undefined
  /** Runs in the task, which has taken its locks. */
  prepare(task: TaskContext): Promise<VmCopy['volumeOf']>
  /** Can change the overlays before the VM starts. */
  onOverlays?(overlayOf: VmCopy['volumeOf'], task: TaskContext): Promise<void>
}

export interface TestNetworkChoice {
  /** Tests with the same key share their temporary bridges. */
  key: string
  /** By the name of the source's network. Unless it is one for tests, a temporary bridge stands in for it. */
  networkFor(name: string): { networkId: string; isForTests: boolean } | undefined
}

/** Turns copies into VMs. Planning throws what would prevent that, and changes nothing. */
export interface VmCopies {
  /** Throws unless this host has the pool. */
  checkPool(poolId: string | undefined): Promise<{ storesFiles: boolean }>
  plan(copy: VmCopy & { arrival: Arrival }, wanted: VmRestore, by: Caller): Promise<PlannedCopy>
  /** The dry run of a start after those of `earlier`, without admission control. */
  checkStart(vm: PlannedVm, earlier: readonly PlannedVm[]): Promise<void>
  /** For a VM of this cluster, which gets the volumes on the host `hostId`, and keeps its id and its place. */
  planReplacement(copy: VmCopy, vm: StoredVm, wanted: VmRestore & { hostId: string }): Promise<PlannedReplacement>
  /** Runs a temporary VM on overlays. */
  test(contents: Contents, test: CopyTest): Promise<{ task: Task; vmId: string }>
  /** Also waits until the guest has its new addresses. `bootSeconds` applies to a guest without an agent. */
  watchBoot(
    vmId: string,
    guest: { hasAgent: boolean; bootSeconds: number },
    signal: AbortSignal,
  ): Promise<Omit<BootTestResult, 'screenshot'>>
  screenshot(vmId: string): Promise<Buffer>
  removeUnusedBridges(): Promise<void>
}
