import { type El, el } from '../../core/lib/xml.ts'
import { mtuOf } from '../../network/overlay/mtu.rules.ts'
import { INTEGRATION_BRIDGE } from '../../network/overlay/overlay.rules.ts'
import { storedBus } from '../devices/devices.rules.ts'
import { defaultSerial } from '../devices/serial.rules.ts'
import { isOverlay } from '../vlans/filters.rules.ts'
import { limitsElement } from './disk-limits.ts'
import { spaceOf } from './disk-space.ts'
import { diskType, sourceElement } from './source.ts'
import { alias, type Boot, type Disk, files, type Hardware, type Nic } from './spec.ts'
import { vlanElement } from './vlan.ts'

/** `bootOrder` in libvirt's form: a number for each device, counted through the types in order. */
export function bootNumbers(hardware: Hardware): Map<string, number> {
  const aliases: Record<Boot, string[]> = {
    disk: hardware.disks.map(disk => alias.disk(disk.id)),
    cdrom: [alias.cdrom],
    network: hardware.nics.map(nic => alias.nic(nic.id)),
  }
  return new Map(hardware.bootOrder.flatMap(kind => aliases[kind]).map((name, index) => [name, index + 1]))
}

const bootElement = (order: number | undefined): El | null => (order === undefined ? null : el('boot', { order }))

/** The VM pauses when its storage fails. Given the error, a guest would remount read-only, or crash its database. */
export const ERROR_POLICY = 'stop'

/** No host cache, and native I/O: acknowledged writes are on the disk, and data is not cached twice. */
export function diskElement(disk: Disk, target: string, boot?: number): El {
  return el(
    'disk',
    { type: diskType(disk.path), device: 'disk' },
    el('driver', {
      name: 'qemu',
      type: disk.format,
      cache: 'none',
      io: 'native',
      error_policy: ERROR_POLICY,
      ...spaceOf(disk),
    }),
    sourceElement(disk.path),
    el('target', { dev: target, bus: storedBus(disk.bus).bus }),
    limitsElement(disk.limits),
    el('serial', {}, defaultSerial(disk.id)),
    // QEMU reports it as the SAS address, and Linux ignores a disk without one.
    disk.bus === 'lsi-sas' ? el('wwn', {}, `5${defaultSerial(disk.id).slice(-15)}`) : null,
    bootElement(boot),
    el('alias', { name: alias.disk(disk.id) }),
    disk.bus === 'scsi' ? virtioScsiAddress(target) : null,
  )
}

export const driveAddress = (controller: number, target: number, unit: number): El =>
  el('address', { type: 'drive', controller, bus: 0, target, unit })

/** The address that libvirt gives `sda` to `sdg`. For later names it would add a controller of another model. */
function virtioScsiAddress(target: string): El {
  const position = [...target.slice('sd'.length)].reduce((sum, each) => sum * 26 + Number.parseInt(each, 36) - 9, 0)
  return driveAddress(0, 0, position - 1)
}

/** The drive is always present, so that a medium can be inserted while the VM runs. */
export const cdromElement = (path: string | null, target: string, boot?: number): El =>
  driveElement(alias.cdrom, path, { dev: target, bus: 'sata' }, boot)

/** A second drive: Windows Setup needs drivers while its own CD is in the first. */
export const driversElement = (path: string, target: string): El =>
  driveElement(alias.drivers, path, { dev: target, bus: 'sata' })

/**
 * A drive of its own, so that it is not ejected with another medium: cloud-init looks for it at every start. On the
 * SCSI bus, because the cloud kernel of Debian 12 has no SATA driver.
 */
export const seedElement = (vmId: string, target: string): El =>
  driveElement(alias.seed, files.seed(vmId), { dev: target, bus: 'scsi' })

export function driveElement(
  name: string,
  path: string | null,
  target: { dev: string; bus: string },
  boot?: number,
): El {
  return el(
    'disk',
    { type: diskType(path), device: 'cdrom' },
    el('driver', { name: 'qemu', type: 'raw' }),
    path === null ? null : sourceElement(path),
    el('target', target),
    el('readonly'),
    bootElement(boot),
    el('alias', { name }),
    target.bus === 'scsi' ? virtioScsiAddress(target.dev) : null,
  )
}

/** On its bridge, OVN finds the port by the adapter's id, on whichever host the VM runs. */
export function nicElement(nic: Nic, boot?: number): El {
  const isInOvn = nic.bridge === INTEGRATION_BRIDGE
  return el(
    'interface',
    { type: 'bridge' },
    el('mac', { address: nic.mac }),
    el('source', { bridge: nic.bridge }),
    el('virtualport', { type: 'openvswitch' }, isInOvn ? el('parameters', { interfaceid: nic.id }) : null),
    vlanElement(nic.vlan),
    el('model', { type: nic.model }),
    isOverlay(nic) ? el('mtu', { size: mtuOf(nic) }) : null,
    nic.connected ? null : el('link', { state: 'down' }),
    bootElement(boot),
    el('alias', { name: alias.nic(nic.id) }),
  )
}

/**
 * Serial port: a socket for input and output, and a log of the output printed before a client connected. virtlogd
 * writes the log and limits its size.
 */
export function serialElement(vmId: string): El {
  return el(
    'serial',
    { type: 'unix' },
    el('source', { mode: 'bind', path: files.serialSocket(vmId) }),
    el('log', { file: files.serialLog(vmId), append: 'on' }),
    el('target', { type: 'isa-serial', port: 0 }),
    el('alias', { name: alias.serial }),
  )
}

/** First free target name on a bus: `vda`, `vdb`, … for virtio, `sda`, … for the others. Marks it as taken. */
export function takeTarget(bus: Disk['bus'], taken: Set<string>): string {
  const prefix = bus === 'virtio' ? 'vd' : 'sd'
  for (let index = 0; ; index++) {
    const letters = index < 26 ? letter(index) : letter(Math.floor(index / 26) - 1) + letter(index % 26)
    const name = prefix + letters
    if (taken.has(name)) continue
    taken.add(name)
    return name
  }
}

const letter = (index: number): string => String.fromCharCode('a'.charCodeAt(0) + index)
