import type { ResourceRef } from '../core/api/common.schema.ts'
import type { Obstacle } from '../core/api/obstacle.schema.ts'
import type { Requestor } from '../core/api/ports.ts'
import type { InProject } from '../core/api/project-id.ts'
import type { TaskContext } from '../core/tasks/task-engine.ts'
import type { DiskLimits } from '../model/hardware/hardware.schema.ts'
import type { Provisioning } from '../model/vms/provisioning.schema.ts'
import type { ArchivePort } from './archive/archive.port.ts'
import type { BinPort } from './bin/bin.port.ts'
import type { ClaimPort } from './claims/claims.port.ts'
import type { ExportPort } from './export/export.port.ts'
import type { VolumeMovePort } from './migration/move.port.ts'
import type { BootFirmware, Pool, Volume } from './storage.schema.ts'
import type { TrackingPort } from './tracking/tracking.port.ts'
import type { CopyTask, LayerPort } from './volumes/layer.port.ts'

/** A file that the hypervisor opens as a disk. */
export interface DiskFile {
  path: string
  format: 'qcow2' | 'raw'
}

export interface VolumeForVm extends DiskFile {
  name: string
  isThick?: true
  /** Of the disk that used it last. */
  limits?: DiskLimits
  serial?: string
}

/** Volumes as the disks of VMs. */
export interface VolumePort {
  /** The volume's current file. Throws `not_found` / `illegal_state` when it does not exist or is not ready. */
  volumeForVm(volumeId: string): Promise<VolumeForVm>
  /** Throws `illegal_state` when another host holds the volume, or the former cluster of this one may use it. */
  refuseDisputed(volumeId: string): Promise<void>
  /** From memory, for lists. Undefined when the volume does not exist. */
  describeVolume(volumeId: string): Volume['config'] | undefined
  /** Whether one of these volumes is in an encrypted pool. */
  isAnyEncrypted(disks: readonly { volumeId: string }[]): Promise<boolean>
  /** Stores the limits and the serial number of a disk with its volume, so that the next disk with this volume gets them. */
  keepSettings(volumeId: string, settings: { limits: DiskLimits | undefined; serial: string }): Promise<void>
  /**
   * Throws `illegal_state` when a file of the volume is missing, so that its VM would start with older data or none.
   * `named` is the file that the VM used last.
   */
  refuseIncomplete(volumeId: string, named: DiskFile | undefined): Promise<void>
  /** Reports the file that the hypervisor uses for a volume, which can be changed outside this service. */
  noteCurrentFile(volumeId: string, file: { path: string; format: 'qcow2' | 'raw' }): Promise<void>
  /**
   * Creates a volume as part of the caller's task. The record is persisted in the phase `creating` with its `owner`
   * (the VM) before the file exists, so that a crash leaves nothing behind. Throws `no_space` early when the pool is
   * too small for the initial data, `name_taken` for a duplicate name. Without `poolId` the host's own pool is used.
   */
  createVolume(
    input: {
      /** Generated when absent. */
      id?: string
      name: string
      sizeBytes: number
      imageId: string | null
      /** Instead of an image: an export of this size to copy, as `nbd+unix:///NAME?socket=PATH`. */
      nbdUri?: string | undefined
      poolId?: string | undefined
      provisioning?: Provisioning | undefined
      owner: ResourceRef
    },
    task: TaskContext,
  ): Promise<{ id: string }>
  /** Deletes record and file for good; does nothing when the volume does not exist, or is in the recycle bin. */
  deleteVolume(volumeId: string): Promise<void>
  /** Volumes created for `ownerId` (a VM), to clean up after an interrupted creation. */
  volumesOwnedBy(ownerId: string): Promise<string[]>
}

/** The volumes of replicas, which no VM has open. */
export interface ReplicaVolumePort {
  /** Does nothing if it is large enough. */
  growVolume(volumeId: string, sizeBytes: number): Promise<void>
  /** Forgets which resource it was created for. */
  disownVolume(volumeId: string): Promise<void>
}

export interface ImageForVm {
  name: string
  path: string
  kind: 'iso' | 'disk'
  virtualSizeBytes: number
  /** Firmware types that can boot it, if known. */
  bootFirmware?: BootFirmware[] | undefined
  /** The volume label of an ISO, if known. */
  label?: string | undefined
}

/** The images of the catalogue. Each project downloads its own. Both throw `invalid_request` for an unknown name. */
export interface CloudImagePort {
  /** The id of the newest image that was downloaded for this entry, whatever it is named now. */
  find(name: string, project: InProject): Promise<string | undefined>
  /** The same after downloading it if necessary. The download is a task of its own, which others may share. */
  obtain(name: string, project: InProject, by: Requestor, task: TaskContext): Promise<string>
}

/** ISO and disk images. */
export interface ImagePort {
  readonly cloudImages: CloudImagePort
  /** Path of an ISO or disk image. Throws `not_found`, even if only other hosts have it. */
  imageForVm(imageId: string): Promise<ImageForVm>
  /** The same for an image that any host of the cluster has. */
  describeImage(imageId: string): Promise<Omit<ImageForVm, 'path'>>
  /**
   * Copies an image to this host if only others have it, as part of the caller's task or in one of its own. Returns the
   * id of the local copy, which VMs refer to.
   */
  bringImage(imageId: string, task?: CopyTask & Pick<TaskContext, 'log'>): Promise<string>
  /** The user-visible id (that of the original) of an image that a VM refers to. */
  shownImage(imageId: string): string
  /** The id of the local copy of an image; unchanged when there is none. */
  imageHere(imageId: string): string
}

/** Storage pools. */
export interface PoolPort {
  /** The pool that volumes are created in by default. */
  localPoolId(): string
  /** The pools that this host uses. */
  listPools(): Promise<Pool[]>
  /**
   * Throws `not_found` when this host has no such pool, `invalid_request` when the pool does not support such volumes.
   */
  requirePool(poolId: string, provisioning?: Provisioning): void
  /** Throws `no_space` when a pool has only the reserve for running VMs left. */
  refuseFull(poolId: string): Promise<void>
  /** The pools of all hosts that are on disks, with the ids of the disks. */
  poolsOnDisks(): Promise<{ ref: ResourceRef; disks: readonly string[]; isOwn: boolean }[]>
}

/** Pools as a place for other files. */
export interface PoolDirectoryPort {
  /** The top directory of a pool. Throws `unavailable` while it is offline, `invalid_request` if it stores no files. */
  directoryOf(poolId: string): Promise<string>
}

/** A shared pool, as of this host's last check. It is `connecting` until the first one has ended. */
export interface PoolAccess {
  readonly id: string
  readonly name: string
  readonly status: 'online' | 'offline' | 'connecting'
}

export interface PoolLossPort {
  /** Why a pool could not be used after these hosts have failed, because its copies are on their disks. */
  whyLostWith(poolId: string, hostIds: readonly string[]): Promise<string | undefined>
}

export interface PoolAccessPort {
  /** From memory. A change emits an event of the pool. */
  sharedPools(): PoolAccess[]
}

export interface PoolSpacePort {
  /** The free space of a pool above the reserve for running VMs. */
  spareBytesIn(poolId: string): Promise<number>
}

/** The storage interface that VMs use. */
export interface StoragePort extends VolumePort, ImagePort, PoolPort, PoolAccessPort, PoolLossPort {
  readonly archives: ArchivePort
  readonly bin: BinPort
  readonly claims: ClaimPort
  readonly exports: ExportPort
  readonly layers: LayerPort
  readonly tracking: TrackingPort
  readonly moves: VolumeMovePort
  /**
   * Deletes files in this host's pools of volumes and images that were deleted, or have moved to another host. After the
   * first call, which says that their users are known, storage also does it periodically. Never rejects.
   */
  collectGarbage(): Promise<void>
}

/** Storage that is replicated across the disks of several hosts. */
export interface CopiesPort {
  /** Messages: what blocks rebooting a host with such disks, and how a reboot affects VMs. */
  copies(): Promise<{ obstacles: Obstacle[]; warnings: string[] }>
  /** Suppresses rebuilding the copies on this host's disks during a planned downtime. */
  setPlannedDowntime(isAbsent: boolean): Promise<void>
}

/** Storage on this host that other hosts depend on. */
export interface NeededPort {
  /** Why it cannot leave the cluster now, as messages that say what to do. */
  whyNeeded(): Promise<string[]>
}
