import type { VmRestore } from '../../../backups/catalog/restore.schema.ts'
import { ApiError } from '../../../core/api/errors.ts'
import { DEFAULT_PROJECT_ID, isSameProject, projectIdOf } from '../../../core/api/project-id.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { keepingNetworks } from '../../../model/guest/networks.rules.ts'
import { projectKind } from '../../../model/projects/project.kind.ts'
import { isAvailableIn } from '../../../model/projects/sharing.rules.ts'
import { resourcePoolKind } from '../../../model/resource-pools/resource-pool.kind.ts'
import type { VmConfig } from '../../../model/vms/vm.schema.ts'
import { networkKind, overlayNetworkKind } from '../../../network/network.kind.ts'
import { notingAdapters } from '../../cloud-init/adapters.rules.ts'
import { newMac } from '../../context/vm.checks.ts'
import { withoutAddresses } from '../../devices/device-config.ts'
import { newGeneration } from '../../devices/identity.ts'
import type { BackupContext } from '../backup.context.ts'
import { type Manifest, volumeIn } from '../contents.rules.ts'

/** Adapts the settings in a backup to a host that may lack what they refer to. */

/** False when a check refuses something. */
export const passes = async (check: () => unknown): Promise<boolean> => {
  try {
    await check()
    return true
  } catch (error) {
    if (error instanceof ApiError) return false
    throw error
  }
}

/** That of the VM that is replaced, or else the one of the backup. On a site without it, the default project. */
export async function projectFor(
  { core, records }: BackupContext,
  manifest: Manifest,
  replaceVmId = '',
): Promise<string> {
  const projectId = projectIdOf(records.find(replaceVmId) ?? manifest)
  return (await readKind(core.store, projectKind).has(projectId)) ? projectId : DEFAULT_PROJECT_ID
}

/** The network of this host that has the id or the name of one in a backup, among those that the project can use. */
export async function networkFor(
  context: BackupContext,
  manifest: Manifest,
  id: string,
  replaceVmId?: string,
): Promise<string | null> {
  const { store } = context.core
  const all = [...(await readKind(store, networkKind).list()), ...(await readKind(store, overlayNetworkKind).list())]
  const project = await readKind(store, projectKind).get(await projectFor(context, manifest, replaceVmId))
  const foreign = new Set(all.filter(each => !isAvailableIn(project, each)).map(each => each.id))
  const named = all.filter(({ name }) => name.toLowerCase() === manifest.networks[id]?.toLowerCase())
  for (const each of [{ id }, ...named])
    if (!foreign.has(each.id) && (await passes(() => context.checks.network(each.id)))) return each.id
  return null
}

const invalid = (message: string, field: string) => new ApiError('invalid_request', message, { details: { field } })

export function chosenDisks(manifest: Manifest, diskIds: VmRestore['diskIds']): VmConfig['disks'] {
  for (const id of diskIds ?? []) volumeIn(manifest, id)
  return manifest.config.disks.filter(({ id }) => diskIds?.includes(id) ?? true)
}

type Adapters = Partial<Pick<VmRestore, 'nics' | 'disconnected' | 'replaceVmId'>>

async function nicsFor(context: BackupContext, manifest: Manifest, wanted: Adapters, isCopy: boolean, notes: string[]) {
  const { nics: chosen = [], disconnected = isCopy, replaceVmId } = wanted
  const unknown = chosen.find(({ id }) => manifest.config.nics.every(nic => nic.id !== id))
  if (unknown !== undefined) throw invalid(`The backup has no network adapter with the id ${unknown.id}.`, 'nics')
  const others = [...context.records.complete()].filter(({ id }) => id !== replaceVmId)
  const nics: VmConfig['nics'] = []
  for (const nic of manifest.config.nics) {
    const choice = chosen.find(({ id }) => id === nic.id)
    if (choice?.networkId === null) continue
    const networkId = choice?.networkId ?? (await networkFor(context, manifest, nic.networkId, replaceVmId))
    const name = manifest.networks[nic.networkId] ?? nic.networkId
    if (networkId === null)
      throw invalid(`This host has no network "${name}". Choose another for the adapter ${nic.mac}.`, 'nics')
    await context.checks.network(networkId)
    const owner = others.find(({ config }) => config.nics.some(({ mac }) => mac === nic.mac))
    if (owner !== undefined && !isCopy)
      notes.push(
        `${isSameProject(owner, manifest) ? owner.name : 'Another VM'} has the MAC address ${nic.mac}, so the adapter gets a new one`,
      )
    nics.push({
      ...(owner || isCopy ? { ...withoutAddresses(nic), mac: newMac() } : nic),
      networkId,
      ...(disconnected && { connected: false }),
    })
  }
  return nics
}

/** The config without disks, and lines for the log about what differs. Throws when this host cannot have such a VM. */
export async function settingsFor(
  context: BackupContext,
  manifest: Manifest,
  wanted: Adapters,
  { hostId, isCopy }: { hostId: string; isCopy: boolean },
): Promise<{ config: VmConfig; notes: string[] }> {
  const { checks, tools } = context
  const { folderId, resourcePoolId, cdromImageId, driversImageId, usbDevices, pciDevices, pinnedCpus, ...others } =
    manifest.config
  const notes: string[] = []
  const medium = async (id: string | null | undefined) => {
    if (!id) return null
    const here = tools.storage.imageHere(id)
    if (await passes(() => tools.storage.imageForVm(here))) return here
    notes.push('A CD drive stays empty, because its image is not on this host')
    return null
  }
  // Members of a project restore their VMs themselves, and the device may be another project's by now.
  const keepsDevices = !isCopy && manifest.projectId === undefined && hostId === manifest.hostId
  if (!keepsDevices && (usbDevices?.length || pciDevices?.length || pinnedCpus))
    notes.push('Passthrough devices and CPU pinning are not restored')
  const drivers = await medium(driversImageId)
  const config: VmConfig = {
    ...others,
    ...keepingNetworks(others, nic => !wanted.nics?.some(({ id, networkId }) => id === nic.id && networkId === null)),
    ...newGeneration(),
    ...(keepsDevices && usbDevices && { usbDevices }),
    ...(keepsDevices && pciDevices && { pciDevices }),
    ...(keepsDevices && pinnedCpus && { pinnedCpus }),
    ...(folderId && (await passes(() => checks.folder(folderId))) && { folderId }),
    ...(resourcePoolId &&
      (await readKind(context.core.store, resourcePoolKind).has(resourcePoolId)) && { resourcePoolId }),
    ...(drivers && { driversImageId: drivers }),
    cdromImageId: await medium(cdromImageId),
    disks: [],
    nics: await nicsFor(context, manifest, wanted, isCopy, notes),
  }
  checks.platform(config, hostId)
  // With its own ID, the guest of a copy would repeat its first boot over the restored files.
  if (isCopy && config.cloudInit && context.core.level.current() >= 5)
    config.cloudInit = { instanceOf: manifest.id, ...config.cloudInit }
  return { config: notingAdapters(manifest.config, config, new Date().toISOString()), notes }
}

export function refuseTemplateStart({ template }: VmConfig, { start, instant }: VmRestore): void {
  if (template && (start || instant)) throw invalid('A template cannot be started.', 'start')
}
