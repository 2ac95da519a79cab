import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { BiosUuid, SerialNumber } from '../../model/vms/devices.schema.ts'
import { guestNamed, OTHER, UEFI_32_BIT } from '../import/guest.rules.ts'
import {
  listed,
  macFrom,
  type Notes,
  refused,
  type SourceNic,
  type SourceVm,
  short,
  vmwareModel,
  vmwareSlot,
} from '../import/source.rules.ts'
import { vmwareIdentity } from '../import/vmware-identity.rules.ts'
import { drivesOf } from './drives.rules.ts'
import { isOff, isOn, type Settings, settingsOf } from './settings.rules.ts'

/** Reads the .vmx file of a VM of ESXi, Workstation or Fusion. */

const CONNECTIONS: Readonly<Record<string, string>> = { nat: 'NAT', hostonly: 'Host-only', bridged: 'Bridged' }

/** The file has only the ids of distributed port groups and NSX segments. They are unique within their switch. */
function networkOf(settings: Settings, adapter: string): Pick<SourceNic, 'network' | 'networkDetail'> {
  const get = (key: string) => settings.get(`${adapter}.${key}`)
  const name = get('networkname')
  const vnet = get('vnet')
  const segment = get('pvnid')
  const type = get('connectiontype')?.toLowerCase() ?? (vnet === undefined ? 'bridged' : 'custom')
  const id = get('dvs.portgroupid') ?? get('opaquenetwork.id')
  if (id !== undefined) return { network: id, networkDetail: get('dvs.switchid') }
  if (type === 'pvn') return { network: 'LAN segment', networkDetail: segment }
  if (type === 'custom') return { network: vnet ?? name ?? '' }
  return {
    network: (type === 'bridged' ? name : undefined) ?? CONNECTIONS[type] ?? type,
    networkDetail: get('bsdname'),
  }
}

/** An SR-IOV adapter is a passthrough device with a network. */
const isAdapter = (settings: Settings, device: string) =>
  device.startsWith('ethernet') ||
  ['networkname', 'dvs.portgroupid', 'pfid'].some(key => settings.get(`${device}.${key}`) !== undefined)

function nicsOf(settings: Settings): SourceNic[] {
  const adapters = settings
    .devices(/^(ethernet|pcipassthru)\d+$/)
    .filter(device => isAdapter(settings, device) && isOn(settings.get(`${device}.present`)))
  if (adapters.length > LIMITS.nics.max) throw refused(`This VM has more than ${LIMITS.nics.max} network adapters.`)
  return adapters.map(adapter => {
    const get = (key: string) => settings.get(`${adapter}.${key}`)
    const macs = ['generatedaddress', 'generatedmacaddress', 'address', 'macaddress'].map(get)
    if (/static/i.test(get('addresstype') ?? get('macaddresstype') ?? '')) macs.reverse()
    return {
      ...networkOf(settings, adapter),
      ...vmwareModel(adapter.startsWith('ethernet') ? (get('virtualdev') ?? 'vlance') : 'sriov'),
      mac: macs.map(macFrom).find(Boolean),
      connected: !isOff(get('startconnected')),
      pciSlot: vmwareSlot(get('pcislotnumber')),
    }
  })
}

const BOOT_DEVICES: readonly [RegExp, SourceVm['bootOrder'][number]][] = [
  [/^hdd/i, 'disk'],
  [/^cdrom/i, 'cdrom'],
  [/^ethernet/i, 'network'],
]

function bootOrderOf(settings: Settings): SourceVm['bootOrder'] {
  const names = settings.get('bios.bootorder')?.split(/\s*,\s*/) ?? []
  const named = names.flatMap(name => BOOT_DEVICES.find(([pattern]) => pattern.test(name))?.[1] ?? [])
  return [...new Set([...named, 'disk', 'cdrom'] as const)]
}

const DEVICES: readonly [RegExp, string][] = [
  [/^floppy/, 'floppy drive'],
  [/^serial/, 'serial port settings'],
  [/^parallel/, 'parallel port'],
  [/^(usb|ehci)/, 'USB controller settings'],
  [/^sound/, 'sound card'],
  [/^vmci/, 'VMCI device'],
  [/^pcipassthru/, 'PCI passthrough device'],
  [/^sharedfolder/, 'shared folders'],
]
/** Devices that are imported, or that every VM has. */
const TAKEN = /^((scsi|sata|nvme|ide)\d+(:\d+)?|ethernet\d+|pcibridge[\d:]+|hpet\d|svga|vtpm)$/

/** What VMware records about a VM, and defaults that it writes into every file. */
const BOOKKEEPING = new RegExp(
  `^(${[
    '\\.encoding|config\\.|virtualhw\\.|nvram$|extendedconfigfile|uuid\\.|vc\\.|viv\\.|vm\\.|vmxstats\\.|cleanshutdown',
    'migrate\\.|vmotion\\.|ftcpt\\.|monitor\\.phys|numa\\.autosize|checkpoint\\.|replay\\.|softpoweroff|powertype\\.',
    'tools|gui\\.|unity\\.|svga\\.|pcibridge|hpet|chipset\\.|guestos\\.|guestcpuid|hostcpuid|usercpuid|evccompat',
    'guestinfo\\.(detailed|vmtools|vmware|appinfo|driver)|sched\\.(swap|cpu\\.units)|encryption\\.|vtpm\\.|vmci',
    '.*\\.(pcislotnumber|saswwid|subnqnuuid|uptcompatibility|generatedaddressoffset|dvs\\.\\w+|opaquenetwork\\.\\w+)$',
    '(scsi|sata|nvme|ide)[\\d:]+\\.(present|virtualdev|autodetect|clientdevice)$',
    'floppy\\d\\.|remotedisplay\\.maxconnections|.*\\.allowguestconnectioncontrol$',
  ].join('|')})`,
)

/** Names the devices and settings that are not imported, without their values: some are secrets. */
function noteOmitted(settings: Settings, notes: Notes): void {
  const ignored = new Set<string>()
  for (const device of settings.devices(/./)) {
    const present = settings.get(`${device}.present`)
    const isTaken = TAKEN.test(device) || (device.startsWith('pcipassthru') && isAdapter(settings, device))
    if (present !== undefined && !(isOn(present) && isTaken)) ignored.add(device)
    if (!isOn(present) || isTaken) continue
    const file = settings.get(`${device}.filename`) ?? ''
    if (/\.vmdk$/i.test(file)) {
      throw refused(
        `The disk ${short(file)} is on a device that cannot be imported (${short(device)}), so its data would be lost. Attach it to a disk controller, or remove it from the VM.`,
      )
    }
    notes.omitted.push(DEVICES.find(([pattern]) => pattern.test(device))?.[1] ?? `device "${short(device)}"`)
  }
  const unread = settings.unread().filter(key => {
    const id = key.toLowerCase()
    const isDefault = id.startsWith('sched.') && /^(normal|off|all|unlimited|-1)$/i.test(settings.get(id) ?? '')
    return !isDefault && !BOOKKEEPING.test(id) && !ignored.has(id.split('.')[0] ?? '')
  })
  if (unread.length > 0) notes.changed.push(`Settings of the former hypervisor are not applied: ${listed(unread)}.`)
}

/** Throws `verification_failed` with the reason when it is not a .vmx file, or describes what cannot be imported. */
export function parseVmx(text: string): SourceVm {
  const settings = settingsOf(text)
  const { get } = settings
  const number = (key: string) => {
    const value = get(key)
    if (value === undefined || /^\d{1,9}$/.test(value)) return Number(value) || undefined
    throw refused(`In this VMX file, ${key} is not a number: "${short(value)}".`)
  }
  const notes: Notes = { omitted: [], changed: [], actions: [] }
  const memoryMiB = number('memsize')
  if (memoryMiB === undefined) {
    // A VM with a TPM has these keys too, but only some of its files are encrypted.
    throw refused(
      get('encryption.data') === undefined
        ? 'This is not the complete VMX file of a VM: it specifies no memory (memSize).'
        : 'This VM is encrypted. Decrypt it in VMware, and copy it again.',
    )
  }
  const guestOs = get('guestos')
  const details = get('guestinfo.detailed.data') ?? get('guestos.detailed.data')
  const guest = guestNamed([guestOs, /prettyName='([^']*)/.exec(details ?? '')?.[1]], notes) ?? OTHER
  const cpus = number('numvcpus') ?? 1
  const isUefi = /^u?efi/i.test(get('firmware') ?? '')
  if (isUefi && guestOs !== undefined && !guestOs.includes('64') && !/^vmkernel/i.test(guestOs))
    notes.actions.push(UEFI_32_BIT)
  const uuid = BiosUuid.safeParse(get('uuid.bios')).data
  const serialNumber = SerialNumber.safeParse(get('serialnumber')).data
  const vm: SourceVm = {
    name: get('displayname') ?? '',
    description: get('annotation') ?? '',
    guest,
    isOwnExport: false,
    cpus,
    // From hardware version 20 on, ESXi may choose the cores, and notes its choice.
    sockets: cpus / (number('cpuid.corespersocket') ?? number('cpuid.corespersocket.cookie') ?? 1),
    threads: 1,
    memoryMiB,
    firmware: isUefi ? 'uefi' : 'bios',
    secureBoot: isOn(get('uefi.secureboot.enabled')) && isUefi,
    tpm: isOn(get('vtpm.present')),
    bootOrder: bootOrderOf(settings),
    ...drivesOf(settings, notes),
    ...(isOn(get('disk.enableuuid')) && { showsDiskUuids: true }),
    nics: nicsOf(settings),
    identity: {
      ...(uuid && vmwareIdentity(uuid, number('virtualhw.version'), guest)),
      ...(serialNumber && { serialNumber }),
    },
    tags: [],
    deploymentOptions: [],
    deploymentOption: null,
    otherFiles: [],
    notes,
  }
  if (get('checkpoint.vmstate') !== undefined) {
    notes.actions.push(
      'The VM is suspended, and its memory is not imported: the guest starts as after a power failure. To avoid that, resume it, shut it down and copy it again.',
    )
  }
  noteOmitted(settings, notes)
  return vm
}
