import { attribute, type El, elements } from '../../core/lib/xml.ts'
import { listed, type Notes, short } from '../import/source.rules.ts'
import { isCdDrive, isController, isDiskDrive } from './disks.rules.ts'
import { type Item, TYPES } from './items.rules.ts'

/** Lists what an OVF describes but the import does not support. */

export const isTpm = ({ values }: Item): boolean =>
  /tpm/i.test(values.get('resourcesubtype') ?? values.get('type') ?? '')

const DEVICES: Readonly<Record<number, string>> = {
  14: 'floppy drive',
  21: 'serial port settings',
  22: 'parallel port',
  23: 'USB controller settings',
  24: 'display settings',
  35: 'sound card',
  // The graphics controller of oVirt.
  32768: 'display settings',
}

function deviceName({ type, values }: Item): string {
  const subtype = values.get('resourcesubtype') ?? ''
  if (/sr-?iov/i.test(subtype)) return 'SR-IOV passthrough adapter'
  if (/passthrough/i.test(subtype)) return 'PCI passthrough device'
  if (/vmci/i.test(subtype)) return 'VMCI device'
  const label = subtype || (values.get('device') ?? values.get('elementname') ?? values.get('caption'))
  return DEVICES[type] ?? `device "${short(label ?? `of type ${type}`)}"`
}

const isTaken = (item: Item) =>
  [TYPES.cpu, TYPES.memory, TYPES.nic].some(type => type === item.type) ||
  [isController, isCdDrive, isDiskDrive, isTpm].some(is => is(item))

/** Settings of devices that the report words itself, or that VMware writes for every device. */
const ROUTINE = /^(slotInfo\.|connectable\.|backing\.(diskMode|sharing|uuid)$|sharedBus$|wakeOnLan|uptCompat)/i

const deviceSettings = ({ settings }: Item) =>
  [...settings].flatMap(([key, value]) => (ROUTINE.test(key) || /^(false|0|)$/i.test(value) ? [] : key))

const READ_SECTIONS =
  /^(Disk|Network|DeploymentOption|OperatingSystem|VirtualHardware|Annotation|Product|BootOrder|Eula)Section$/

const SECTIONS: Readonly<Record<string, string>> = {
  StartupSection: 'start order',
  ResourceAllocationSection: 'reservations and limits',
  IpAssignmentSection: 'IP address assignment',
  SnapshotsSection: 'snapshots',
}

/** `scopes` are the envelope, the VM and the vApps between them. */
export function noteOmitted(scopes: readonly El[], items: readonly Item[], settings: readonly string[], notes: Notes) {
  notes.omitted = [...notes.omitted, ...items.filter(item => !isTaken(item)).map(deviceName)]
  const sized = items.filter(({ type }) => type === TYPES.cpu || type === TYPES.memory || type === TYPES.nic)
  if (sized.some(({ values }) => Number(values.get('reservation')) > 0 || Number(values.get('limit')) > 0)) {
    notes.omitted.push('reservations and limits')
  }
  const sections = scopes.flatMap(scope => elements(scope)).filter(({ name }) => name.endsWith('Section'))
  for (const { name } of sections)
    if (!READ_SECTIONS.test(name)) notes.omitted.push(SECTIONS[name] ?? `section ${name}`)
  const named = (name: string) => sections.filter(section => section.name === name)
  if (named('VirtualHardwareSection').length > 1) notes.omitted.push('hardware for other hypervisors')
  if (settings.length > 0) notes.changed.push(`Settings of the former hypervisor are not applied: ${listed(settings)}.`)
  const ofDevices = items.filter(isTaken).flatMap(deviceSettings)
  if (ofDevices.length > 0) notes.changed.push(`Settings of devices are not applied: ${listed(ofDevices)}.`)

  const properties = named('ProductSection').flatMap(section => elements(section, 'Property'))
  if (properties.length > 0) {
    const keys = listed(properties.map(property => attribute(property, 'key') ?? ''))
    notes.actions.push(
      `OVF properties are not passed to the guest. Configure these at its console, or with cloud-init: ${keys}.`,
    )
  }
  if (named('EulaSection').length > 0)
    notes.actions.push('The OVF includes a licence agreement. Read it before you use the VM.')
}
