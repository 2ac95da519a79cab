import type { Duplex } from 'node:stream'
import type { MemberPort } from '../core/api/peers.ts'
import type { Requestor } from '../core/api/ports.ts'
import type { Task } from '../core/tasks/task.schema.ts'
import type { Inventory } from '../host/hardware/inventory.schema.ts'
import type { MaintenancePort } from '../host/maintenance/maintenance.port.ts'
import type { HostPort, HostStatePort } from '../host/overview/host.port.ts'
import type { NewDisk, NewNic } from '../model/vms/device-config.schema.ts'
import type { Vm, VmAction, VmCreate, VmUpdate } from '../model/vms/vm.schema.ts'
import type { NetworkPort } from '../network/network.port.ts'
import type { VolumePort } from '../storage/storage.port.ts'
import type { VmMovePort } from '../vms/migration/migration.port.ts'
import type { Snapshot, SnapshotCreate, SnapshotRevert } from '../vms/snapshots/snapshot.schema.ts'
import type { HostSelfTest, SelfTestReport, SelfTestRun } from './self-test.schema.ts'

/** The use cases of VMs that the self-test exercises. They are the ones behind the API. */
export interface TestedVms {
  get(id: string): { vm: Vm; revision: number }
  create(wanted: VmCreate, by: Requestor): Promise<{ task: Task; vmId: string }>
  update(id: string, change: VmUpdate, revision: number, by: Requestor): Promise<unknown>
  remove(id: string, deleteVolumes: boolean, by: Requestor, how: { isFinal: boolean }): Promise<Task>
  power(id: string, action: VmAction, by: Requestor): Promise<Task>
  addDisk(id: string, disk: NewDisk, by: Requestor): Promise<Task>
  addNic(id: string, nic: NewNic): Promise<unknown>
  openConsole(id: string, which: 'serial', signal: AbortSignal): Promise<Duplex>
  readonly migration: Pick<VmMovePort, 'migrate' | 'options'>
  readonly snapshots: {
    list(vmId: string): Promise<{ snapshots: Snapshot[]; currentId: string | null }>
    take(vmId: string, wanted: SnapshotCreate, by: Requestor): Promise<Task>
    revert(vmId: string, id: string, how: SnapshotRevert, by: Requestor): Promise<Task>
  }
}

export interface SelfTestPorts {
  readonly vms: TestedVms
  readonly hardware: { get(hostId: string): Promise<Inventory> }
  readonly hosts: HostPort & HostStatePort
  readonly maintenance: MaintenancePort
  readonly storage: Pick<VolumePort, 'volumeForVm'>
  readonly networks: Pick<NetworkPort, 'attachment'>
  readonly peers: MemberPort
}

/** The self-test, for the API and the console menu. All throw `not_found`. */
export interface SelfTestPort {
  get(hostId: string): Promise<HostSelfTest>
  report(hostId: string): Promise<SelfTestReport>
  /** Its task fails when a check has failed. */
  run(hostId: string, options: SelfTestRun, by: Requestor): Promise<Task>
}
