import { attribute, type El, el, elements, find } from '../../core/lib/xml.ts'
import { putQemuElement, qemuElements } from './qemu-namespace.ts'
import { alias, aliasOf } from './spec.ts'

/**
 * The libvirt of earlier versions has no NVMe disks, and has to run the same definition after a rollback. Each is
 * therefore defined as a SCSI disk, so that libvirt opens, confines, snapshots and copies its files as usual, and only the
 * device that the guest sees is replaced (adr/0048).
 */

/** Separates these disks from the real ones on the VirtIO SCSI controller, which are all on target 0. */
export const NVME_TARGET = 1

/** On the root bus, between libvirt's root ports and the chipset: libvirt does not know that these slots are used. */
const FIRST_SLOT = 0x0e

const SCSI_PROPERTIES = ['channel', 'scsi-id', 'lun', 'device_id', 'werror', 'rerror']

function overrideElement(disk: El): El {
  const slot = FIRST_SLOT + Number(attribute(find(disk, 'address'), 'unit'))
  const values = { driver: 'nvme', bus: 'pcie.0', addr: `0x${slot.toString(16)}` }
  return el(
    'qemu:device',
    { alias: aliasOf(disk) },
    el(
      'qemu:frontend',
      {},
      ...Object.entries(values).map(([name, value]) => el('qemu:property', { name, type: 'string', value })),
      ...SCSI_PROPERTIES.map(name => el('qemu:property', { name, type: 'remove' })),
    ),
  )
}

const isOurs = (override: El): boolean =>
  (attribute(override, 'alias') ?? '').startsWith(alias.disk('')) &&
  elements(find(override, 'qemu:frontend')).some(({ attributes }) => attributes.value === 'nvme')

export const isNvme = (root: El, disk: El): boolean =>
  qemuElements(root, 'qemu:override').some(each => isOurs(each) && attribute(each, 'alias') === aliasOf(disk))

/** Makes exactly these disks NVMe devices. They have their addresses already. */
export function setNvmeDisks(root: El, disks: readonly El[]): void {
  const others = qemuElements(root, 'qemu:override').filter(each => !isOurs(each))
  putQemuElement(root, 'qemu:override', [...others, ...disks.map(overrideElement)])
}
