import { attribute, type El, el, elements, find, put } from '../../core/lib/xml.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { serialOf } from '../devices/serial.rules.ts'
import { putQemuElement, qemuElements } from './qemu-namespace.ts'
import { alias, aliasOf } from './spec.ts'

/** What an imported guest recognises its disks and network adapters by (adr/0141). */

/** With ACPI hot-plug, Linux does not learn the slot numbers of root ports. */
const NATIVE_HOT_PLUG = 'ICH9-LPC.acpi-pci-hotplug-with-bridge-support=off'

const deviceNamed = (root: El, name: string) => elements(find(root, 'devices')).find(each => aliasOf(each) === name)

function slotOverride(adapter: El, slot: number): El {
  const port = `pci.${Number(attribute(find(adapter, 'address'), 'bus'))}`
  const property = el('qemu:property', { name: 'slot', type: 'unsigned', value: slot })
  return el('qemu:device', { alias: port }, el('qemu:frontend', {}, property))
}

const isSlotOverride = (override: El) => attribute(find(override, 'qemu:frontend', 'qemu:property'), 'name') === 'slot'

function setSlots(root: El, nics: VmConfig['nics']): void {
  const wanted = nics.flatMap(({ id, pciSlot }) => {
    const adapter = deviceNamed(root, alias.nic(id))
    return adapter && pciSlot ? slotOverride(adapter, pciSlot) : []
  })
  const overrides = qemuElements(root, 'qemu:override')
  if (wanted.length === 0 && !overrides.some(isSlotOverride)) return
  putQemuElement(root, 'qemu:override', [...overrides.filter(each => !isSlotOverride(each)), ...wanted])

  const current = qemuElements(root, 'qemu:commandline')
  const at = current.findIndex(each => attribute(each, 'value') === NATIVE_HOT_PLUG)
  const ours = wanted.length === 0 ? [] : ['-global', NATIVE_HOT_PLUG].map(value => el('qemu:arg', { value }))
  putQemuElement(root, 'qemu:commandline', [...ours, ...(at > 0 ? current.toSpliced(at - 1, 2) : current)])
}

/** The adapters have their ports already. */
export function setDeviceIdentity(root: El, { disks, nics }: VmConfig): void {
  for (const disk of disks) {
    const device = disk.serial && deviceNamed(root, alias.disk(disk.id))
    if (device) put(device, el('serial', {}, serialOf(disk)))
  }
  setSlots(root, nics)
}
