import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { BiosUuid, type Identity, NicModel, SerialNumber } from '../../model/vms/devices.schema.ts'
import { LINUX, OLD_LINUX, OTHER, WINDOWS, WINDOWS_7, WINDOWS_XP } from '../import/guest.rules.ts'
import {
  bootDiskFirst,
  type DiskTrait,
  type Guest,
  listed,
  macFrom,
  type Notes,
  percentDecoded,
  refused,
  type SourceBus,
  type SourceDisk,
  type SourceNic,
  type SourceVm,
  short,
} from '../import/source.rules.ts'

/** Reads `qemu-server.conf`, the configuration of a VM in a backup of Proxmox VE (qm.conf(5)). */

/** Proxmox limits the file to 64 KiB in a backup. */
const MAX_LENGTH = 128 * 1024

function parse(text: string) {
  if (text.length > MAX_LENGTH) throw refused('This file is too large to be a Proxmox VM configuration.')
  const values = new Map<string, string>()
  const comments: string[] = []
  const backedUp = new Set<string>()
  let hasSections = false
  for (const line of text.split('\n').map(each => each.trim())) {
    const colon = line.indexOf(':')
    hasSections ||= line.startsWith('[')
    if (line.startsWith('#qmdump#map:')) backedUp.add(line.split(':')[1] ?? '')
    else if (hasSections || line.startsWith('#qmdump#')) continue
    else if (line.startsWith('#')) comments.push(percentDecoded(line.slice(1)))
    else if (/^[a-z][\w-]*$/.test(line.slice(0, Math.max(0, colon))))
      values.set(line.slice(0, colon), line.slice(colon + 1).trim())
  }
  if (values.size === 0) throw refused('This is not a Proxmox VM configuration.')
  const unread = new Set(values.keys())
  return {
    description: comments.join('\n'),
    backedUp,
    hasSections,
    unread: () => [...unread].filter(key => values.get(key) !== '0'),
    get(key: string): string | undefined {
      unread.delete(key)
      return values.get(key)
    },
    /** Keys such as `scsi0`, by their number. */
    numbered: (prefix: string): string[] =>
      [...values.keys()]
        .filter(key => key.startsWith(prefix) && /^\d+$/.test(key.slice(prefix.length)))
        .sort((a, b) => Number(a.slice(prefix.length)) - Number(b.slice(prefix.length))),
  }
}
type Config = ReturnType<typeof parse>

/** `local:vm-100-disk-0,size=10G`; the value without a key is under `''`. */
const optionsOf = (value = ''): Map<string, string> =>
  new Map(
    value.split(',').map(part => {
      const equals = part.indexOf('=')
      return [part.slice(0, Math.max(0, equals)).trim(), part.slice(equals + 1).trim()]
    }),
  )

const isOn = (value: string | undefined) => /^(1|on|yes|true)$/i.test(value ?? '')
const isOff = (value: string | undefined) => /^(0|off|no|false)$/i.test(value ?? '')

const SCSI_CONTROLLERS = new Map<string, SourceBus>([
  ['virtio-scsi-pci', 'scsi'],
  ['virtio-scsi-single', 'scsi'],
  ['pvscsi', 'pvscsi'],
  ['lsi', 'lsi-parallel'],
  ['lsi53c810', 'lsi-parallel'],
  ['megasas', 'megaraid'],
])

function bytesOf(size = ''): number {
  const [, number = '0', unit = ''] = /^(\d{1,16}(?:\.\d{1,16})?)([KMGT]?)/i.exec(size) ?? []
  return Math.round(Number(number) * 1024 ** (unit === '' ? 0 : 'KMGT'.indexOf(unit.toUpperCase()) + 1))
}

const CLOUD_INIT = /[:/](vm-\d+-)?cloudinit(\.\w+)?$/
const TRAITS: Readonly<Record<string, DiskTrait>> = { snapshot: 'non-persistent', ro: 'read-only' }
const DISK_OPTIONS = ['file', 'volume', 'size', 'media', 'format', 'backup', ...Object.keys(TRAITS)]

/** Names the enabled options of a device, apart from those that are `taken`. */
function noteOptions(key: string, options: Map<string, string>, taken: readonly (string | undefined)[], notes: Notes) {
  const lost = [...options].flatMap(([name, value]) =>
    name === '' || taken.includes(name) || isOff(value) ? [] : name,
  )
  if (lost.length > 0) notes.omitted.push(`options of ${key} (${listed(lost)})`)
}

function disksOf(config: Config, boots: readonly string[], notes: Notes): SourceDisk[] {
  const scsi = SCSI_CONTROLLERS.get(config.get('scsihw') ?? 'lsi') ?? 'unknown'
  // The order in which Proxmox looks for a boot disk.
  const buses = [
    ['ide', 'ide'],
    ['scsi', scsi],
    ['virtio', 'virtio'],
    ['sata', 'sata'],
  ] as const
  const drives = buses.flatMap(([prefix, bus]) => config.numbered(prefix).map(key => ({ key, bus })))
  const disks = drives.flatMap(({ key, bus }) => {
    const options = optionsOf(config.get(key))
    const volume = options.get('') ?? options.get('file') ?? options.get('volume') ?? ''
    const isCd = options.get('media') === 'cdrom'
    const isExcluded = isOff(options.get('backup')) || config.backedUp.size > 0
    // What the backup contains is a disk, whatever it is called.
    if (config.backedUp.has(key) || !(CLOUD_INIT.test(volume) || isCd || isExcluded)) {
      noteOptions(key, options, DISK_OPTIONS, notes)
      const traits = Object.entries(TRAITS).flatMap(([name, trait]) => (isOn(options.get(name)) ? trait : []))
      // The header of the backup has the exact size, which no rounding can exceed.
      const size = { sizeBytes: bytesOf(options.get('size')), unitBytes: Infinity }
      return { key, file: { name: `drive-${key}` }, ...size, bus, traits }
    }
    if (CLOUD_INIT.test(volume)) {
      notes.actions.push(
        'The cloud-init drive is not imported. If it set a static address, disable cloud-init in the guest first.',
      )
    } else if (!isCd) {
      notes.changed.push(`The disk ${key} (${short(volume)}) was excluded from the backup, and is missing from the VM.`)
    } else if (volume !== 'none') notes.omitted.push(`the CD ${short(volume)}, which backups do not contain`)
    return []
  })
  if (disks.length > LIMITS.disks.max) throw refused(`This VM has more than ${LIMITS.disks.max} disks.`)
  const keys = disks.map(({ key }) => key)
  const bootIndex = keys.indexOf(boots.find(key => keys.includes(key)) ?? '')
  return bootDiskFirst(
    disks.map(({ key: _, ...disk }) => disk),
    bootIndex,
    notes,
  )
}

function nicsOf(config: Config, notes: Notes): SourceNic[] {
  const keys = config.numbered('net')
  if (keys.length > LIMITS.nics.max) throw refused(`This VM has more than ${LIMITS.nics.max} network adapters.`)
  return keys.map(key => {
    const options = optionsOf(config.get(key))
    // `virtio=MAC` is short for `model=virtio,macaddr=MAC`.
    const [shorthand, address] = [...options].find(([name, value]) => name !== 'macaddr' && macFrom(value)) ?? []
    const model = (options.get('model') ?? shorthand ?? options.get('') ?? '').replace(/-825.*/, '')
    noteOptions(key, options, [shorthand, 'model', 'macaddr', 'bridge', 'tag', 'link_down'], notes)
    const tag = options.get('tag')
    const trunks = options.get('trunks')
    const known = NicModel.safeParse(model).data
    return {
      network: `${options.get('bridge') ?? 'NAT'}${tag === undefined ? '' : `.${tag}`}`,
      // Adapters on one bridge may carry different VLANs.
      networkDetail: trunks && `VLANs ${trunks}`,
      ...(known ? { model: known } : { model: 'other', modelLabel: `"${short(model, 40)}"` }),
      mac: macFrom(options.get('macaddr') ?? address),
      connected: !isOn(options.get('link_down')),
    }
  })
}

function identityOf(config: Config, notes: Notes): Identity {
  const options = optionsOf(config.get('smbios1'))
  const stated = options.get('serial')
  const isEncoded =
    isOn(options.get('base64')) &&
    /^([\w+/]{4})*([\w+/]{2}==|[\w+/]{3}=)?$/.test(stated ?? '-') &&
    !stated?.includes('_')
  const biosUuid = BiosUuid.safeParse(options.get('uuid')).data
  const serialNumber = SerialNumber.safeParse(isEncoded ? atob(stated ?? '') : stated).data
  const taken = ['', 'uuid', 'base64', ...(serialNumber ? ['serial'] : [])]
  const lost = [...options.keys()].filter(name => !taken.includes(name))
  if (lost.length > 0) notes.omitted.push(`SMBIOS fields (${listed(lost)})`)
  return { ...(biosUuid && { biosUuid }), ...(serialNumber && { serialNumber }) }
}

const GUESTS: readonly [RegExp, Guest][] = [
  [/^l24/, OLD_LINUX],
  [/^l2/, LINUX],
  [/^(wxp|w2k|w2k3)$/, WINDOWS_XP],
  [/^(w2k8|wvista|win7)$/, WINDOWS_7],
  [/^w/, WINDOWS],
]
const guestOf = (ostype = ''): Guest => GUESTS.find(([pattern]) => pattern.test(ostype))?.[1] ?? OTHER

/** `order=scsi0;ide2;net0`, or in old configurations letters such as `cdn` and a `bootdisk`. */
function bootOf(config: Config): { keys: string[]; order: SourceVm['bootOrder'] } {
  const options = optionsOf(config.get('boot'))
  const keys = options.get('order')?.split(';').slice(0, 64) ?? []
  const letters = { c: 'disk', d: 'cdrom', n: 'network' } as const
  const kindOf = (key: string) =>
    key.startsWith('net')
      ? 'n'
      : /^(usb|hostpci)/.test(key)
        ? ''
        : /media=cdrom/.test(config.get(key) ?? '')
          ? 'd'
          : 'c'
  const kinds = keys.length > 0 ? keys.map(kindOf) : [...(options.get('legacy') ?? options.get('') ?? '')]
  const order = kinds.flatMap(kind => (kind === 'c' || kind === 'd' || kind === 'n' ? letters[kind] : []))
  return { keys: [...keys, config.get('bootdisk') ?? ''], order: [...new Set([...order, 'disk', 'cdrom'] as const)] }
}

/** Bookkeeping of Proxmox, without meaning elsewhere. */
const INTERNAL = ['meta', 'digest', 'lock', 'parent', 'vmgenid']

export function parseQemuServer(text: string): SourceVm {
  const config = parse(text)
  const notes: Notes = { omitted: [], changed: [], actions: [] }
  if ((config.get('arch') ?? 'x86_64') !== 'x86_64') throw refused('This VM is not for x86-64 processors.')
  const sockets = Number(config.get('sockets') ?? 1)
  const all = sockets * Number(config.get('cores') ?? 1)
  const memory = optionsOf(config.get('memory') ?? '512')
  const isUefi = config.get('bios') === 'ovmf'
  const hasKeys = isOn(optionsOf(config.get('efidisk0')).get('pre-enrolled-keys'))
  const boot = bootOf(config)
  const vm: SourceVm = {
    name: config.get('name') ?? '',
    description: percentDecoded(config.get('description') ?? '') || config.description,
    guest: guestOf(config.get('ostype')),
    isOwnExport: false,
    cpus: Number(config.get('vcpus')) || all,
    sockets,
    threads: 1,
    memoryMiB: Number(memory.get('current') ?? memory.get('')),
    firmware: isUefi ? 'uefi' : 'bios',
    secureBoot: isUefi && hasKeys,
    tpm: config.get('tpmstate0') !== undefined,
    bootOrder: boot.order,
    disks: disksOf(config, boot.keys, notes),
    cds: [],
    nics: nicsOf(config, notes),
    identity: identityOf(config, notes),
    tags: config.get('tags')?.split(/[;, ]/).filter(Boolean) ?? [],
    deploymentOptions: [],
    deploymentOption: null,
    // The report names the loss of UEFI variables and of the TPM's content for every source.
    otherFiles: ['drive-efidisk0', 'drive-tpmstate0', 'drive-tpmstate0-backup'],
    notes,
  }
  if (config.hasSections) notes.omitted.push('snapshots and pending changes')
  const unread = config.unread().filter(key => !INTERNAL.includes(key))
  if (unread.length > 0) notes.changed.push(`Settings of the former hypervisor are not applied: ${listed(unread)}.`)
  return vm
}
