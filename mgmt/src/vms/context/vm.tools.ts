import type { Requestor } from '../../core/api/ports.ts'
import type { Level } from '../../core/level/level.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { BinChange } from '../../storage/bin/bin.port.ts'
import type { StoragePort } from '../../storage/storage.port.ts'
import type { WindowsSetups } from '../customisation/windows/setup.store.ts'
import type { Layouts } from '../layout/layouts.ts'
import type { VmDriver, VmSpec } from '../vm.driver.ts'
import type { StoredVm, VmRecords } from '../vm.store.ts'
import type { StartGate } from './start-gate.ts'
import type { Checks } from './vm.checks.ts'
import type { SpecOf } from './vm.spec.ts'

/** What the steps of an operation work with. */
export interface StepTools {
  /** Puts the current cluster baseline into the definition, which is `spec` or follows from the record. */
  prepareCpu(record: StoredVm, spec?: VmSpec): Promise<void>
  /** `startVm` for a VM that a user has just created. */
  startNew(id: string): Promise<void>
  /** Calls `start` with the export of the backup that a VM still depends on. The copy continues once the VM is unlocked. */
  resumeRestore(id: string, start: (socket: string) => Promise<void>): Promise<void>
  /** Whether a snapshot or a revert of the VM has begun, and has been neither completed nor undone. */
  hasUnfinishedSnapshot(id: string): boolean
  /** Throws when a volume, an image or a network of the VM cannot be used. It does not ask the hypervisor. */
  checkReferences(vm: StoredVm): Promise<void>
  readonly gate: StartGate
  level: Pick<Level, 'current'>
  records: VmRecords
  driver: VmDriver
  storage: StoragePort
  /** How a VM should be defined; its disks stay in the files of its current definition. */
  specOf: SpecOf
  /** Records in storage which files the definition names, before it is removed. */
  noteFiles(vm: StoredVm): Promise<void>
  /** Makes the next start define the VM again, whatever its definition contains. */
  invalidateDefinition(id: string): void
  checks: Pick<Checks, 'volume'>
  layouts: Pick<Layouts, 'save' | 'forget'>
  windowsSetups: WindowsSetups
  /** Prepares the commit that moves a VM with these volumes into the recycle bin. Undefined when its deletion is final. */
  keepingVm(
    vm: StoredVm,
    deletion: { volumeIds: readonly string[]; by: Requestor },
    log: TaskContext['log'],
  ): Promise<BinChange | undefined>
  /** Deletes what other parts keep about a VM, such as its snapshots. */
  deleteDependents(vm: StoredVm): Promise<void>
  /** Throws `in_use` when a snapshot contains the volume. */
  refuseInSnapshot(volumeId: string): void
  /** Throws `illegal_state` when a snapshot contains the current file of a volume: its later data is missing. */
  refuseFrozen(volumeId: string, path: string): void
  /** Completes the removal of disks that the guest of a VM has released. */
  finishRemovals(id: string): Promise<void>
  /** After the firmware state of a VM was replaced: a failover must not combine the former one with the new disks. */
  replicateFirmware(id: string): Promise<void>
}
