import type { Readable } from 'node:stream'
import type { ByteRange } from '../core/lib/block-map.ts'
import type { Parser, ReadPart } from '../core/parsers/parser.ts'
import type { Provisioning } from '../model/vms/provisioning.schema.ts'
import type { ClaimDriver } from './claims/pool-claims.port.ts'
import type { ForeignDisk } from './content/foreign-disk.rules.ts'
import type { Remedy } from './content/remedy.rules.ts'
import type { Extent } from './content/vmdk/descriptor.rules.ts'
import type { LayerDriver, StateDriver } from './driver/layer.driver.ts'
import type { PoolMirror } from './mirrors/mirror.schema.ts'
import type { DiskFile } from './storage.port.ts'
import type { BootFirmware } from './storage.schema.ts'
import type { StoredPool } from './storage.store.ts'
import type { Span } from './tracking/tracking.port.ts'
import type { VolumeWriter } from './volumes/layer.port.ts'

export interface Space {
  capacityBytes: number
  availableBytes: number
  /** The part of `availableBytes` that the recycle bin uses. Drivers do not know it. */
  binBytes?: number
  /** All volumes are fully allocated, so none needs more space while its VM writes. */
  isThick?: boolean
  /** The last attempt to use the new space of an enlarged disk failed. */
  growthFailed?: true
  headerProblem?: string | undefined
  mirrors?: PoolMirror[] | undefined
}

/** The content of an image file, as read by the tool that knows the format; never trusted from the client. */
export interface ImageInfo {
  format: 'raw' | 'qcow2'
  virtualSizeBytes: number
  /** Space that the file uses on disk. */
  allocatedBytes: number
  /** True when it refers to another file (backing file, external data file): such an upload is refused. */
  refersToOtherFiles: boolean
}

export type { DiskFile }

/**
 * A volume, as its record describes it. `file` is its current file, which its VM writes to, when that is not the one
 * that it was created with: after a snapshot, or when another tool moved it.
 */
export interface VolumeRef {
  readonly id: string
  readonly config?: { readonly file?: DiskFile | undefined; readonly provisioning?: Provisioning | undefined }
}

/** The files of a volume: the current one and all of its backing files. */
export interface VolumeInfo {
  virtualSizeBytes: number
  allocatedBytes: number
  /** Each is the backing file of the one before. */
  files: string[]
  /** A missing backing file: without it, its data cannot be read. */
  missing: string | undefined
}

/** A file of a volume, and the file below it. */
export interface Layer {
  file: DiskFile
  base?: DiskFile | undefined
}

/** An uploaded file, which may have become an image by now. */
export interface UploadedFile {
  folder: 'uploads' | 'images'
  id: string
  /** Only this part, which is a file in an archive. */
  part?: FilePart | undefined
}

export interface FilePart {
  position: number
  sizeBytes: number
}

/** Bytes for the file with the index `file`. Without data, it only extends the file to `position`. */
export interface Piece {
  file: number
  position: number
  bytes: Buffer
}

/** Limits for a file that is created from an upload. */
export interface FreeSpace {
  /** Its length, including empty blocks. */
  sizeBytes: number
  /** Space for its data. */
  writtenBytes: number
}

export interface ConvertOptions {
  freeSpace: FreeSpace
  /** In bytes. */
  progress: (done: number, total: number) => void
  signal: AbortSignal
}

/** How streaming to an upload ended; only `complete` consumed the whole body. */
export type AppendEnd = 'complete' | 'broken' | 'too-large' | 'no-space'

/** A disk to copy from, possibly in a foreign format or in an archive. */
export interface DiskImage {
  path: string
  format: DiskFile['format'] | ForeignDisk['format']
  virtualSizeBytes: number
  /** This host has not written the file, so only the sandbox opens it. */
  isUploaded?: boolean | undefined
  part?: FilePart | undefined
  /** `path` is a VMDK descriptor, whose extents are these parts of the file that it names. */
  extents?: { path: string; parts: FilePart[] } | undefined
  /** The layer below such a descriptor. */
  parent?: DiskImage | undefined
}

/** A layer of a VMware disk in an archive. Its descriptor becomes the new upload `descriptorId`. */
export interface VmdkLayer {
  descriptorId: string
  extents: (Extent & { part: FilePart })[]
}

export interface TrackingSnapshot {
  volumeId: string
  /** The file that it was taken of. */
  path: string
  checkpoint: string
}

/** The snapshots behind `TrackingPort`. They include every completed write, also those in the host's page cache. */
export interface TrackingDriver {
  list(): Promise<TrackingSnapshot[]>
  take(file: DiskFile, checkpoint: string): Promise<void>
  compare(file: DiskFile, span: Span, signal: AbortSignal): Promise<ByteRange[]>
  /** A missing one is not an error. */
  remove(snapshot: TrackingSnapshot): Promise<void>
}

/**
 * The part that every pool has: volumes. The service derives names on disk from ids, never from user input. Data that
 * is reported as written is on disk. Running out of space throws `no_space`.
 */
export interface VolumeDriver {
  /** A live move into this pool allocates the full size of the volume: only offline copies skip empty blocks. */
  readonly storesZeros?: boolean
  /** The space of a deleted volume is reported as free only after a while. */
  readonly freesLate?: boolean
  /** Throws `unavailable` with the reason when the pool is not available (its file system is not mounted). */
  space(): Promise<Space>
  /** Absolute path of the file that a volume is created with; later it may be a link to the current one. */
  volumePath(volumeId: string): string
  /** The file that the hypervisor opens and writes to. */
  currentFile(volume: VolumeRef): DiskFile
  /** Makes a file available on this host, before tools read it. Without this method, they always are. */
  connect?(file: DiskFile): Promise<void>
  /** Lets this host connect a volume of another one, whose VM is being live migrated here, until `signal` is aborted. */
  admit?(volumeId: string, signal: AbortSignal): void
  /** Only pools that store files can create thick volumes. */
  createVolume(volumeId: string, sizeBytes: number, signal: AbortSignal, provisioning?: Provisioning): Promise<void>
  /** Full copy of a disk image, which may be in another pool, enlarged to `sizeBytes`; progress in bytes. */
  copyToVolume(
    source: DiskImage,
    volumeId: string,
    sizeBytes: number,
    progress: (done: number, total: number) => void,
    signal: AbortSignal,
    provisioning?: Provisioning,
  ): Promise<void>
  /** Whether `copyInstantly` works for this file of the pool. Without this method, it never does. */
  canCopyInstantly?(file: DiskFile): Promise<boolean>
  /** Creates an independent volume that shares the blocks of an unused file, until either is written to. */
  copyInstantly?(file: DiskFile, volumeId: string): Promise<void>
  /** Opens a file that no VM uses. All writes are stored when this resolves. */
  writeVolume(file: DiskFile, signal: AbortSignal, use: (writer: VolumeWriter) => Promise<void>): Promise<void>
  /** The same for another process: `use` makes one NBD connection and ends it, or throws. */
  serveVolume(file: DiskFile, signal: AbortSignal, use: (socket: string) => Promise<void>): Promise<void>
  /** Throws `illegal_state` when a running VM has it open. */
  growVolume(volume: VolumeRef, sizeBytes: number): Promise<void>
  /** To be called before a running VM enlarges a volume itself; returns the size to request from the VM. */
  allocate(volume: VolumeRef, sizeBytes: number): Promise<number>
  /** Deletes all of its files. A missing volume is not an error. */
  deleteVolume(volume: VolumeRef): Promise<void>
  /** Undefined when its current file is missing. */
  volumeInfo(volume: VolumeRef): Promise<VolumeInfo | undefined>
  listVolumeIds(): Promise<string[]>
  readonly layers: LayerDriver
  /** For pools that can compare snapshots of raw volumes. */
  readonly tracking?: TrackingDriver | undefined
  /** For pools that several hosts use. */
  readonly claims?: ClaimDriver | undefined
  /** The existing volumes with their current files, inferred from the files; used when records are lost. */
  findVolumes(): Promise<VolumeRef[]>
}

/** A pool that stores files too: images, and the uploads they are created from. */
export interface PoolDriver extends VolumeDriver {
  readonly layers: LayerDriver & StateDriver
  rootPath(): string
  /** The paths of files and folders that are no volumes, images or their parts, such as `backups`. */
  listOtherFiles(): Promise<string[]>
  /** The names in the folder `dump`, where Proxmox VE keeps its backups. */
  listDumps(): Promise<string[]>
  findDump(name: string): Promise<{ sizeBytes: number; content(): AsyncIterable<Buffer> }>
  imagePath(imageId: string): string
  /** A disk image to copy from. Throws `verification_failed` when it refers to other files. */
  diskImage(imageId: string): Promise<DiskImage>

  /** Bytes of the upload that are safely on disk. */
  uploadOffset(uploadId: string): Promise<number>
  /**
   * Streams `body` to the end of the upload from `offset`; the result always contains the offset that is on disk.
   * Throws `offset_mismatch` when `offset` is not the current end.
   */
  appendUpload(
    uploadId: string,
    offset: number,
    maxBytes: number,
    body: Readable,
  ): Promise<{ offset: number; end: AppendEnd }>
  deleteUpload(uploadId: string): Promise<void>
  listUploadIds(): Promise<string[]>
  /** Checksum in hexadecimal digits, SHA-256 by default; progress in bytes. */
  hashUpload(
    file: UploadedFile,
    progress: (done: number, total: number) => void,
    signal: AbortSignal,
    algorithm?: 'sha1' | 'sha256' | 'sha512',
  ): Promise<string>
  /** Throws `verification_failed` with the detected type when it is not a raw or qcow2 disk. */
  diskInfo(file: UploadedFile, signal: AbortSignal): Promise<ImageInfo>
  /**
   * The disk in a file of any format, to copy from. Throws `verification_failed` when there is none, or when it refers
   * to other files; `no_space` when the copy would need more than the limits allow.
   */
  foreignDisk(file: UploadedFile, options: ConvertOptions): Promise<DiskImage>
  /** An upload as a raw disk to copy from, without probing its format. */
  rawDisk(fileId: string): Promise<DiskImage>
  /**
   * A VMware disk to copy from, whose extents are in the upload `fileId` and were checked. The current layer comes
   * first. The caller deletes the descriptors, even after a failure.
   */
  vmdkDisk(fileId: string, layers: readonly [VmdkLayer, ...VmdkLayer[]]): Promise<DiskImage>
  /** A few bytes of a disk as its guest sees them; fewer at its end. Its header has to be checked first. */
  readDisk(disk: DiskImage, position: number, length: number, signal: AbortSignal): Promise<Buffer>
  /** Has the sandbox run one of `inspections` on an uploaded file, which it reads through `read`. */
  inspect<Input, Result>(inspection: Parser<Input, Result>, input: Input, read: ReadPart): Promise<Result>
  /** The content of a compressed stream. Reading it throws `verification_failed` when the data is damaged. */
  decompress(packed: AsyncIterable<Buffer>, signal: AbortSignal): Promise<AsyncIterable<Buffer>>
  /** Creates sparse uploads, which the caller deletes, even after a failure. Throws `no_space` beyond `freeSpace`. */
  writeUploads(
    fileIds: string[],
    pieces: AsyncIterable<Piece>,
    freeSpace: FreeSpace,
    signal: AbortSignal,
  ): Promise<void>
  /**
   * Copies an unused disk into the new upload `fileId`, as one file. Throws `no_space` when it would need more than the
   * limits allow. A VMDK file comes with its checksum, and is encrypted with `key`.
   */
  packDisk(
    source: DiskFile,
    fileId: string,
    format: 'qcow2' | 'vmdk',
    options: ConvertOptions,
  ): Promise<{ virtualSizeBytes: number; sha256?: string | undefined; key?: Buffer }>
  /** Creates an empty layer of a volume. Only one without a `base` can be thick. */
  createLayer(layer: Layer, sizeBytes: number, signal: AbortSignal, provisioning?: Provisioning): Promise<void>
  /** The bytes from `first` to `last`. */
  streamUpload(file: UploadedFile, first: number, last: number, key?: Buffer): Readable
  /** A few bytes, to detect the type of the file; fewer at its end. */
  readUpload(file: UploadedFile, position: number, length: number): Promise<Buffer>
  /** Firmware types that can boot the disk in it; undefined when that is not known. */
  bootFirmwareOf(file: UploadedFile, signal: AbortSignal): Promise<BootFirmware[] | undefined>
  /**
   * Creates the upload `targetId` by converting another one, which is not changed. Throws `verification_failed` when
   * its content is unusable, `no_space` when there is no space for the new one.
   */
  convertUpload(uploadId: string, targetId: string, remedy: Remedy, options: ConvertOptions): Promise<void>
  /** Turns a verified upload into an image (rename). Idempotent. */
  promoteUpload(uploadId: string, imageId: string): Promise<void>
  /** Bytes of the file. */
  sizeOfUpload(file: UploadedFile): Promise<number>
  deleteImage(imageId: string): Promise<void>
  listImageIds(): Promise<string[]>
}

/** Opens the pool that a record describes. */
export type OpenPool = (pool: StoredPool) => VolumeDriver | PoolDriver

export const hasFiles = (driver: VolumeDriver | PoolDriver): driver is PoolDriver => 'appendUpload' in driver
