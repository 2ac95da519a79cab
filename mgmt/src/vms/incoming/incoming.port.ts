import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { ReadOnlyDisk } from '../../system/nbd/server.ts'
import type { BootTestResult } from '../backup/backup.port.ts'
import type { ImportPlan } from '../import/plan.rules.ts'

/** A VM of another hypervisor, as it will be here. */
export interface IncomingVm {
  plan: ImportPlan
  folderId?: string | null | undefined
  resourcePoolId?: string | null | undefined
  template: boolean
}

export interface CopiedVm extends IncomingVm {
  /** In the order of the plan's disks. */
  volumeIds: readonly string[]
}

export interface IsolatedTest {
  /** Tests with the same key reach each other as they would on their networks, and reach nothing else. */
  networkKey: string
  /** The result is reported after this time, or as soon as a guest agent responds. */
  bootSeconds: number
  seconds: number
  /** Ends the test without an error. */
  end: AbortSignal
  requestor: string
  onCreated(vmId: string): void
  onResult(result: BootTestResult): Promise<void>
}

/** What an import has that nothing else may change. */
export interface ImportClaim {
  holder: ResourceRef
  volumeIds: readonly string[]
  /** A VM whose disks still read from its source. */
  streamingVmId: string | undefined
}

/** VMs whose disks are copied from another hypervisor. Until `create`, a copy is only volumes, which nobody can start. */
export interface IncomingVmPort {
  /** Resolves when the VMs that a crash has left incomplete are gone. Throws without the hypervisor. */
  whenRecovered(): Promise<void>
  /** Claims are kept in memory, by a key of the caller's choice. */
  claim(key: string, claim: ImportClaim | undefined): void
  /** Throws what would keep the VM from being created on this host. */
  check(vm: IncomingVm): Promise<void>
  /** The dry run of its start on this host, after those of `earlier`. */
  whyNotStart(vm: IncomingVm, earlier: readonly IncomingVm[]): Promise<ApiError | undefined>
  /** Runs a temporary VM on overlays of the volumes, and resolves when it has been deleted. */
  test(vm: CopiedVm, test: IsolatedTest): Promise<void>
  /** Temporary bridges that lead nowhere. Test VMs with the same `key` share them. */
  readonly testNetworks: {
    attach(key: string, vmId: string, networkId: string): Promise<{ bridge: string; vlan: number | string }>
    detach(vmId: string): Promise<void>
    removeUnused(): Promise<void>
  }
  /** With `isStreamed`, the volumes are empty, and `stream` has to follow. */
  create(vmId: string, vm: CopiedVm, options: { isStreamed: boolean; requestor: string }): Promise<void>
  exists(vmId: string): boolean
  /** Asks the hypervisor. Throws for a VM of another host. */
  isRunning(vmId: string): Promise<boolean>
  /** Accepts a VM that is on. */
  start(vmId: string, task: TaskContext): Promise<void>
  /** Serves the source's disks to the VM until its volumes have all of them. A repeated call continues. */
  stream(
    vmId: string,
    disks: readonly ReadOnlyDisk[],
    options: { starts: boolean; onStarted(): Promise<void> },
    task: TaskContext,
  ): Promise<void>
  /** Shuts a VM down, or with `force` stops it. Accepts one that is off. */
  stop(vmId: string, options: { force: boolean }, task: TaskContext): Promise<void>
  /** Disconnects its network adapters. */
  disconnect(vmId: string, task: TaskContext): Promise<void>
  /** Stops a VM of this host, and deletes it. */
  discard(vmId: string, options: { keepVolumes: boolean }, task: TaskContext): Promise<void>
}
