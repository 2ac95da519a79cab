import type { ReadOnlyDisk } from '../../system/nbd/server.ts'
import type { Inventory, InventoryVm } from '../inventory.schema.ts'
import type { SourceError } from './source.errors.ts'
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
  /** In a running VM, those that are set to connect are also connected at once. */
  adapters?: readonly { key: number; startConnected: boolean }[]
}

/** Each sign of change can miss one: real inventories have constant content IDs, and versions older than the last boot. */
export interface SourceStatus extends Pick<InventoryVm, 'name' | 'instanceUuid' | 'power'> {
  hasTools: boolean
  bootedAt: string | null
  /** Changes with anything that VMware reports, including edits and snapshots. */
  revision: string
  /** Covers only the base files of the disks, so edits and snapshots leave it as it is. */
  baseStamp: string
  /** For each disk, the IDs of its files from the current one down to the base. Empty where none is reported. */
  contentIds: string[][]
}

export type SourceUse = 'shutDown' | 'powerOn' | 'reconfigure' | 'snapshot' | 'export' | 'readFiles' | 'readChanges'

export interface SourceAccess {
  /** The error with which each use would fail. `readFiles` is about the base files, whatever snapshots there are. */
  cannot: { [Use in SourceUse]?: SourceError | undefined }
  /** The VM runs the vCenter that this connection talks to. */
  isServer: boolean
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
  /** Asks for the privileges on this VM, and reaches its host and its files. It changes nothing, and the VM may run. */
  access(vmId: string, signal: AbortSignal): Promise<SourceAccess>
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

  /** The disks of a VM that is off, or those of a snapshot. `signal` also ends the reading. An urgent one does not queue behind others. */
  exportDisks(
    vmId: string,
    snapshotId: string | null,
    signal: AbortSignal,
    options?: { isUrgent: boolean },
  ): Promise<ExportLease>
  /** Ends the exports of this VM that the source's user has left behind, so that leases need not be recorded. */
  abortExports(vmId: string, signal: AbortSignal): Promise<void>

  /** A disk without a parent, on VMFS or NFS, of a VM that is off. Each read is one request, until `signal`. */
  openFlatDisk(vmId: string, diskKey: number, signal: AbortSignal): Promise<ReadOnlyDisk>
  /** The same, or else the file below its snapshots, which lacks all later writes. A host may keep that locked. */
  openBaseDisk(vmId: string, diskKey: number, signal: AbortSignal): Promise<ReadOnlyDisk>
  /** By disk key. A disk whose changes are not tracked has none. */
  changeIds(vmId: string, snapshotId: string, signal: AbortSignal): Promise<Map<number, string>>
  /** What was written since `changeId`, zeros included, in ascending order: up to a snapshot, or in a VM that is off. */
  changedAreas(
    vmId: string,
    diskKey: number,
    changeId: string,
    signal: AbortSignal,
    snapshotId?: string,
  ): Promise<DiskArea[]>

  /** Logs out. */
  close(): Promise<void>
}

export interface SourceDriver {
  /** The certificate that a server presents. Nothing is sent to it. */
  certificate(address: string, signal: AbortSignal): Promise<VmwareCertificate>
  connect(config: SourceConfig): SourceConnection
}
