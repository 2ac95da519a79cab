import type { BackedUpVm, VmRestore, VmRestorePreview } from '../../backups/catalog/restore.schema.ts'
import type { BackupResult } from '../../backups/repository.port.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'

/** A backup on a target. */
export interface BackupRef {
  targetId: string
  backupId: string
}

export interface VmBackupRequest {
  targetId: string
  /** Stored with the backup, beside those that describe the VM and the consistency. */
  labels: Record<string, string>
  /** Ids that the VM does not have are ignored. */
  excludedDiskIds?: readonly string[] | undefined
  /** Freezes the file systems of a guest whose agent responds. */
  quiesce: boolean
  bytesPerSecond?: number | undefined
}

/** `offline`: the VM was off. `quiesced`: its file systems were frozen. `crash`: as after a power failure. */
export type Consistency = 'offline' | 'quiesced' | 'crash'

export interface VmBackupResult extends BackupResult {
  consistency: Consistency
}

export interface BootTestResult {
  /** `passed`: the guest agent responded. `unconfirmed`: the VM kept running, but has never had an agent. */
  status: 'passed' | 'unconfirmed' | 'failed'
  message: string
  seconds: number
  /** PNG; null when the VM had stopped. */
  screenshot: Buffer | null
}

/** Backup and restore of this host's VMs. All throw `ApiError` before they start a task, `locked` while a VM is busy. */
export interface VmBackupPort {
  /**
   * Starts the task `vm.backup`, which locks the VM and can be cancelled. `result` settles when the task has ended, and
   * rejects with its error.
   */
  backUp(
    vmId: string,
    request: VmBackupRequest,
    by: Requestor,
  ): Promise<{ task: Task; result: Promise<VmBackupResult> }>
  /** The VM that a backup contains. */
  describe(backup: BackupRef, signal: AbortSignal): Promise<BackedUpVm>
  /** Starts the task `vm.restore`. Call it on the host `hostId`, or with `replaceVmId` on the host of that VM. */
  restore(backup: BackupRef, wanted: VmRestore, by: Requestor): Promise<{ task: Task; vmId: string }>
  /** Throws what `restore` would before it starts its task, and changes nothing. */
  previewRestore(backup: BackupRef, wanted: VmRestore, by: Requestor): Promise<VmRestorePreview>
  /** Starts the task `vm.boot-test` on this host. `result` rejects when the VM could not be started at all. */
  bootTest(
    backup: BackupRef,
    options: { timeoutSeconds?: number | undefined },
    by: Requestor,
  ): Promise<{ task: Task; result: Promise<BootTestResult> }>
  /** Backups that VMs of any host were started from, and still read from. They must not be deleted. */
  neededBackups(): Promise<(BackupRef & { vmId: string })[]>
}
