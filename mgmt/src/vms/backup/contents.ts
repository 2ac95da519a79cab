import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { z } from 'zod'
import { failure, packsOf } from '../../backups/engine/failure.rules.ts'
import type { DiskSource } from '../../backups/repository.port.ts'
import { Id, Name } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { volumeKind } from '../../storage/storage.kind.ts'
import { Provisioning } from '../../storage/volumes/provisioning.schema.ts'
import { packFirmware, unpack } from '../context/firmware.ts'
import { remainingDisks } from '../context/vm.spec.ts'
import { Layout } from '../layout/layout.schema.ts'
import { VmConfig } from '../vm.schema.ts'
import type { StoredVm } from '../vm.store.ts'
import { type BackupContext, noteDamage } from './backup.context.ts'
import type { BackupRef } from './backup.port.ts'
import { diskName } from './disk-name.rules.ts'

/** The files that a backup has beside its disks. */

const MANIFEST = 'vm.json'
const FIRMWARE = [
  ['variables', 'uefi-variables.fd'],
  ['tpm', 'tpm-state'],
] as const

const Volume = z.strictObject({ name: Name, sizeBytes: z.number().int(), poolId: Id, provisioning: Provisioning })

/** All that a blank host needs to create the VM again. Backups outlive versions: only add optional fields. */
const Manifest = z.strictObject({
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
})
export type Manifest = z.infer<typeof Manifest>

/** Compressed, in base64. */
export const PackedFirmware = z.strictObject({ variables: z.string().optional(), tpm: z.string().optional() })

export interface Contents extends Manifest {
  firmware: z.infer<typeof PackedFirmware>
  /** With `salvage`: which files are damaged, and what replaces them. */
  losses?: string[]
}

export function volumeIn({ volumes }: Manifest, diskId: string): z.infer<typeof Volume> {
  const volume = volumes[diskName(diskId)]
  if (volume !== undefined) return volume
  throw new ApiError('invalid_request', `The backup has no disk with the id ${diskId}.`)
}

export const exclusionNotes = ({ excludedDisks = [] }: Manifest, consequence: string): string[] =>
  excludedDisks.map(({ name }) => `The disk ${name} was excluded from the backup, so ${consequence}`)

/** The disks without a source are excluded. */
export async function manifestOf(
  { core, observer, tools: { storage }, networks, hasAgent }: BackupContext,
  { id, name, projectId, hostId, config }: StoredVm,
  sources: readonly Pick<DiskSource, 'name' | 'sizeBytes'>[],
): Promise<Manifest> {
  const disks = remainingDisks(config)
  const sourceOf = (diskId: string) => sources.find(source => source.name === diskName(diskId))
  const manifest: Manifest = {
    format: 1,
    id,
    name,
    projectId,
    hostId,
    config: { ...config, disks: disks.filter(disk => sourceOf(disk.id)) },
    layout: observer.get(id)?.layout,
    hasAgent: hasAgent(id),
    volumes: {},
    networks: {},
  }
  for (const disk of manifest.config.disks) {
    const { name } = await storage.volumeForVm(disk.volumeId)
    const { poolId, provisioning } = storage.describeVolume(disk.volumeId) ?? {}
    const sizeBytes = sourceOf(disk.id)?.sizeBytes
    manifest.volumes[diskName(disk.id)] = Volume.parse({ name, sizeBytes, poolId, provisioning })
  }
  for (const [position, disk] of disks.entries()) {
    if (sourceOf(disk.id)) continue
    const volume = await readKind(core.store, volumeKind).header(disk.volumeId)
    manifest.excludedDisks ??= []
    manifest.excludedDisks.push({ id: disk.id, name: volume?.name ?? diskName(disk.id), position })
  }
  for (const { networkId } of config.nics) {
    // A missing network is no reason to go without a backup.
    const network = await networks.attachment(networkId).catch(() => undefined)
    if (network !== undefined) manifest.networks[networkId] = network.name
  }
  return manifest
}

export async function filesToBackUp(
  context: BackupContext,
  vm: StoredVm,
  sources: readonly DiskSource[],
): Promise<Record<string, Buffer>> {
  const manifest = await manifestOf(context, vm, sources)
  const files: Record<string, Buffer> = { [MANIFEST]: Buffer.from(`${JSON.stringify(manifest, null, 2)}\n`) }
  const firmware = await packFirmware({ driver: context.driver, layers: context.tools.storage.layers }, vm.id)
  for (const [part, file] of FIRMWARE) if (firmware[part]) files[file] = await unpack(firmware[part])
  return files
}

function parseManifest(file: Buffer | undefined): Manifest {
  if (file === undefined) throw new ApiError('invalid_request', 'This backup does not contain a VM.')
  try {
    return parseStored(Manifest, JSON.parse(file.toString()))
  } catch (cause) {
    const message = 'This version cannot read the settings of the VM in this backup. Update the host.'
    throw new ApiError('illegal_state', message, { cause })
  }
}

/** Reads `Contents` that were kept as JSON. */
export const parseContents = (json: string): Contents =>
  parseStored(Manifest.extend({ firmware: PackedFirmware }), JSON.parse(json))

export async function readContents(
  context: BackupContext,
  backup: BackupRef,
  signal: AbortSignal,
  { salvage = false } = {},
): Promise<Contents> {
  const repositories = context.repositories()
  const { repository } = await repositories.open(backup.targetId)
  const losses: string[] = []
  const operation = { signal, log: (line: string) => void losses.push(line) }
  const files = await repositories.engine
    .readFiles(repository, backup.backupId, operation, { salvage })
    .catch(async error => {
      if (packsOf(error).length > 0) await noteDamage(context, backup, packsOf(error))
      throw error
    })
  if (files[MANIFEST] === undefined && losses.length > 0)
    throw failure('damaged', 'the settings of the VM are lost, and no other backup has them')
  const firmware: Contents['firmware'] = {}
  for (const [part, file] of FIRMWARE)
    if (files[file]) firmware[part] = (await promisify(gzip)(files[file])).toString('base64')
  return { ...parseManifest(files[MANIFEST]), firmware, ...(salvage && { losses }) }
}
