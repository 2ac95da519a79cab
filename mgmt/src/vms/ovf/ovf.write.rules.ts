import { type El, el, writeXml } from '../../core/lib/xml.ts'
import type { DiskBus, NicModel } from '../../model/vms/devices.schema.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { busOf, modelOf } from '../devices/devices.rules.ts'
import { defaultSerial } from '../devices/serial.rules.ts'
import { TYPES } from './items.rules.ts'
import { ovaSettingsOf } from './settings.rules.ts'

/**
 * Writes OVF 1.1 with the nearest devices that VMware and VirtualBox have. The exact ones, the identity and the
 * other settings are attributes in a namespace of ours, which other products ignore.
 */

export interface OvfDisk {
  fileName: string
  sizeBytes: number
  virtualSizeBytes: number
}

/** Names that VMware and VirtualBox know, and a SCSI controller that such guests have a driver for. */
const GUESTS = {
  linux: { id: 101, osType: 'otherLinux64Guest', controller: 'lsilogic' },
  windows: { id: 1, osType: 'windows9_64Guest', controller: 'lsilogicsas' },
  other: { id: 102, osType: 'otherGuest64', controller: 'lsilogic' },
} as const

const CONTROLLERS: Partial<Record<DiskBus, string>> = {
  pvscsi: 'VirtualSCSI',
  'lsi-sas': 'lsilogicsas',
  sata: 'vmware.sata.ahci',
  nvme: 'vmware.nvme.controller',
}
const MODELS: Record<NicModel, string> = { virtio: 'E1000', e1000: 'E1000', e1000e: 'E1000E', vmxnet3: 'VmxNet3' }
const DISKS_PER_CONTROLLER = 15
/** The address of a SCSI controller on its own bus. */
const SCSI_INITIATOR = 7

const OVF = 'http://schemas.dmtf.org/ovf/envelope/1'
const CIM = 'http://schemas.dmtf.org/wbem/wscim/1/cim-schema/2'
const VMDK = 'http://www.vmware.com/interfaces/specifications/vmdk.html#streamOptimized'
const OPTIONAL = { 'ovf:required': 'false' }

/** The order of the elements is part of the format. */
const item = (values: Record<string, string | number>, attributes = {}, ...more: (El | null)[]): El =>
  el(
    'Item',
    attributes,
    ...Object.entries(values)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, value]) => el(`rasd:${name}`, {}, String(value))),
    ...more,
  )

const setting = (key: string, value: string) => el('vmw:Config', { ...OPTIONAL, 'vmw:key': key, 'vmw:value': value })

function storage({ disks, guestType }: VmConfig): El[] {
  const controllers: { subtype: string; type: number; id: number; disks: number }[] = []
  const drives = disks.map((disk, index) => {
    const bus = busOf(disk)
    const subtype = CONTROLLERS[bus] ?? GUESTS[guestType].controller
    const type = bus === 'sata' || bus === 'nvme' ? TYPES.otherController : TYPES.scsi
    const existing = controllers.find(each => each.subtype === subtype && each.disks < DISKS_PER_CONTROLLER)
    const controller = existing ?? { subtype, type, id: 50 + controllers.length, disks: 0 }
    if (existing === undefined) controllers.push(controller)
    const slot = controller.disks++
    const values = {
      AddressOnParent: type === TYPES.scsi && slot >= SCSI_INITIATOR ? slot + 1 : slot,
      ElementName: `Disk ${index + 1}`,
      HostResource: `ovf:/disk/disk${index + 1}`,
      InstanceID: 10 + index,
      Parent: controller.id,
      ResourceType: TYPES.disk,
    }
    return item(values, { 'lqx:bus': bus, 'lqx:serial': disk.serial ?? defaultSerial(disk.id) })
  })
  const kindOf = ({ type, subtype }: (typeof controllers)[number]) => (type === TYPES.scsi ? 'SCSI' : subtype)
  const items = controllers.map((controller, index) =>
    item({
      Address: controllers.slice(0, index).filter(other => kindOf(other) === kindOf(controller)).length,
      ElementName: `Controller ${index + 1}`,
      InstanceID: controller.id,
      ResourceSubType: controller.subtype,
      ResourceType: controller.type,
    }),
  )
  return [...items, ...drives]
}

function hardware(config: VmConfig, networks: readonly string[]): El {
  const { cpus, sockets = 1, threads = 1, memoryMiB, nics, firmware } = config
  const adapters = nics.map((nic, index) => {
    const values = {
      AutomaticAllocation: String(nic.connected !== false),
      Connection: networks[index] ?? 'VM Network',
      ElementName: `Adapter ${index + 1}`,
      InstanceID: 100 + index,
      ResourceSubType: MODELS[modelOf(nic)],
      ResourceType: TYPES.nic,
    }
    return item(values, {
      'lqx:model': modelOf(nic),
      'lqx:mac': nic.mac,
      ...(nic.pciSlot && { 'lqx:pciSlot': `${nic.pciSlot}` }),
    })
  })
  const system = el(
    'System',
    {},
    el('vssd:ElementName', {}, 'Virtual Hardware Family'),
    el('vssd:InstanceID', {}, '0'),
    // VMware has a virtual TPM from version 14 on.
    el('vssd:VirtualSystemType', {}, config.tpm ? 'vmx-14' : 'vmx-13'),
  )
  const tpm = { ElementName: 'Virtual TPM', InstanceID: 3, ResourceSubType: 'vmware.vtpm', ResourceType: 1 }
  return el(
    'VirtualHardwareSection',
    {},
    el('Info', {}, 'Virtual hardware'),
    system,
    item(
      { ElementName: 'Processors', InstanceID: 1, ResourceType: TYPES.cpu, VirtualQuantity: cpus },
      { 'lqx:threads': threads },
      cpus % sockets === 0 ? el('vmw:CoresPerSocket', OPTIONAL, String(cpus / sockets)) : null,
    ),
    item({
      AllocationUnits: 'byte * 2^20',
      ElementName: 'Memory',
      InstanceID: 2,
      ResourceType: TYPES.memory,
      VirtualQuantity: memoryMiB,
    }),
    ...storage(config),
    ...adapters,
    config.tpm ? item(tpm, OPTIONAL) : null,
    firmware === 'uefi' ? setting('firmware', 'efi') : null,
    firmware === 'uefi' && config.secureBoot ? setting('bootOptions.efiSecureBootEnabled', 'true') : null,
  )
}

/** `networks` are the names for each of its adapters, and `disks` the files for each of its disks. */
export function writeOvf(
  { id: vmId, name, config }: { id: string; name: string; config: VmConfig },
  networks: readonly string[],
  disks: readonly OvfDisk[],
): string {
  const { id, osType } = GUESTS[config.guestType]
  const files = disks.map(({ fileName, sizeBytes }, index) =>
    el('File', { 'ovf:href': fileName, 'ovf:id': `file${index + 1}`, 'ovf:size': sizeBytes }),
  )
  const drives = disks.map(({ virtualSizeBytes }, index) =>
    el('Disk', {
      'ovf:capacity': virtualSizeBytes,
      'ovf:diskId': `disk${index + 1}`,
      'ovf:fileRef': `file${index + 1}`,
      'ovf:format': VMDK,
    }),
  )
  const named = [...new Set(networks)].map(network =>
    el('Network', { 'ovf:name': network }, el('Description', {}, network)),
  )
  const envelope = el(
    'Envelope',
    {
      xmlns: OVF,
      'xmlns:ovf': OVF,
      'xmlns:vmw': 'http://www.vmware.com/schema/ovf',
      'xmlns:lqx': 'urn:limiquantix:ovf',
      'xmlns:rasd': `${CIM}/CIM_ResourceAllocationSettingData`,
      'xmlns:vssd': `${CIM}/CIM_VirtualSystemSettingData`,
    },
    el('References', {}, ...files),
    el('DiskSection', {}, el('Info', {}, 'Virtual disks'), ...drives),
    el('NetworkSection', {}, el('Info', {}, 'Networks'), ...named),
    el(
      'VirtualSystem',
      {
        'ovf:id': name,
        'lqx:exportedBy': 'LimiQuantix',
        'lqx:biosUuid': config.biosUuid ?? vmId,
        'lqx:serialNumber': config.serialNumber ?? null,
        'lqx:settings': JSON.stringify(ovaSettingsOf(config)),
      },
      el('Info', {}, 'A virtual machine'),
      el('Name', {}, name),
      el('OperatingSystemSection', { 'ovf:id': id, 'vmw:osType': osType }, el('Info', {}, 'Guest operating system')),
      hardware(config, networks),
      config.description === ''
        ? null
        : el('AnnotationSection', {}, el('Info', {}, 'Notes'), el('Annotation', {}, config.description)),
    ),
  )
  return `<?xml version="1.0" encoding="UTF-8"?>\n${writeXml(envelope)}`
}
