import { attribute, type El, elements, find, parseXml, text } from '../../core/lib/xml.ts'
import { NicModel } from '../../model/vms/devices.schema.ts'
import { GuestType } from '../../model/vms/vm.schema.ts'
import { customMtu } from '../../network/overlay/mtu.rules.ts'
import { INTEGRATION_BRIDGE } from '../../network/overlay/overlay.rules.ts'
import { chosenOptions } from '../hardware/hardware.rules.ts'
import type { Layout } from '../layout/layout.schema.ts'
import { busIn } from './controllers.ts'
import { limitsIn } from './disk-limits.ts'
import { THICK } from './disk-space.ts'
import { layoutIn } from './layout.ts'
import { optionsIn } from './options.ts'
import { partitionIn } from './partition.ts'
import { pathOf } from './source.ts'
import { alias, aliasOf, type Boot, type Disk, type Hardware, type Nic, ownMetadata } from './spec.ts'
import { startTimeIn } from './start-time.ts'
import { vlanIn } from './vlan.ts'

/** A libvirt domain in the terms of this service. Tolerant: any tool may have created it, in any way. */
export interface Domain {
  id: string
  name: string
  /** It contains our metadata. */
  managed: boolean
  hardware: Hardware
  layout: Layout | undefined
  /** When the guest was started, if a live migration has recorded that. */
  startedAt: number | undefined
  /** Socket of its screen, if it is running and has one. */
  vncSocket: string | null
  /** Socket of its first serial port. */
  serialSocket: string | null
}

const UNITS: Record<string, number> = {
  b: 1,
  bytes: 1,
  k: 1024,
  KiB: 1024,
  M: 2 ** 20,
  MiB: 2 ** 20,
  G: 2 ** 30,
  GiB: 2 ** 30,
}

const bootOf = (device: El): number => Number(attribute(find(device, 'boot'), 'order') ?? Number.POSITIVE_INFINITY)

/** The id in one of our aliases; other devices get their alias or `fallback` as id. */
const idOf = (device: El, prefix: string, fallback: string): string => {
  const name = aliasOf(device)
  return name.startsWith(prefix) ? name.slice(prefix.length) : name || fallback
}

function mibOf(element: El | undefined): number {
  const bytes = Number(text(element) ?? 0) * (UNITS[attribute(element, 'unit') ?? 'KiB'] ?? 1024)
  return Math.round(bytes / 2 ** 20)
}

/** Guests keep a few blocks for themselves when they return memory. */
const KEPT_MIB = 16

function addedMiB(target: El | undefined): number {
  const [current, requested] = [mibOf(find(target, 'current')), mibOf(find(target, 'requested'))]
  if (find(target, 'requested') === undefined) return mibOf(find(target, 'size'))
  return current > requested && current - requested <= KEPT_MIB ? requested : current
}

/** Memory of a domain. Hot-plugged memory is in devices, which libvirt counts at their full size, used or not. */
export function memoryOf(root: El): Record<'bootMiB' | 'memoryMiB' | 'maxMemoryMiB', number> {
  const added = elements(find(root, 'devices'), 'memory').map(device => find(device, 'target'))
  const sum = (sizes: number[]) => sizes.reduce((total, size) => total + size, 0)
  const bootMiB = mibOf(find(root, 'memory')) - sum(added.map(target => mibOf(find(target, 'size'))))
  const memoryMiB = bootMiB + sum(added.map(addedMiB))
  const maxMiB = mibOf(find(root, 'maxMemory')) || Number(attribute(ownMetadata(root), 'max-memory') ?? 0)
  return { bootMiB, memoryMiB, maxMemoryMiB: Math.max(memoryMiB, maxMiB) }
}

function diskOf(root: El, device: El): Disk[] {
  const path = pathOf(device)
  if (path === undefined) return []
  const limits = limitsIn(device)
  const isThick = attribute(find(device, 'driver'), 'discard') === THICK.discard
  return [
    {
      id: idOf(device, alias.disk(''), path),
      path,
      format: attribute(find(device, 'driver'), 'type') === 'raw' ? 'raw' : 'qcow2',
      bus: busIn(root, device),
      ...(limits && { limits }),
      ...(isThick && { isThick }),
    },
  ]
}

function nicOf(device: El): Nic[] {
  const mac = attribute(find(device, 'mac'), 'address')
  if (mac === undefined) return []
  // While it runs, libvirt adds the bridge to the name of its network.
  const bridge = attribute(find(device, 'source'), 'network') ?? attribute(find(device, 'source'), 'bridge') ?? ''
  const mtu = attribute(find(device, 'mtu'), 'size')
  return [
    {
      id: idOf(device, alias.nic(''), mac),
      bridge,
      vlan: vlanIn(device),
      mac: mac.toLowerCase(),
      model: NicModel.safeParse(attribute(find(device, 'model'), 'type')).data ?? 'virtio',
      connected: attribute(find(device, 'link'), 'state') !== 'down',
      // Only an adapter in an overlay network has an MTU.
      ...(bridge === INTEGRATION_BRIDGE &&
        (mtu === undefined ? { isFiltered: true } : customMtu({ mtu: Number(mtu) }))),
    },
  ]
}

const isSeed = (device: El): boolean => aliasOf(device) === alias.seed
const isDrivers = (device: El): boolean => aliasOf(device) === alias.drivers
const isCdrom = (device: El): boolean =>
  attribute(device, 'device') === 'cdrom' && !isSeed(device) && !isDrivers(device)
const isDisk = (device: El): boolean => (attribute(device, 'device') ?? 'disk') === 'disk'

function bootOrder(devices: El | undefined): Boot[] {
  const disks = elements(devices, 'disk')
  const groups: { kind: Boot; first: number }[] = [
    { kind: 'disk', first: Math.min(...disks.filter(isDisk).map(bootOf)) },
    { kind: 'cdrom', first: Math.min(...disks.filter(isCdrom).map(bootOf)) },
    { kind: 'network', first: Math.min(...elements(devices, 'interface').map(bootOf)) },
  ]
  return groups
    .filter(group => Number.isFinite(group.first))
    .sort((a, b) => a.first - b.first)
    .map(group => group.kind)
}

/** libvirt sets `check` when it has asked the running QEMU. */
function cpuFeaturesIn(cpu: El | undefined): Pick<Hardware, 'cpuFeatures'> {
  if (attribute(cpu, 'mode') !== 'custom' || attribute(cpu, 'check') !== 'full') return {}
  const required = elements(cpu, 'feature').filter(each => attribute(each, 'policy') === 'require')
  return { cpuFeatures: required.flatMap(each => attribute(each, 'name') ?? []) }
}

export function hardwareIn(root: El): Hardware {
  const devices = find(root, 'devices')
  const disks = elements(devices, 'disk')
  const cdrom = disks.find(device => aliasOf(device) === alias.cdrom) ?? disks.find(isCdrom)
  const loader = attribute(find(root, 'os', 'loader'), 'type')
  const vcpu = find(root, 'vcpu')
  const maxCpus = Number(text(vcpu) ?? 1)
  const { memoryMiB, maxMemoryMiB } = memoryOf(root)
  return {
    guestType: GuestType.safeParse(attribute(ownMetadata(root), 'guest')).data ?? 'other',
    cpus: Number(attribute(vcpu, 'current') ?? maxCpus),
    memoryMiB,
    maxCpus,
    maxMemoryMiB,
    options: chosenOptions(optionsIn(root)),
    firmware: attribute(find(root, 'os'), 'firmware') === 'efi' || loader === 'pflash' ? 'uefi' : 'bios',
    hardwareVirtualisation: attribute(root, 'type') === 'kvm',
    bootOrder: bootOrder(devices),
    disks: disks.filter(isDisk).flatMap(disk => diskOf(root, disk)),
    cdromPath: pathOf(cdrom) ?? null,
    driversPath: pathOf(disks.find(isDrivers)) ?? null,
    hasSeed: disks.some(isSeed),
    nics: elements(devices, 'interface').flatMap(nicOf),
    ...cpuFeaturesIn(find(root, 'cpu')),
    ...(elements(devices, 'memory').length > 0 && { hasAddedMemory: true }),
    ...partitionIn(root),
  }
}

/** Parses a definition from libvirt. Throws when it is not a domain. */
export function parseDomain(xml: string): Domain {
  const root = parseXml(xml)
  if (root.name !== 'domain') throw new Error(`XML of a ${root.name} in the place of a domain`)
  const devices = find(root, 'devices')
  const vnc = elements(devices, 'graphics').find(each => attribute(each, 'type') === 'vnc')
  const vncListen = elements(vnc, 'listen').find(each => attribute(each, 'type') === 'socket')
  const serial = elements(devices, 'serial').find(each => attribute(each, 'type') === 'unix')
  return {
    id: text(find(root, 'uuid')) ?? '',
    name: text(find(root, 'name')) ?? '',
    managed: ownMetadata(root) !== undefined,
    hardware: hardwareIn(root),
    layout: layoutIn(root),
    startedAt: startTimeIn(root),
    vncSocket: attribute(vncListen, 'socket') ?? attribute(vnc, 'socket') ?? null,
    serialSocket: attribute(find(serial, 'source'), 'path') ?? null,
  }
}
