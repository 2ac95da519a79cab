import { attribute, type El, el, find } from '../../core/lib/xml.ts'

const ALIAS = 'ua-pci-'
const PARTS = ['domain', 'bus', 'slot', 'function'] as const

/** A PCI device of the host. While the VM is on, libvirt detaches it from the host's driver. */
export function pciElement(address: string): El {
  const values = address.split(/[:.]/)
  const place = Object.fromEntries(PARTS.map((part, index) => [part, `0x${values[index]}`]))
  return el(
    'hostdev',
    { mode: 'subsystem', type: 'pci', managed: 'yes' },
    el('source', {}, el('address', place)),
    el('alias', { name: `${ALIAS}${values.join('-')}` }),
  )
}

export const isOwnPci = (device: El): boolean =>
  device.name === 'hostdev' && (attribute(find(device, 'alias'), 'name') ?? '').startsWith(ALIAS)

/** Its address on the host, such as `0000:01:00.0`. */
export function pciOf(device: El): string {
  const place = find(device, 'source', 'address')
  const [domain, bus, slot, part] = PARTS.map(name => (attribute(place, name) ?? '').replace('0x', ''))
  return `${domain}:${bus}:${slot}.${part}`
}
