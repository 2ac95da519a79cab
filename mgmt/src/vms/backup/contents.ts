import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { diskName } from '../../backups/catalog/disk-name.rules.ts'
import { failure, packsOf } from '../../backups/engine/failure.rules.ts'
import type { DiskSource } from '../../backups/repository.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import type { Store } from '../../core/store/store.ts'
import { folderKind } from '../../model/folders/folder.kind.ts'
import { withParents } from '../../model/folders/folder.rules.ts'
import { poolKind, volumeKind } from '../../storage/storage.kind.ts'
import { packFirmware, unpack } from '../context/firmware.ts'
import { remainingDisks } from '../context/vm.spec.ts'
import type { StoredVm } from '../vm.store.ts'
import { type BackupContext, noteDamage } from './backup.context.ts'
import type { BackupRef } from './backup.port.ts'
import { type Contents, Manifest, savedPoolOf, Volume } from './contents.rules.ts'
import { originOf } from './origin.ts'

/** The files that a backup has beside its disks. */

const MANIFEST = 'vm.json'
const FIRMWARE = [
  ['variables', 'uefi-variables.fd'],
  ['tpm', 'tpm-state'],
] as const

async function foldersAround(store: Store, folderId: string | null | undefined): Promise<Manifest['folders']> {
  if (!folderId) return undefined
  const tree = (await readKind(store, folderKind).list()).map(({ id, name, config }) => ({ id, name, ...config }))
  return withParents(tree, folderId)
    .map(({ id, name }) => ({ id, name }))
    .reverse()
}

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
    folders: await foldersAround(core.store, config.folderId),
    origin: await originOf(core, { id, projectId, config }),
  }
  for (const disk of manifest.config.disks) {
    const { name } = await storage.volumeForVm(disk.volumeId)
    const { poolId = '', provisioning, description, sourceImageId } = storage.describeVolume(disk.volumeId) ?? {}
    const record = await readKind(core.store, poolKind).get(poolId)
    const volume = { name, description, sourceImageId, poolId, pool: record && savedPoolOf(record), provisioning }
    const sizeBytes = sourceOf(disk.id)?.sizeBytes
    manifest.volumes[diskName(disk.id)] = Volume.parse({ ...volume, sizeBytes })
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

/** For a VM whose volumes stay where they are. It reads no pool. `excludedDisks` has the names of the volumes. */
export async function manifestWithVolumesOf(context: BackupContext, vm: StoredVm): Promise<Manifest> {
  return { ...(await manifestOf(context, vm, [])), config: { ...vm.config, disks: remainingDisks(vm.config) } }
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
