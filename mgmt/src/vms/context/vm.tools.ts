import type { StoragePort } from '../../storage/storage.port.ts'
import type { WindowsSetups } from '../customisation/windows/setup.store.ts'
import type { Layouts } from '../layout/layouts.ts'
import type { VmDriver } from '../vm.driver.ts'
import type { StoredVm, VmRecords } from '../vm.store.ts'
import type { StartGate } from './start-gate.ts'
import type { Checks } from './vm.checks.ts'
import type { SpecOf } from './vm.spec.ts'

/** What the steps of an operation work with. */
export interface StepTools {
  /** Before each start: checks the pinning, and puts the current cluster baseline into the definition. */
  prepareCpu(record: StoredVm): Promise<void>
  readonly gate: StartGate
  records: VmRecords
  driver: VmDriver
  storage: StoragePort
  /** How a VM should be defined; its disks stay in the files of its current definition. */
  specOf: SpecOf
  /** Records in storage which files the definition names, before it is removed. */
  noteFiles(vm: StoredVm): Promise<void>
  /** Makes the next start define the VM again, whatever its definition contains. */
  invalidateDefinition(id: string): void
  checks: Pick<Checks, 'host' | 'volume'>
  layouts: Pick<Layouts, 'save' | 'forget'>
  windowsSetups: WindowsSetups
  /** Deletes what other parts keep about a VM, such as its snapshots. */
  deleteDependents(vm: StoredVm): Promise<void>
  /** Throws `in_use` when a snapshot contains the volume. */
  refuseInSnapshot(volumeId: string): void
  /** Throws `illegal_state` when a snapshot contains the current file of a volume: its later data is missing. */
  refuseFrozen(volumeId: string, path: string): void
  /** Completes the removal of disks that the guest of a VM has released. */
  finishRemovals(id: string): Promise<void>
}
