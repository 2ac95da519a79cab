import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { ReadOnlyDisk } from '../../system/nbd/server.ts'
import type { BootStage } from './boot-stage.rules.ts'

/** The parts of the host that only incoming VMs use. */
export interface IncomingDriver {
  /** A switch without an uplink, through which guests do not reach the host either. Idempotent. */
  addTestBridge(name: string): Promise<void>
  testBridges(): Promise<string[]>
  removeTestBridge(name: string): Promise<void>
  /** Of a VM in its first run. `readBytes` tells how much it has read from its disks. */
  bootStage(vm: { id: string; name: string; config: VmConfig }, readBytes: () => Promise<number>): Promise<BootStage>
  /** The NBD socket that only the QEMU of this VM may open. */
  socketOf(vmId: string): string
  /** Serves disks by their names on that socket. */
  serve(vmId: string, disks: Map<string, ReadOnlyDisk>): Promise<AsyncDisposable>
}
