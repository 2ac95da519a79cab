import { z } from 'zod'
import { diskName } from '../../backups/catalog/disk-name.rules.ts'
import { Id, Name } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { FolderName } from '../../model/folders/folder.schema.ts'
import { Provisioning } from '../../model/vms/provisioning.schema.ts'
import { VmConfig } from '../../model/vms/vm.schema.ts'
import { Layout } from '../layout/layout.schema.ts'
import { Origin } from './origin.schema.ts'

const SavedPool = z.strictObject({
  name: z.string(),
  isLocalStorage: z.boolean(),
  isEncrypted: z.boolean(),
  isShared: z.boolean(),
})
export type SavedPool = z.infer<typeof SavedPool>

type StoredPool = {
  name: string
  config: { source?: Record<string, unknown> | undefined; shared?: boolean | undefined }
}

export const savedPoolOf = ({ name, config: { source, shared } }: StoredPool): SavedPool => ({
  name,
  isLocalStorage: source === undefined,
  isEncrypted: source?.encrypted === true,
  isShared: shared === true,
})

export const Volume = z.strictObject({
  name: Name,
  sizeBytes: z.number().int(),
  poolId: Id,
  provisioning: Provisioning,
  pool: SavedPool.optional(),
  description: z.string().optional(),
  sourceImageId: Id.optional(),
})
export type SavedVolume = z.infer<typeof Volume>

/** All that a blank host needs to create the VM again. Backups outlive versions: only add optional fields. */
export const Manifest = z.strictObject({
  format: z.literal(1),
  id: Id,
  name: Name,
  projectId: Id.optional(),
  hostId: Id,
  config: VmConfig,
  layout: Layout.optional(),
  hasAgent: z.boolean(),
  /** By the names of the disks in the backup. */
  volumes: z.record(z.string(), Volume),
  /** The disks that its job left out, which `config` lacks. `position` counts all disks, from 0. */
  excludedDisks: z.array(z.strictObject({ id: Id, name: z.string(), position: z.number().int() })).optional(),
  /** Names by id. */
  networks: z.record(z.string(), z.string()),
  /** The folder of the VM and those around it, from the top. */
  folders: z.array(z.strictObject({ id: Id, name: FolderName })).optional(),
  origin: Origin.optional(),
})
export type Manifest = z.infer<typeof Manifest>

/** Compressed, in base64. */
export const PackedFirmware = z.strictObject({ variables: z.string().optional(), tpm: z.string().optional() })

export interface Contents extends Manifest {
  firmware: z.infer<typeof PackedFirmware>
  /** With `salvage`: which files are damaged, and what replaces them. */
  losses?: string[]
}

export function volumeIn({ volumes }: Manifest, diskId: string): SavedVolume {
  const volume = volumes[diskName(diskId)]
  if (volume !== undefined) return volume
  throw new ApiError('invalid_request', `The backup has no disk with the id ${diskId}.`)
}

export const exclusionNotes = ({ excludedDisks = [] }: Manifest, consequence: string): string[] =>
  excludedDisks.map(({ name }) => `The disk ${name} was excluded from the backup, so ${consequence}`)

/** Reads `Contents` that were kept as JSON. */
export const parseContents = (json: string): Contents =>
  parseStored(Manifest.extend({ firmware: PackedFirmware }), JSON.parse(json))
