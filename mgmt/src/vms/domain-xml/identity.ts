import { attribute, type El, el, elements, find, put, remove } from '../../core/lib/xml.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { setDeviceIdentity } from './device-identity.ts'
import { putQemuElement, qemuElements } from './qemu-namespace.ts'

const UUID_OPTION = 'type=1,uuid='

/** Sets the values that the config has. Others are kept: an earlier version may have dropped them from the record. */
export function setIdentity(root: El, config: VmConfig): void {
  const { biosUuid, serialNumber, generationId } = config
  if (generationId !== undefined) put(root, el('genid', {}, generationId))
  if (serialNumber !== undefined) setSerialNumber(root, serialNumber)
  if (biosUuid !== undefined) setBiosUuid(root, biosUuid)
  setDeviceIdentity(root, config)
}

function setSerialNumber(root: El, serialNumber: string): void {
  const sysinfo = elements(root, 'sysinfo').find(each => attribute(each, 'type') === 'smbios')
  const system = find(sysinfo, 'system') ?? el('system')
  remove(system, entry => attribute(entry, 'name') === 'serial')
  system.children.push(el('entry', { name: 'serial' }, serialNumber))
  if (sysinfo === undefined) root.children.push(el('sysinfo', { type: 'smbios' }, system))
  else put(sysinfo, system)
  const os = find(root, 'os')
  if (os !== undefined) put(os, el('smbios', { mode: 'sysinfo' }))
}

/** libvirt rejects an SMBIOS UUID that differs from the domain's. QEMU uses the last one on its command line. */
function setBiosUuid(root: El, uuid: string): void {
  const current = qemuElements(root, 'qemu:commandline')
  const ours = current.find(arg => attribute(arg, 'value')?.startsWith(UUID_OPTION))
  if (ours !== undefined) {
    ours.attributes.value = UUID_OPTION + uuid
    return
  }
  const added = ['-smbios', UUID_OPTION + uuid].map(value => el('qemu:arg', { value }))
  putQemuElement(root, 'qemu:commandline', [...added, ...current])
}
