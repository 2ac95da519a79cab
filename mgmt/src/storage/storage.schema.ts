import { z } from 'zod'
import {
  Description,
  Id,
  listOf,
  Name,
  ProjectListQuery,
  ResourceRef,
  shownProject,
  Timestamp,
  wantedProject,
} from '../core/api/common.schema.ts'
import { open, refersTo } from '../core/api/field-marks.ts'
import { Provisioning } from '../model/vms/provisioning.schema.ts'
import { Firmware } from '../model/vms/vm.schema.ts'
import { NewPassphrase, Passphrase } from './encryption/encryption.schema.ts'
import { PoolMirror } from './mirrors/mirror.schema.ts'
import { POOL_TYPES, PoolSource, PoolSourceInput } from './types/source.schema.ts'

const PoolStatus = z.enum(['online', 'offline'])
const PoolAlert = z.enum(['none', 'warning', 'critical'])
export type PoolAlert = z.infer<typeof PoolAlert>

export const Pool = z.strictObject({
  id: Id,
  name: Name,
  config: z.strictObject({
    type: z.enum([...POOL_TYPES, 'directory', 'unknown']).meta({
      description:
        '`directory` is the pool on the system disk of a host; `unknown`, a type that only newer versions support',
    }),
    hostId: Id.meta({ description: 'the host that owns it or, for a shared pool, that added it' }),
    shared: z.boolean().meta({ description: 'available to all hosts' }),
    source: PoolSource.optional().meta({
      description: 'the underlying storage; absent for the pool on the system disk',
    }),
    description: Description.optional(),
    maintenance: z.boolean().optional().meta({ description: 'in maintenance mode: nothing new can be created in it' }),
  }),
  state: z.strictObject({
    phase: z.enum(['creating', 'ready', 'deleting']).optional(),
    status: PoolStatus,
    connecting: z
      .boolean()
      .optional()
      .meta({ description: 'it is new, and offline only because it is not connected yet' }),
    capacityBytes: z.number(),
    usedBytes: z.number(),
    availableBytes: z.number(),
    recycleBinBytes: z
      .number()
      .optional()
      .meta({ description: 'the part of `availableBytes` that the recycle bin uses' }),
    provisionedBytes: z.number().optional().meta({
      description: 'total provisioned size of all volumes; with thin volumes it can exceed the capacity',
    }),
    problem: z.string().nullable(),
    alert: PoolAlert.meta({
      description: 'severity of `problem`: `warning` from 80 % used, `critical` when VMs may pause or have lost access',
    }),
    growthProblem: z.string().optional().meta({ description: 'while it cannot use the new space of an enlarged disk' }),
    headerProblem: z.string().optional().meta({
      description:
        'while the header of an encrypted disk is damaged, or that of a shared disk cannot be copied to the host',
    }),
    content: z.array(z.enum(['volumes', 'images'])).meta({ description: 'the content types that it can store' }),
    default: z.boolean().meta({ description: 'used by default' }),
    taskId: Id.nullable().optional(),
    encrypted: z.boolean().optional().meta({ description: 'including all volumes, snapshots and images' }),
    locked: z.boolean().optional().meta({ description: 'offline until it is unlocked with its passphrase' }),
    mirrors: z.array(PoolMirror).optional().meta({ description: 'of a mirrored pool that is online' }),
    outdated: z.boolean().optional().meta({ description: 'offline, because a mirror has only an outdated disk' }),
    unlocksAutomatically: z
      .boolean()
      .optional()
      .meta({ description: 'its host stores a key that unlocks it automatically' }),
    hosts: z
      .array(
        z.strictObject({
          hostId: Id,
          status: PoolStatus,
          problem: z.string().nullable(),
          connecting: z.boolean().optional(),
        }),
      )
      .optional()
      .meta({ description: 'for a shared pool: its state on each host. Only complete in the list of pools' }),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Pool = z.infer<typeof Pool>

const CephKey = z
  .string()
  .trim()
  .regex(/^[A-Za-z0-9+/]{20,}={0,2}$/, 'copy the whole key, without its name')
  .max(255)
  .optional()
  .meta({ description: 'key of the user of an existing Ceph cluster; never returned' })

const allowMixedDisks = z.boolean().optional().meta({
  description: 'lets a Ceph pool have both hard disks and SSDs, which is otherwise refused',
})

export const PoolCreate = z.strictObject({
  name: Name,
  description: Description.default(''),
  source: PoolSourceInput,
  hostId: Id.optional().meta({ description: 'host that creates it; by default, the responding host' }),
  key: CephKey,
  passphrase: NewPassphrase.optional(),
  unlockAutomatically: z.boolean().optional().meta({
    description: 'store a second key on the host, to unlock the pool automatically; requires an encrypted system disk',
  }),
  allowMixedDisks,
})
export type PoolCreate = z.infer<typeof PoolCreate>

export const PoolUpdate = z.strictObject({
  name: Name.optional(),
  description: Description.optional(),
  maintenance: z.boolean().optional(),
  source: PoolSourceInput.optional().meta({
    description:
      'new address of the same storage: the server and directory of an NFS pool, or the monitors of an existing Ceph cluster',
  }),
  key: CephKey,
})
export type PoolUpdate = z.infer<typeof PoolUpdate>

export const PoolRemoval = z.strictObject({
  forget: z.enum(['true', 'false']).default('false').meta({
    description: 'remove an offline pool and the records of its volumes and images; the data in the pool is kept',
  }),
})

export const PoolDisks = z.strictObject({
  disks: z.array(z.string().min(1).max(255)).min(1).max(64).meta({ description: 'ids of blank disks of its host' }),
  passphrase: Passphrase.optional(),
  allowMixedDisks,
})
export type PoolDisks = z.infer<typeof PoolDisks>

/** A logical volume of another tool, in the volume group of a pool. */
export const OtherVolume = z.strictObject({
  name: z.string(),
  sizeBytes: z.number(),
  problem: z.string().nullable().meta({ description: 'why it cannot be imported now' }),
})
export type OtherVolume = z.infer<typeof OtherVolume>
export const OtherVolumeList = z.strictObject({ items: z.array(OtherVolume) })
export const VolumeImport = z.strictObject({ names: z.array(z.string().min(1).max(127)).min(1).max(1000) })

export const ImageKind = z.enum(['iso', 'disk'])
export type ImageKind = z.infer<typeof ImageKind>

export const BootFirmware = z.array(Firmware)
export type BootFirmware = z.infer<typeof Firmware>

/** Something to boot or copy from: an ISO, or a disk image (qcow2 or raw). Never written to by a VM. */
export const Image = z.strictObject({
  id: Id,
  name: Name,
  ...shownProject,
  config: z.strictObject({ description: Description }),
  state: z.strictObject({
    poolId: Id,
    poolIds: z.array(Id).optional().meta({ description: 'all pools that have it, including copies for other hosts' }),
    kind: ImageKind,
    format: z.enum(['iso', 'raw', 'qcow2']),
    sizeBytes: z.number().meta({ description: 'size of the file' }),
    virtualSizeBytes: z.number().meta({ description: 'size of the virtual disk' }),
    sha256: z.string().meta({ description: 'checksum of the uploaded file' }),
    label: z.string().optional().meta({ description: 'volume label of an ISO; absent when unknown' }),
    bootFirmware: BootFirmware.optional().meta({
      description: 'firmware types that can boot it; empty when it is not bootable, absent when unknown',
    }),
    usedBy: z.array(ResourceRef),
    taskId: Id.nullable(),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Image = z.infer<typeof Image>
export const ImageUpdate = z.strictObject({ name: open(Name).optional(), description: open(Description).optional() })
export const ImageList = listOf(Image)
export const ImageCopy = z.strictObject({ poolId: Id })

export const Volume = z.strictObject({
  id: Id,
  name: Name,
  ...shownProject,
  config: z.strictObject({
    poolId: Id,
    sizeBytes: z.number().int(),
    description: Description,
    provisioning: Provisioning.optional(),
    sourceImageId: Id.optional().meta({
      description: 'image that it was created from, which may have been deleted since',
      readOnly: true,
    }),
  }),
  state: z.strictObject({
    phase: z.enum(['creating', 'ready', 'deleting']),
    format: z.enum(['qcow2', 'raw']),
    allocatedBytes: z.number(),
    files: z.array(z.string()).meta({
      description: 'the backing chain: the VM writes to the first file, and each file is backed by the next',
    }),
    attachedTo: ResourceRef.nullable(),
    linkedClones: z.array(ResourceRef).optional().meta({
      description: 'the VMs and volumes that are based on it; absent when there are none, and while it is attached',
    }),
    taskId: Id.nullable(),
    problem: z.string().nullable(),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Volume = z.infer<typeof Volume>

/** The pool for a new resource. */
export const PoolChoice = refersTo('pools', Id)
  .optional()
  .meta({ description: 'by default, the pool "local" of the responding host' })

/** With `imageId`, it is a full copy of a disk image, enlarged to `sizeBytes`. */
export const VolumeCreate = z.strictObject({
  name: open(Name),
  ...wantedProject,
  poolId: PoolChoice,
  sizeBytes: open(
    z
      .number()
      .int()
      .min(1_048_576)
      .max(2 ** 46)
      .multipleOf(512),
  ),
  imageId: refersTo('images', Id).nullable().default(null),
  description: open(Description).default(''),
  provisioning: open(Provisioning).default('thin'),
})
export type VolumeCreate = z.infer<typeof VolumeCreate>
/** A volume can only grow: shrinking would destroy guest data. */
export const VolumeUpdate = z.strictObject({
  name: open(Name).optional(),
  description: open(Description).optional(),
  sizeBytes: open(
    z
      .number()
      .int()
      .min(1_048_576)
      .max(2 ** 46)
      .multipleOf(512)
      .optional(),
  ),
})
export type VolumeUpdate = z.infer<typeof VolumeUpdate>
export const VolumeMove = z.strictObject({
  poolId: refersTo('pools', Id),
  provisioning: open(Provisioning)
    .optional()
    .meta({ description: 'by default unchanged, if the other pool supports it' }),
})
export type VolumeMove = z.infer<typeof VolumeMove>
export const VolumeClone = z.strictObject({
  name: open(Name),
  snapshotId: refersTo('snapshots', Id).optional().meta({
    description: 'a snapshot that contains the volume, to clone it as it was then; by default, its current state',
  }),
  poolId: refersTo('pools', Id).optional().meta({ description: 'by default, the pool of the source volume' }),
  sizeBytes: VolumeCreate.shape.sizeBytes
    .optional()
    .meta({ description: 'by default, the size of the source volume, or its size in the snapshot' }),
  description: open(Description).default(''),
  provisioning: open(Provisioning).optional().meta({
    description: 'by default, that of the source volume, if the pool supports it',
  }),
})
export type VolumeClone = z.infer<typeof VolumeClone>
export const VolumeListQuery = ProjectListQuery.extend({
  poolId: refersTo('pools', Id).optional(),
  attached: open(z.enum(['true', 'false']).optional()),
})
export const VolumeList = listOf(Volume)

const Sha256 = z.string().regex(/^[0-9a-f]{64}$/, 'use 64 lower-case hexadecimal digits')

/** Declares an upload; the bytes follow by PATCH, the end by `actions/complete`. */
export const UploadCreate = z.strictObject({
  name: open(Name),
  ...wantedProject,
  kind: open(ImageKind).default('disk').meta({
    description: 'the expected type; the actual type is detected from the content',
  }),
  sizeBytes: open(
    z
      .number()
      .int()
      .min(1)
      .max(2 ** 44),
  ),
  sha256: open(Sha256).optional().meta({ description: 'if given, verified after the upload' }),
  poolId: PoolChoice,
  description: open(Description).default(''),
})
export type UploadCreate = z.infer<typeof UploadCreate>

/**
 * A resumable upload. Bytes are appended with `PATCH /uploads/{id}`, body `application/octet-stream`, header
 * `Upload-Offset` equal to `offset` (otherwise 409 `offset_mismatch`, with the right one in its details); the
 * response's `Upload-Offset` header is the new offset, which is on disk. `POST …/actions/complete` verifies the file
 * and creates the image.
 */
export const Upload = z.strictObject({
  id: Id,
  name: Name,
  ...shownProject,
  kind: ImageKind,
  poolId: Id,
  sizeBytes: z.number().meta({ description: '0 while the size of a download is unknown' }),
  offset: z.number(),
  download: z
    .strictObject({
      from: z.string().meta({ description: 'its URL, without credentials' }),
      taskId: Id.nullable().meta({ description: 'the download task; null when it failed and can be resumed' }),
    })
    .optional()
    .meta({ description: 'present when the host downloads the file' }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Upload = z.infer<typeof Upload>
export const UploadList = listOf(Upload)
