import { attribute, type El, el, elements, find, put } from '../../core/lib/xml.ts'
import type { Layout, Place } from '../layout/layout.schema.ts'
import { busIn } from './controllers.ts'
import { driveAddress, takeTarget } from './devices.ts'
import { portElement } from './ports.ts'
import { aliasOf, type Disk } from './spec.ts'

const SINGLE_DEVICES = ['video', 'rng', 'memballoon']

/** Undefined for devices that a new definition would not have. */
function keyOf(device: El): string | undefined {
  if (SINGLE_DEVICES.includes(device.name)) return device.name
  return device.name !== 'controller' && aliasOf(device).startsWith('ua-') ? aliasOf(device) : undefined
}

function addressOf(device: El): Place {
  const address = find(device, 'address')
  const part = (name: string) => Number(attribute(address, name) ?? 0)
  if (attribute(address, 'type') === 'pci') return { pci: [part('bus'), part('slot'), part('function')] }
  return attribute(address, 'type') === 'drive' ? { drive: [part('controller'), part('target'), part('unit')] } : {}
}

function placeOf(root: El, device: El): Place {
  const name = device.name === 'disk' ? attribute(find(device, 'target'), 'dev') : undefined
  return { ...addressOf(device), ...(name !== undefined && { bus: busIn(root, device), name }) }
}

const isPort = ({ attributes: { model } }: El) => model === 'pcie-root' || model === 'pcie-root-port'

/** The layout of a definition that libvirt has completed. Undefined for machines other than ours. */
export function layoutIn(root: El): Layout | undefined {
  const machine = attribute(find(root, 'os', 'type'), 'machine')
  if (!machine?.startsWith('pc-q35-')) return undefined
  const all = elements(find(root, 'devices'))
  const controllers = all.filter(device => device.name === 'controller')
  const pci = controllers.filter(each => attribute(each, 'type') === 'pci')
  const places = all.flatMap(device => {
    const [key, place] = [keyOf(device), placeOf(root, device)]
    return key === undefined || Object.keys(place).length === 0 ? [] : [[key, place] as const]
  })
  return {
    machine,
    lastPort: Math.max(0, ...pci.map(each => Number(attribute(each, 'index')))),
    controllers: controllers
      .filter(each => !isPort(each))
      .map(each => {
        const [{ type = '', index, model }, alias] = [each.attributes, aliasOf(each)]
        return { type, index: Number(index), ...(model && { model }), ...(alias && { alias }), ...addressOf(each) }
      }),
    devices: Object.fromEntries(places),
  }
}

/** Names the disks of a new definition: as in `layout`, where they are still on the same bus. */
export function targetNamer(layout: Layout | undefined): (alias: string, bus: Disk['bus']) => string {
  const taken = new Set(Object.values(layout?.devices ?? {}).flatMap(place => place.name ?? []))
  return (alias, bus) => {
    const place = layout?.devices[alias]
    return (place?.bus === bus ? place.name : undefined) ?? takeTarget(bus, taken)
  }
}

function setAddress(device: El, { pci, drive }: Place): void {
  if (drive !== undefined) put(device, driveAddress(...drive))
  if (pci !== undefined) put(device, el('address', { type: 'pci', bus: pci[0], slot: pci[1], function: pci[2] }))
}

/** Gives the devices of a new definition, whose disks `targetNamer` has named, the addresses that they had before. */
export function applyLayout(devices: El, layout: Layout): void {
  for (const device of elements(devices)) {
    const place = layout.devices[keyOf(device) ?? '']
    const isSame = device.name !== 'disk' || place?.name === attribute(find(device, 'target'), 'dev')
    if (place !== undefined && isSame) setAddress(device, place)
  }
  const current = (type: string, index: number) =>
    elements(devices, 'controller').find(({ attributes: each }) => each.type === type && Number(each.index) === index)
  for (const { type, index, model = null, alias, ...place } of layout.controllers) {
    const controller =
      current(type, index) ?? el('controller', { type, index, model }, alias ? el('alias', { name: alias }) : null)
    if (!devices.children.includes(controller)) devices.children.push(controller)
    setAddress(controller, place)
  }
  for (let index = 1; index <= layout.lastPort; index++)
    if (current('pci', index) === undefined) devices.children.push(portElement(index))
}
