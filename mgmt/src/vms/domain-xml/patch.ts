import { attribute, type El, el, elements, find, parseXml, put, remove, writeXml } from '../../core/lib/xml.ts'
import { INTEGRATION_BRIDGE } from '../../network/overlay/overlay.rules.ts'
import { GUESTS } from '../hardware/guest-os.rules.ts'
import { withPresets } from '../hardware/hardware.rules.ts'
import { isRefiltered } from '../vlans/filters.rules.ts'
import type { VmSpec } from '../vm.driver.ts'
import { busIn, connectDisks } from './controllers.ts'
import {
  bootNumbers,
  cdromElement,
  diskElement,
  driversElement,
  nicElement,
  seedElement,
  takeTarget,
} from './devices.ts'
import { limitsElement } from './disk-limits.ts'
import { isQcow2OnDevice, spaceIn } from './disk-space.ts'
import { setIdentity } from './identity.ts'
import { setIgnition } from './ignition.ts'
import { onIoThreads } from './io-threads.ts'
import {
  clockElement,
  cpuCountElement,
  cpuElement,
  domainType,
  enlightenmentsElement,
  memoryElements,
  metadataElement,
  osElement,
  topologyElement,
} from './machine.ts'
import { recordMaxMemory } from './memory-hotplug.ts'
import { type ChainFile, forgetCache, setCaches } from './metadata-cache.ts'
import { patchOptions } from './options.ts'
import { hardwareIn } from './parse.ts'
import { setPartition } from './partition.ts'
import { addPorts, plugIntoPorts } from './ports.ts'
import { setSetupDrive } from './setup-cd.ts'
import { pathOf, setSource } from './source.ts'
import { alias, aliasOf, type Disk, type Hardware, hardwareOf, type Nic, ownMetadata } from './spec.ts'

/**
 * The definition `xml` from libvirt, changed to match `spec`. Only elements that belong to this service are changed,
 * and only where they differ: elements, attributes and devices of other tools are kept, and devices keep their
 * addresses.
 */
export function patchDomain(xml: string, spec: VmSpec): string {
  const root = parseXml(xml)
  const hardware = hardwareOf(spec)
  patchMachine(root, spec, hardware)
  recordMaxMemory(root, hardware)
  const devices = find(root, 'devices') ?? el('devices')
  if (find(root, 'devices') === undefined) root.children.push(devices)
  patchDisks(root, devices, spec, hardware)
  setSetupDrive(devices, spec)
  connectDisks(root, devices, hardware.disks)
  patchNics(devices, hardware)
  patchOptions(root, devices, spec.config, withPresets(hardware.options))
  patchBootOrder(devices, hardware)
  addPorts(devices, hardware)
  plugIntoPorts(devices)
  setIdentity(root, spec.config)
  setIgnition(root, spec)
  setPartition(root, spec.partition)
  return writeXml(root)
}

function patchMachine(root: El, spec: VmSpec, hardware: Hardware): void {
  put(root, el('name', {}, spec.name))
  const before = hardwareIn(root)
  for (const element of memoryElements(hardware)) put(root, element)
  const typeChanges = attribute(root, 'type') !== domainType(hardware)
  root.attributes.type = domainType(hardware)
  if (before.cpus !== hardware.cpus || before.maxCpus !== hardware.maxCpus) put(root, cpuCountElement(hardware))
  const isNew = (key: 'cpuModel' | 'sockets' | 'threads' | 'secureBoot') =>
    spec.config[key] !== undefined && before.options[key] !== hardware.options[key]
  if (typeChanges || isNew('cpuModel') || spec.clusterCpu !== undefined)
    put(root, cpuElement(hardware, spec.clusterCpu))
  patchGuestType(root, hardware, typeChanges)
  const cpu = find(root, 'cpu')
  if (cpu !== undefined && (before.maxCpus !== hardware.maxCpus || isNew('sockets') || isNew('threads')))
    put(cpu, topologyElement(hardware))
  // libvirt adds `<boot dev='hd'/>` when no device has a number, and then rejects numbers in addition to it.
  const os = find(root, 'os')
  if (os !== undefined) remove(os, child => child.name === 'boot')
  const isUefi = find(root, 'os')?.attributes.firmware === 'efi' || find(root, 'os', 'loader') !== undefined
  if (isUefi !== (hardware.firmware === 'uefi') || (hardware.firmware === 'uefi' && isNew('secureBoot'))) {
    put(root, osElement(spec.id, hardware, attribute(find(root, 'os', 'type'), 'machine')))
    const own = ownMetadata(root)
    if (own !== undefined && isNew('secureBoot')) own.attributes[NEW_VARIABLES] = 'yes'
  }
}

/** In our metadata: the next start needs other UEFI variables, because they contain the keys of Secure Boot. */
const NEW_VARIABLES = 'new-variables'

/** The definition without its request for new UEFI variables, or undefined when it has none. */
export function withVariables(xml: string): string | undefined {
  if (!xml.includes(NEW_VARIABLES)) return undefined
  const root = parseXml(xml)
  Reflect.deleteProperty(ownMetadata(root)?.attributes ?? {}, NEW_VARIABLES)
  return writeXml(root)
}

/** Clock and enlightenments: set once for a guest type, so that later changes by other tools are kept. */
function patchGuestType(root: El, hardware: Hardware, typeChanges: boolean): void {
  const own = ownMetadata(root)
  const before = own?.attributes.guest ?? 'other'
  const isOther = before !== hardware.guestType
  if (!isOther && !(typeChanges && GUESTS[hardware.guestType].enlightenments)) return
  const metadata = find(root, 'metadata')
  if (own !== undefined) own.attributes.guest = hardware.guestType
  else if (metadata !== undefined) metadata.children.push(metadataElement(hardware))
  else root.children.push(el('metadata', {}, metadataElement(hardware)))
  put(root, clockElement(hardware))
  const features = find(root, 'features')
  if (features === undefined) return
  remove(features, child => child.name === 'hyperv')
  const enlightenments = enlightenmentsElement(hardware)
  if (enlightenments !== null) features.children.push(enlightenments)
}

/** Applies the differences from `wanted`, and keeps everything else of `existing`. */
function refresh(existing: El, wanted: El, names: readonly string[]): void {
  for (const name of names) {
    const next = find(wanted, name)
    const now = find(existing, name)
    if (next === undefined) remove(existing, child => child.name === name)
    else if (now === undefined) put(existing, next)
    else Object.assign(now.attributes, next.attributes)
  }
}

/** Limits set by other tools are kept where none were chosen. */
function patchLimits(device: El, { limits }: Disk, isChosen: boolean): void {
  if (!isChosen) return
  const wanted = limitsElement(limits)
  if (wanted === null) remove(device, child => child.name === 'iotune')
  else put(device, wanted)
}

function patchDisks(root: El, devices: El, spec: VmSpec, hardware: Hardware): void {
  const wanted = new Set(hardware.disks.map(disk => alias.disk(disk.id)))
  const isStale = (device: El) => aliasOf(device).startsWith(alias.disk('')) && !wanted.has(aliasOf(device))
  remove(devices, device => device.name === 'disk' && isStale(device))
  const existing = elements(devices, 'disk')
  const taken = new Set(existing.flatMap(disk => attribute(find(disk, 'target'), 'dev') ?? []))

  const cdrom = existing.find(device => aliasOf(device) === alias.cdrom)
  if (cdrom === undefined) devices.children.push(cdromElement(hardware.cdromPath, takeTarget('sata', taken)))
  else replaceSource(cdrom, hardware.cdromPath)

  const drivers = existing.find(device => aliasOf(device) === alias.drivers)
  if (hardware.driversPath === null) remove(devices, device => device === drivers)
  else if (drivers !== undefined) replaceSource(drivers, hardware.driversPath)
  else devices.children.push(driversElement(hardware.driversPath, takeTarget('sata', taken)))

  // An existing one is kept: without it, cloud-init would treat the guest as a new instance.
  const hasSeed = existing.some(device => aliasOf(device) === alias.seed)
  if (hardware.hasSeed && !hasSeed) devices.children.push(seedElement(spec.id, takeTarget('scsi', taken)))
  if (spec.removeSeed) remove(devices, device => aliasOf(device) === alias.seed)

  const limited = new Set(spec.disks.flatMap(({ id, limits }) => (limits === undefined ? [] : [id])))
  for (const disk of hardware.disks) {
    // A disk that another tool attached by its file alone is the same disk: the file must not be opened twice.
    const found =
      existing.find(device => aliasOf(device) === alias.disk(disk.id)) ??
      existing.find(device => pathOf(device) === disk.path)
    if (found !== undefined && busIn(root, found) === disk.bus) {
      replaceSource(found, disk.path)
      setDriver(found, disk)
      put(found, el('alias', { name: alias.disk(disk.id) }))
      patchLimits(found, disk, limited.has(disk.id))
      continue
    }
    remove(devices, device => device === found)
    taken.delete(attribute(find(found, 'target'), 'dev') ?? '')
    devices.children.push(onIoThreads(root, diskElement(disk, takeTarget(disk.bus, taken))))
  }
}

function replaceSource(device: El, path: string | null): void {
  forgetChain(device)
  setSource(device, path)
}

function setDriver(device: El, disk: Pick<Disk, 'format' | 'isThick'>): void {
  const existing = find(device, 'driver')?.attributes ?? {}
  const driver = el('driver', { ...existing, ...spaceIn(existing, disk), type: disk.format })
  refresh(device, el('disk', {}, driver), ['driver'])
  forgetCache(device)
  if (!isQcow2OnDevice(device)) Reflect.deleteProperty(find(device, 'driver')?.attributes ?? {}, 'discard_no_unref')
}

/** libvirt records the backing files of a disk, and would look for them even after a merge has removed them. */
const forgetChain = (device: El): void => remove(device, child => child.name === 'backingStore')

/** The definition without its records of our disks' backing files and caches, or undefined when it has none. */
export function withoutChains(xml: string): string | undefined {
  if (!/<(backingStore|metadata_cache)/.test(xml)) return undefined
  const root = parseXml(xml)
  const ours = elements(find(root, 'devices'), 'disk').filter(disk => aliasOf(disk).startsWith(alias.disk('')))
  ours.forEach(forgetChain)
  ours.forEach(forgetCache)
  return writeXml(root)
}

/** The definition with caches for the disks whose files begin these backing chains. */
export function withChains(xml: string, chains: readonly (readonly ChainFile[])[]): string {
  if (chains.every(chain => chain.length === 0)) return xml
  const root = parseXml(xml)
  for (const device of elements(find(root, 'devices'), 'disk'))
    setCaches(device, chains.find(([top]) => top !== undefined && top.path === pathOf(device)) ?? [])
  return writeXml(root)
}

/** The definition with our disks in the files of `disks`, without its records of the previous ones. */
export function withFiles(xml: string, disks: readonly Disk[]): string {
  const root = parseXml(xml)
  for (const device of elements(find(root, 'devices'), 'disk')) {
    const disk = disks.find(each => alias.disk(each.id) === aliasOf(device))
    if (disk === undefined) continue
    replaceSource(device, disk.path)
    // The first file of a volume may be raw, and those on top of it never are.
    setDriver(device, disk)
  }
  return writeXml(root)
}

/** The definition with the images in its CD drives in these files. Empty drives stay empty. With `ejects`, null empties a drive. */
export function withMedia(
  xml: string,
  { cdromPath, driversPath }: Pick<VmSpec, 'cdromPath' | 'driversPath'>,
  { ejects = false } = {},
): string {
  const root = parseXml(xml)
  const paths = new Map([
    [alias.cdrom, cdromPath],
    [alias.drivers, driversPath],
  ])
  for (const device of elements(find(root, 'devices'), 'disk')) {
    const path = paths.get(aliasOf(device))
    if (path !== undefined && (path !== null || ejects) && pathOf(device) !== undefined) replaceSource(device, path)
  }
  return writeXml(root)
}

/** A saved domain whose network adapters are filtered as `nics` are: its VM may have joined or left security groups since. */
export function withFilters(xml: string, nics: readonly Nic[]): string {
  const root = parseXml(xml)
  const saved = hardwareIn(root).nics
  for (const device of elements(find(root, 'devices'), 'interface')) {
    const [before, now] = [saved, nics].map(all => all.find(nic => alias.nic(nic.id) === aliasOf(device)))
    if (before && now && isRefiltered(before, now))
      patchNic(device, { ...now, model: before.model, connected: before.connected })
  }
  return writeXml(root)
}

function patchNics(devices: El, hardware: Hardware): void {
  const wanted = new Set(hardware.nics.map(nic => alias.nic(nic.id)))
  const isStale = (device: El) => aliasOf(device).startsWith(alias.nic('')) && !wanted.has(aliasOf(device))
  remove(devices, device => device.name === 'interface' && isStale(device))
  for (const nic of hardware.nics) {
    const found = elements(devices, 'interface').find(device => aliasOf(device) === alias.nic(nic.id))
    if (found === undefined) devices.children.push(nicElement(nic))
    else patchNic(found, nic)
  }
}

function patchNic(device: El, nic: Nic): void {
  const wanted = nicElement(nic)
  // Its settings, such as the number of queues, belong to one model.
  if (attribute(find(device, 'model'), 'type') !== nic.model) remove(device, child => child.name === 'driver')
  // With the id of another network's port, it would not be connected.
  if (nic.bridge === INTEGRATION_BRIDGE) remove(device, child => child.name === 'virtualport')
  refresh(device, wanted, ['mac', 'source', 'virtualport', 'model', 'mtu'])
  remove(device, child => child.name === 'vlan' || child.name === 'link')
  if (!nic.connected) device.children.push(el('link', { state: 'down' }))
  device.children.push(...elements(wanted, 'vlan'))
}

const deviceOf = (root: El, { mac }: Nic) =>
  elements(find(root, 'devices'), 'interface').find(
    device => attribute(find(device, 'mac'), 'address')?.toLowerCase() === mac,
  )

/** The host's interface for a network adapter of a running domain. */
export const tapOf = (root: El, nic: Nic): string | undefined => attribute(find(deviceOf(root, nic), 'target'), 'dev')

/**
 * A network adapter of a running domain, as libvirt has it, with the settings of `nic`. libvirt treats an adapter with
 * a different or missing port id as a different device.
 */
export function changedNic(root: El, nic: Nic): El {
  const existing = deviceOf(root, nic)
  if (existing === undefined) return nicElement(nic)
  const device = structuredClone(existing)
  // When it is plugged in again, it gets a new host interface.
  remove(device, child => child.name === 'target')
  patchNic(device, nic)
  return device
}

/** Numbers must be unique over all devices: ours are set, all others lose theirs. */
function patchBootOrder(devices: El, hardware: Hardware): void {
  const boot = bootNumbers(hardware)
  for (const device of elements(devices)) {
    const order = boot.get(aliasOf(device))
    if (order === undefined) remove(device, child => child.name === 'boot')
    else put(device, el('boot', { order }))
  }
}
