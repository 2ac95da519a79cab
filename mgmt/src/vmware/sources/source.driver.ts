import type { ReadOnlyDisk } from '../../system/nbd/server.ts'
import type { Inventory, InventoryVm } from '../inventory.schema.ts'
import type { SourceConfig, VmwareCertificate, VmwareFinding, VmwareProduct } from './source.schema.ts'

/**
 * VMs and snapshots are identified by their managed object IDs (`vm-42`), and devices by their keys. Whatever the
 * server refuses or fails to do is a `SourceError` (`source.errors.ts`).
 */

export interface DiskArea {
  offset: number
  length: number
}

export interface DiskChunk {
  offset: number
  /** At most 1 MiB, and only valid until the next chunk is requested. */
  data: Buffer
}

export interface ExportedDisk {
  readonly key: number
  readonly sizeBytes: number
  /**
   * The disk with its parents merged, in ascending order; whatever is left out is zeros. It ends without an error only if the disk is
   * complete, and cannot be resumed. `pace` is awaited for the compressed bytes, as they arrive.
   */
  read(pace?: (bytes: number) => Promise<void>): AsyncIterable<DiskChunk>
}

/** Renews itself, and keeps the VM from being powered on, until it is disposed of. */
export interface ExportLease extends AsyncDisposable {
  readonly disks: readonly ExportedDisk[]
}

export interface SourceSnapshot {
  id: string
  name: string
}

export interface VmChanges {
  notes?: string
  changeTracking?: boolean
  adapters?: readonly { key: number; startConnected: boolean }[]
}

export interface SourceStatus {
  power: InventoryVm['power']
  hasTools: boolean
  /** A VM that is off and has the same stamp has the same disks. Snapshots may change the stamp too. */
  stamp: string
}

/** One vCenter or ESXi host. It logs in at the first call, and again when its session has expired. */
export interface SourceConnection {
  product(signal: AbortSignal): Promise<VmwareProduct>
  /** Tries each host, privilege and way of reading disks, and changes nothing. */
  check(signal: AbortSignal): Promise<VmwareFinding[]>
  inventory(signal: AbortSignal): Promise<Inventory>
  /** The VM as it is now. */
  vm(vmId: string, signal: AbortSignal): Promise<InventoryVm>

  status(vmId: string, signal: AbortSignal): Promise<SourceStatus>
  /** Asks the guest through VMware Tools, and does not wait. Like the next two, it accepts a VM that is in that state. */
  shutDown(vmId: string, signal: AbortSignal): Promise<void>
  powerOff(vmId: string, signal: AbortSignal): Promise<void>
  powerOn(vmId: string, signal: AbortSignal): Promise<void>
  reconfigure(vmId: string, changes: VmChanges, signal: AbortSignal): Promise<void>

  snapshots(vmId: string, signal: AbortSignal): Promise<SourceSnapshot[]>
  /** Without memory. Record the name first: after a crash, it is all that identifies the snapshot. */
  createSnapshot(vmId: string, name: string, signal: AbortSignal): Promise<SourceSnapshot>
  /** Removes the snapshots of that name, if there are any, and waits until the disks are consolidated. */
  removeSnapshots(vmId: string, name: string, signal: AbortSignal): Promise<void>

  /** The disks of a VM that is off, or those of a snapshot. `signal` also ends the reading. */
  exportDisks(vmId: string, snapshotId: string | null, signal: AbortSignal): Promise<ExportLease>
  /** Ends the exports of this VM that the source's user has left behind, so that leases need not be recorded. */
  abortExports(vmId: string, signal: AbortSignal): Promise<void>

  /** A disk without a parent, on VMFS or NFS, of a VM that is off. Each read is one request, until `signal`. */
  openFlatDisk(vmId: string, diskKey: number, signal: AbortSignal): Promise<ReadOnlyDisk>
  /** By disk key. A disk whose changes are not tracked has none. */
  changeIds(vmId: string, snapshotId: string, signal: AbortSignal): Promise<Map<number, string>>
  /** What was written since `changeId`, zeros included, in ascending order. The VM has to be off. */
  changedAreas(vmId: string, diskKey: number, changeId: string, signal: AbortSignal): Promise<DiskArea[]>

  /** Logs out. */
  close(): Promise<void>
}

export interface SourceDriver {
  /** The certificate that a server presents. Nothing is sent to it. */
  certificate(address: string, signal: AbortSignal): Promise<VmwareCertificate>
  connect(config: SourceConfig): SourceConnection
}
