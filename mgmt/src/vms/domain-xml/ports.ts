import { attribute, type El, el, elements, find } from '../../core/lib/xml.ts'
import { nodeCount } from '../../model/hardware/cpu-layout.rules.ts'
import { isOwnController } from './controllers.ts'
import { isOwnPci, pciOf } from './pci.ts'
import { alias, aliasOf, type Hardware } from './spec.ts'

/** PCI Express root ports: each device needs its own, including hot-plugged ones. */

const SPARE_PORTS = 6
const FIXED_DEVICES = 5

const pciControllers = (devices: El | undefined) =>
  elements(devices, 'controller').filter(each => attribute(each, 'type') === 'pci')
const indexOf = (controller: El) => Number(attribute(controller, 'index'))
const rootPorts = (devices: El | undefined) =>
  pciControllers(devices).filter(each => attribute(each, 'model') === 'pcie-root-port')

export const portElement = (index: number): El => el('controller', { type: 'pci', index, model: 'pcie-root-port' })

export function addPorts(devices: El, { disks, nics, options }: Hardware): void {
  // Hot-plugged memory is a device in each NUMA node.
  const spare = SPARE_PORTS + nodeCount(options) - 1
  const missing = FIXED_DEVICES + disks.length + nics.length + spare - rootPorts(devices).length
  const next = Math.max(0, ...pciControllers(devices).map(indexOf)) + 1
  for (let more = 0; more < missing; more++) devices.children.push(portElement(next + more))
}

/** Gives a device the address of the first free port, unless it has an address. Returns the device. */
export function inFreePort(devices: El | undefined, device: El): El {
  if (find(device, 'address') !== undefined) return device
  const addresses = elements(devices).map(each => find(each, 'address'))
  const used = addresses.filter(each => attribute(each, 'type') === 'pci').map(each => Number(attribute(each, 'bus')))
  const bus = rootPorts(devices)
    .map(indexOf)
    .find(index => !used.includes(index))
  if (bus !== undefined) device.children.push(el('address', { type: 'pci', domain: 0, bus, slot: 0, function: 0 }))
  return device
}

/**
 * libvirt would put the older models behind a PCI bridge. In a port, an adapter keeps its address when its model
 * changes, and with it its name in Linux.
 */
export function plugIntoPorts(devices: El): void {
  for (const nic of elements(devices, 'interface')) if (aliasOf(nic).startsWith(alias.nic(''))) inFreePort(devices, nic)
  for (const controller of elements(devices).filter(isOwnController)) inFreePort(devices, controller)
  keepFunctionsTogether(devices)
}

/** The driver of a GPU expects its audio function in the same slot. Devices that have an address keep it. */
function keepFunctionsTogether(devices: El): void {
  const unplaced = elements(devices).filter(device => isOwnPci(device) && find(device, 'address') === undefined)
  for (const first of unplaced.filter(device => pciOf(device).endsWith('.0'))) {
    const others = unplaced.filter(device => device !== first && pciOf(device).startsWith(pciOf(first).slice(0, -1)))
    const address = others.length > 0 ? find(inFreePort(devices, first), 'address') : undefined
    if (address === undefined) continue
    for (const device of others)
      device.children.push(el('address', { ...address.attributes, function: pciOf(device).slice(-1) }))
    address.attributes.multifunction = 'on'
  }
}
