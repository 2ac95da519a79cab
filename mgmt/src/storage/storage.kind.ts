import { z } from 'zod'
import { Description, Id } from '../core/api/common.schema.ts'
import { defineCollection, defineKind } from '../core/kinds/declarations.ts'
import { StoredDiskLimits } from '../model/hardware/hardware.schema.ts'
import { Provisioning } from '../model/vms/provisioning.schema.ts'
import { DownloadSource } from './download/download.schema.ts'
import { BootFirmware, ImageKind } from './storage.schema.ts'
import { StoredSource } from './types/source.schema.ts'

/** The stored part of each kind; detected values (hash, format) never change afterwards. */

const PoolRecord = z.strictObject({
  /**
   * Set for every pool, because versions without `source` accept nothing else; those show such a pool incorrectly, and
   * keep its data.
   */
  type: z.literal('directory'),
  /** Other hosts write to it too. */
  shared: z.boolean().optional(),
  /** Absent in the record of a host's own pool. */
  source: StoredSource.optional(),
  description: Description.optional(),
  /** Accepts nothing new. */
  maintenance: z.boolean().optional(),
  /** Set during the removal: the content is kept in any case. */
  keepsData: z.boolean().optional(),
})

export const VolumeFile = z.strictObject({ path: z.string(), format: z.enum(['qcow2', 'raw']) })

const VolumeRecord = z.strictObject({
  poolId: Id,
  sizeBytes: z.number().int(),
  /** The size that it is being enlarged to, which already counts against its quota. */
  claimedBytes: z.number().int().optional(),
  description: Description,
  /** Absent for thin volumes. */
  provisioning: Provisioning.optional(),
  /** The image that it was created from, by the id that users know. */
  sourceImageId: Id.optional(),
  /** Limits of the last disk that it was, for the next one. */
  limits: StoredDiskLimits.optional(),
  /** The serial number of that disk. Requires level 5. */
  serial: z.string().optional(),
  /** The current file, when it is not the one that the volume was created with. */
  file: VolumeFile.optional(),
  /** Its entry in the recycle bin, which has its name and its project. Requires level 5. */
  binId: Id.optional(),
  /** Another pool that may contain files of it, during a move and until they are deleted. */
  leftIn: z
    .strictObject({
      poolId: Id,
      /** The current file there, if that is known. */
      file: VolumeFile.optional(),
      /** The running VM copies the volume to this file, and switches to it when the copy is complete. */
      next: VolumeFile.optional(),
      /**
       * Set for a VM that was running: it is paused for a moment, and must not stay paused when the service ends there.
       */
      wasRunning: z.boolean().optional(),
    })
    .optional(),
})

const ImageRecord = z.strictObject({
  poolId: Id,
  description: Description,
  kind: ImageKind,
  format: z.enum(['iso', 'raw', 'qcow2']),
  sizeBytes: z.number(),
  virtualSizeBytes: z.number(),
  sha256: z.string(),
  /** Absent in records of versions that did not detect it. */
  bootFirmware: BootFirmware.optional(),
  /** The volume label of an ISO. */
  label: z.string().optional(),
  /** Where it was downloaded from, unless that URL may contain a secret. */
  sourceUrl: z.string().optional(),
  /** The upload it was created from, which a recovery after a crash needs. */
  uploadId: Id,
  /** The image that it is a copy of, for another pool. Versions that do not know this list the copy as an image. */
  copyOf: Id.optional(),
})

const UploadRecord = z.strictObject({
  poolId: Id,
  description: Description,
  kind: ImageKind,
  /** 0 while the size of a download is not known. */
  sizeBytes: z.number(),
  sha256: z.string().nullable(),
  /** The URL from which the service downloads it. */
  source: DownloadSource.optional(),
})

const common = { permissions: { read: 'storage:read', write: 'storage:write' }, events: 'manual' } as const

export const poolKind = defineKind({
  ...common,
  name: 'pools',
  noun: 'pool',
  scope: 'owner',
  restore: 'infrastructure',
  config: PoolRecord,
  sharedIf: { shared: true },
  anyHostManagesShared: true,
})

export const volumeKind = defineKind({
  ...common,
  name: 'volumes',
  noun: 'volume',
  scope: 'owner',
  inProjects: true,
  restore: { never: 'A volume comes back with its pool, or with the backup of its VM.' },
  config: VolumeRecord,
  usage: {
    storageGiB: ({ sizeBytes, claimedBytes = 0, binId }) => (binId ? 0 : Math.max(sizeBytes, claimedBytes) / 2 ** 30),
  },
  hasGrownAlready: ({ sizeBytes, claimedBytes = 0 }) => claimedBytes <= sizeBytes,
})

export const imageKind = defineKind({
  ...common,
  name: 'images',
  noun: 'image',
  scope: 'owner',
  inProjects: true,
  restore: { never: 'An image comes back with its pool, or is uploaded again.' },
  config: ImageRecord,
  usage: { storageGiB: config => (config.copyOf === undefined ? config.sizeBytes / 2 ** 30 : 0) },
})

/** An upload is sent to one host, and other hosts cannot use it. */
export const uploadKind = defineKind({
  ...common,
  name: 'uploads',
  noun: 'upload',
  scope: 'host',
  inProjects: true,
  restore: { never: 'An upload is temporary.' },
  config: UploadRecord,
})

/** An export only exists in the memory of the host that prepares it. */
defineCollection({ name: 'exports', noun: 'export', servedBy: 'holder', permissions: common.permissions })
