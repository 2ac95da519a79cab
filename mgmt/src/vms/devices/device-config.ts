import { isDeepStrictEqual } from 'node:util'
import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import type { DiskLimits } from '../../model/hardware/hardware.schema.ts'
import { underCeilingOf } from '../../model/hardware/lowest-limits.rules.ts'
import type {
  NewDisk,
  NewNic,
  VmDisk,
  VmDiskEntry,
  VmDiskUpdate,
  VmNic,
  VmNicEntry,
  VmNicUpdate,
} from '../../model/vms/device-config.schema.ts'
import type { VmConfig, VmShownConfig } from '../../model/vms/vm.schema.ts'
import type { ClaimingVm } from '../../network/overlay/claims.rules.ts'
import { newMac } from '../context/vm.checks.ts'
import { burstProblem } from '../hardware/hardware.rules.ts'
import type { VmContext } from '../vm.context.ts'
import type { VmVerb } from '../vm.rules.ts'
import type { StoredVm } from '../vm.store.ts'
import { shownVolume } from '../vm.view.ts'
import { busOf, modelOf, storedModel, withBus, withModel } from './devices.rules.ts'

type Noun = 'disk' | 'network adapter'
type Named = { name?: string | null | undefined }

const invalid = (message: string, field: string) => new ApiError('invalid_request', message, { details: { field } })

/** Throws when a request repeats a read-only field with another value than the `current` one. */
export function refuseChanged(current: object, given: object, advice: string, path = ''): void {
  const values = new Map(Object.entries(current))
  for (const [key, value] of Object.entries(given)) {
    if (value !== undefined && !isDeepStrictEqual(value, values.get(key)))
      throw invalid(`${path}${key} cannot be changed here. ${advice}`, `${path}${key}`)
  }
}

/** Throws when two of `devices` have the same name. */
export function checkNames(noun: Noun, devices: readonly Named[]): void {
  const seen = new Set<string>()
  for (const { name } of devices) {
    if (!name) continue
    if (seen.has(name.toLowerCase()))
      throw new ApiError('name_taken', `The VM already has a ${noun} named "${name}". Choose another name.`, {
        details: { name },
      })
    seen.add(name.toLowerCase())
  }
}

function checkLimits(limits: DiskLimits | undefined): void {
  const problem = limits && burstProblem(limits)
  if (problem !== undefined) throw new ApiError('invalid_request', problem, { details: { limits: problem } })
}

/** Validates a disk to add. Returns the image that it is copied from, if any. */
export async function checkNewDisk({ checks, tools }: Pick<VmContext, 'checks' | 'tools'>, disk: NewDisk) {
  const { volumeId, sizeGiB, poolId, provisioning } = disk
  const sourceImageId = disk.sourceImageId ?? disk.imageId ?? undefined
  checkLimits(disk.limits)
  if (volumeId !== undefined) {
    await checks.volume(volumeId)
    const volume = tools.storage.describeVolume(volumeId)
    const actual = volume === undefined ? {} : shownVolume(volume)
    refuseChanged(actual, { sizeGiB, poolId, provisioning, sourceImageId }, 'The existing volume has another value.')
    return undefined
  }
  await checks.pool(poolId, provisioning)
  return sourceImageId === undefined || sizeGiB === undefined
    ? undefined
    : await checks.diskImage(sourceImageId, sizeGiB)
}

const SPOOFING = 'Allowing or forbidding MAC spoofing'

/** Validates a network adapter to add beside `others` of the same request, and returns its stored form. */
export async function newNic(
  { core, checks }: Pick<VmContext, 'core' | 'checks'>,
  vm: ClaimingVm,
  wanted: NewNic,
  others: readonly VmNic[] = [],
): Promise<VmNic> {
  const { name, networkId, model, mac = newMac(), connected, addresses = [], fixedAddress, allowMacSpoofing } = wanted
  if (allowMacSpoofing !== undefined) core.level.require(5, SPOOFING)
  await checks.network(networkId)
  checks.addresses({ networkId, mac, addresses, fixedAddress }, vm)
  checks.mac(
    mac,
    others.map(nic => nic.mac),
  )
  return {
    id: newId(),
    ...(name && { name }),
    networkId,
    mac,
    ...storedModel(model),
    ...(connected === false && { connected }),
    ...(addresses.length > 0 && { addresses }),
    ...(fixedAddress && { fixedAddress }),
    ...(allowMacSpoofing !== undefined && { allowMacSpoofing }),
  }
}

function renamed<Device extends { name?: string | undefined }>(device: Device, name: Named['name']): Device {
  const result = { ...device, ...(name && { name }) }
  if (name === null) delete result.name
  return result
}

export function changedDisk(disk: VmDisk, { name, bus, limits }: VmDiskUpdate): VmDisk {
  checkLimits(limits)
  return {
    ...withBus(renamed(disk, name), bus ?? busOf(disk)),
    ...(limits && { limits: underCeilingOf(disk.limits, limits) }),
  }
}

export const withoutAddresses = ({ addresses: _, fixedAddress: __, ...nic }: VmNic): VmNic => nic

export function changedNic(nic: VmNic, change: VmNicUpdate): VmNic {
  const { name, networkId = nic.networkId, connected, model = modelOf(nic), addresses = nic.addresses ?? [] } = change
  const { fixedAddress = networkId === nic.networkId ? nic.fixedAddress : null } = change
  return {
    ...withoutAddresses(withModel(renamed(nic, name), model)),
    networkId,
    ...(addresses.length > 0 && { addresses }),
    ...(fixedAddress && { fixedAddress }),
    ...(change.allowMacSpoofing !== undefined && { allowMacSpoofing: change.allowMacSpoofing }),
    ...(connected !== undefined && connected !== (nic.connected ?? true) && { connected }),
  }
}

/** Pairs each device with its entry in a request. A position alone never identifies one: lists shift. */
function paired<Device extends Named & { id: string }, Entry extends Named & { id?: string | undefined }>(
  field: 'disks' | 'nics',
  devices: readonly Device[],
  entries: readonly Entry[],
): [Device, Entry][] {
  const pairs = entries.flatMap((entry, index): [Device, Entry][] => {
    const isSame = ({ id, name }: Device) =>
      entry.id === undefined ? !!entry.name && entry.name.toLowerCase() === name?.toLowerCase() : entry.id === id
    // The static addresses of adapters go by their position.
    const device = devices.find((each, at) => isSame(each) && (field === 'disks' || at === index))
    return device ? [[device, entry]] : []
  })
  const isComplete = new Set(pairs.map(([device]) => device)).size === devices.length
  if (isComplete && entries.length === devices.length) return pairs
  throw invalid(
    `${field} must list all devices${field === 'nics' ? ' in their current order' : ''}, each with its id or name. Add and remove them at /vms/{id}/${field}.`,
    field,
  )
}

/** The devices of a VM after a change that lists them. `shown` is the config as the API reports it. */
export function changedDevices(
  config: VmConfig,
  shown: VmShownConfig,
  { disks, nics }: { disks?: readonly VmDiskEntry[] | undefined; nics?: readonly VmNicEntry[] | undefined },
): Pick<VmConfig, 'disks' | 'nics'> {
  const applyToDisk = ([disk, { name, bus, limits, ...readOnly }]: [VmDisk, VmDiskEntry], index: number) => {
    const current = shown.disks.find(({ id }) => id === disk.id)
    refuseChanged(current ?? {}, readOnly, 'Resize or move the volume at /volumes/{id}.', `disks.${index}.`)
    // Limits that another tool has set stay its own when they are only sent back.
    const isRepeated = isDeepStrictEqual(limits, current?.limits)
    return changedDisk(disk, { name, bus, limits: isRepeated ? undefined : limits })
  }
  const applyToNic = ([nic, entry]: [VmNic, VmNicEntry], index: number) => {
    refuseChanged(
      nic,
      { mac: entry.mac, pciSlot: entry.pciSlot },
      'Remove the network adapter and add another.',
      `nics.${index}.`,
    )
    return changedNic(nic, entry)
  }
  return {
    disks: disks === undefined ? config.disks : paired('disks', config.disks, disks).map(applyToDisk),
    nics: nics === undefined ? config.nics : paired('nics', config.nics, nics).map(applyToNic),
  }
}

/** Validates changed settings of the devices that a VM has. */
export async function checkChangedDevices(
  context: Pick<VmContext, 'core' | 'checks'>,
  record: StoredVm,
  next: VmConfig,
): Promise<void> {
  const { disks, nics } = record.config
  checkNames('disk', next.disks)
  checkNames('network adapter', next.nics)
  if (!isDeepStrictEqual(next.disks.map(busOf), disks.map(busOf))) context.checks.disks(next, next.disks.map(busOf))
  if (next.nics.some((nic, index) => nic.allowMacSpoofing !== nics[index]?.allowMacSpoofing))
    context.core.level.require(5, SPOOFING)
  const claimsOf = (nic?: VmNic) => [nic?.networkId, nic?.addresses, nic?.fixedAddress]
  for (const [index, nic] of next.nics.entries())
    if (!isDeepStrictEqual(claimsOf(nic), claimsOf(nics[index])))
      context.checks.addresses(nic, { projectId: record.projectId, nics: next.nics })
  for (const [index, { networkId }] of next.nics.entries())
    if (networkId !== nics[index]?.networkId) await context.checks.network(networkId)
  await context.checks.staticAddresses({ projectId: record.projectId, configs: [next], before: record.config })
}

/** Another order of the disks needs the VM to be off, like another bus. */
export function deviceVerbs(before: VmConfig, next: VmConfig): VmVerb[] {
  const placesIn = ({ disks }: VmConfig) => disks.map(disk => [disk.id, busOf(disk)])
  return isDeepStrictEqual(placesIn(next), placesIn(before)) ? ['editHardware'] : ['changeBus', 'editHardware']
}
