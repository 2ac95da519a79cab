import { attribute, type El, elements, find } from '../../core/lib/xml.ts'
import { UEFI_32_BIT } from '../import/guest.rules.ts'
import { type Notes, refused, type SourceVm } from '../import/source.rules.ts'
import { storageOf } from './disks.rules.ts'
import { descendants, isTrue, readEnvelope, textAt } from './envelope.rules.ts'
import { guestOf } from './guest.rules.ts'
import { identityOf } from './identity.rules.ts'
import { appliesTo, deploymentOptionsOf, type Item, itemsOf, propertiesOf, TYPES, unitBytes } from './items.rules.ts'
import { nicsOf } from './network.rules.ts'
import { isTpm, noteOmitted } from './omitted.rules.ts'
import { readOvaSettings } from './settings.rules.ts'

/** Reads OVF 0.9, 1 and 2 (DMTF DSP0243), as VMware, VirtualBox, oVirt, XenCenter and others write it. */

function systemIn(envelope: El): El {
  const [system, ...others] = descendants(envelope, 'VirtualSystem')
  if (system === undefined) throw refused('This OVF describes no VM.')
  if (others.length > 0) throw refused(`This OVF contains ${others.length + 1} VMs. Export each one separately.`)
  return system
}

/** The keys and values of VMware and XenCenter. It remembers which were read, so that the others can be named. */
function settingsOf(hardware: El | undefined, option: string | null) {
  const all = new Map<string, { key: string; value: string }>()
  const add = (key = '', value = '') => key !== '' && all.set(key.toLowerCase(), { key, value })
  for (const each of elements(hardware).filter(element => appliesTo(option, element))) {
    if (/^(Extra)?Config$/.test(each.name)) add(attribute(each, 'key'), attribute(each, 'value'))
    if (each.name !== 'VirtualSystemOtherConfigurationData') continue
    const [name = '', value = ''] = [attribute(each, 'Name'), textAt(each, 'Value')]
    if (!/^(platform|HVM_boot_params)$/i.test(name)) add(name, value)
    else for (const pair of value.split(';')) add(...(pair.trim().split('=', 2) as [string, string?]))
  }
  const used = new Set<string>()
  return {
    get(key: string): string | undefined {
      used.add(key)
      return all.get(key)?.value
    },
    /** Disabled settings are not reported as lost. */
    unused: () => [...all].flatMap(([id, { key, value }]) => (used.has(id) || /^(false|0|)$/i.test(value) ? [] : key)),
  }
}
type Setting = ReturnType<typeof settingsOf>['get']

function firmwareOf(system: El, items: readonly Item[], setting: Setting, notes: Notes) {
  const virtualBox = find(system, 'Machine', 'Hardware')
  // oVirt: 0 and 1 are BIOS, 2 is UEFI, 3 is UEFI with Secure Boot.
  const oVirt = Number(textAt(system, 'BiosType'))
  const named = setting('firmware') ?? attribute(find(virtualBox, 'Firmware'), 'type') ?? ''
  const isUefi = /^u?efi/i.test(named) || oVirt >= 2
  const osType = attribute(find(system, 'OperatingSystemSection'), 'osType') ?? '64'
  if (isUefi && (/32/.test(named) || !/64|vmkernel/i.test(osType))) notes.actions.push(UEFI_32_BIT)
  const secure = ['bootoptions.efisecurebootenabled', 'uefi.secureboot.enabled', 'secureboot'].map(setting)
  const virtualBoxTpm = /^v|host|swtpm/i.test(attribute(find(virtualBox, 'TrustedPlatformModule'), 'type') ?? '')
  return {
    firmware: isUefi ? 'uefi' : 'bios',
    secureBoot: isUefi && (secure.some(isTrue) || oVirt >= 3),
    tpm: [setting('vtpm.present'), setting('vtpm')].some(isTrue) || items.some(isTpm) || virtualBoxTpm,
  } as const
}

const isOfFirstReleases = (system: El) => textAt(system, 'OperatingSystemSection', 'Info') === 'The kind of guest'

/** Unless told otherwise, VMware and Xen give each CPU a socket of its own. Other products have one socket. */
function hasSocketPerCpu(system: El): boolean {
  const os = find(system, 'OperatingSystemSection')
  const isOthers = (find(system, 'Machine') ?? find(os, 'OSType') ?? attribute(system, 'exportedBy')) !== undefined
  const type = textAt(system, 'VirtualHardwareSection', 'System', 'VirtualSystemType') ?? 'vmx'
  return !isOthers && !isOfFirstReleases(system) && /vmx|esx|xen|hvm/i.test(type)
}

function processorsOf(
  system: El,
  cpu: Item | undefined,
  setting: Setting,
): Pick<SourceVm, 'cpus' | 'sockets' | 'threads'> {
  const number = (name: string) => Number(cpu?.values.get(name)) || undefined
  const threads = number('threads_per_cpu') ?? (Number(cpu?.attributes.threads) || 1)
  const stated = Number(setting('cpuid.corespersocket') ?? setting('cores-per-socket')) || undefined
  const cores = number('cpu_per_socket')
  const perSocket = number('corespersocket') ?? stated ?? (cores && cores * threads)
  const cpus = number('virtualquantity') ?? (number('num_of_sockets') ?? 1) * (perSocket ?? 1)
  return { cpus, sockets: cpus / (perSocket ?? (hasSocketPerCpu(system) ? 1 : cpus)), threads }
}

function memoryOf(memory: Item | undefined): number {
  const quantity = Number(memory?.values.get('virtualquantity') ?? memory?.values.get('reservation'))
  return (quantity * unitBytes(memory?.values.get('allocationunits'), 2 ** 20)) / 2 ** 20
}

const BOOT_DEVICES = new Map([
  ['disk', 'disk'],
  ['cdrom', 'cdrom'],
  ['net', 'network'],
  ['ethernet', 'network'],
] as const)

function bootOrderOf(system: El): SourceVm['bootOrder'] {
  const named = elements(system, 'BootOrderSection').flatMap(
    section => [...BOOT_DEVICES].find(([type]) => type === attribute(section, 'type'))?.[1] ?? [],
  )
  return [...new Set([...named, 'disk', 'cdrom'] as const)]
}

/** The first releases exported every Linux with LSI Logic and e1000, although it ran on VirtIO. */
function asFirstReleasesRan(vm: SourceVm, system: El): SourceVm {
  if (!isOfFirstReleases(system) || vm.guest.type !== 'linux') return vm
  const disks = vm.disks.map(disk => ({ ...disk, bus: 'virtio' as const }))
  return { ...vm, disks, nics: vm.nics.map(nic => ({ ...nic, model: 'virtio' })) }
}

/**
 * Throws `verification_failed` with the reason when it is not an OVF, or describes something that cannot be imported;
 * `invalid_request` when it has no such deployment option.
 */
export function parseOvf(xml: string, deploymentOption?: string): SourceVm {
  const envelope = readEnvelope(xml)
  const system = systemIn(envelope)
  const hardware = find(system, 'VirtualHardwareSection')
  if (hardware === undefined) throw refused('This OVF describes no hardware for its VM.')
  const { options, selected } = deploymentOptionsOf(envelope, hardware, deploymentOption)
  const settings = settingsOf(hardware, selected)
  const notes: Notes = { omitted: [], changed: [], actions: [] }
  const properties = propertiesOf(envelope, selected)
  const { items, ...storage } = storageOf(envelope, system, itemsOf(hardware, selected), properties, notes)
  const first = (type: number) => {
    const all = items.filter(item => item.type === type)
    return all.find(item => item.attributes.configuration) ?? all[0]
  }
  const guest = guestOf(system, notes)
  const isOwnExport = attribute(system, 'exportedBy') === 'LimiQuantix'
  const nics = nicsOf(system, items, settings.get)
  const devices = { disks: storage.disks.length, nics: nics.length }
  const own = isOwnExport ? readOvaSettings(attribute(system, 'settings'), devices, notes) : undefined
  const vm: SourceVm = {
    name: textAt(system, 'Name') ?? attribute(system, 'id') ?? '',
    description: textAt(system, 'AnnotationSection', 'Annotation') ?? textAt(system, 'Description') ?? '',
    guest,
    isOwnExport,
    ...(own && { settings: own }),
    ...processorsOf(system, first(TYPES.cpu), settings.get),
    memoryMiB: memoryOf(first(TYPES.memory)),
    ...firmwareOf(system, items, settings.get, notes),
    bootOrder: own?.config.bootOrder ?? bootOrderOf(system),
    ...storage,
    nics,
    identity: identityOf(system, settings.get, guest),
    tags: own?.tags ?? [],
    deploymentOptions: options,
    deploymentOption: selected,
    notes,
  }
  if (settings.get('pv_bootloader')) {
    notes.actions.push('This is a paravirtualised Xen guest. Install a boot loader on its disk before you export it.')
  }
  const scopes = [envelope, ...descendants(envelope, 'VirtualSystemCollection'), system]
  noteOmitted(scopes, items, settings.unused(), notes)
  return asFirstReleasesRan(vm, system)
}
