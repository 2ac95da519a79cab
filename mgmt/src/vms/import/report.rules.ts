import { formatSize } from '../../core/lib/size.ts'
import { uniqueTags, withoutTags } from '../../model/vms/tags.rules.ts'
import { NIC_MODELS, whyNotTheseBuses } from '../devices/devices.rules.ts'
import { serialOnBus } from '../devices/serial.rules.ts'
import { busLabel } from './devices.rules.ts'
import type { ImportReport } from './import.schema.ts'
import { nameFrom } from './name.rules.ts'
import type { ImportPlan } from './plan.rules.ts'
import { describeSettings } from './settings.rules.ts'
import { type DiskTrait, listed, short } from './source.rules.ts'

/** What an import keeps and changes, what the user has to do, and what prevents it. */

/** The names of the VMs that have a MAC address or a BIOS UUID already. */
export interface Owners {
  ofMac(mac: string): string | undefined
  ofUuid(uuid: string): string | undefined
}

const count = (number: number, word: string) => `${number} ${word}${number === 1 ? '' : 's'}`
const FIRMWARES = { uefi: 'UEFI', bios: 'BIOS' }

function machine(plan: ImportPlan, { kept, changed, actions }: ImportReport): void {
  const { source, cpus, sockets, threads, memoryMiB, firmware } = plan
  if (source.name !== '' && plan.name !== source.name && plan.name === nameFrom(source.name))
    changed.push(
      `The name "${short(source.name)}" becomes "${plan.name}": names have up to 63 Latin letters, digits, dots, dashes and underscores.`,
    )
  const topology = `${count(cpus, 'CPU')} (${count(sockets, 'socket')} with ${count(cpus / sockets / threads, 'core')})`
  if (cpus === source.cpus && sockets === source.sockets && threads === source.threads) kept.push(topology)
  else
    changed.push(
      `${topology} instead of ${count(source.cpus || 0, 'CPU')} in ${count(Math.ceil(source.sockets) || 1, 'socket')}.`,
    )
  const memory = `${formatSize(memoryMiB * 2 ** 20)} of memory`
  if (memoryMiB === Math.ceil(source.memoryMiB)) kept.push(memory)
  else
    changed.push(
      source.memoryMiB > 0
        ? `${memory} instead of ${formatSize(source.memoryMiB * 2 ** 20)}.`
        : `${memory}: the source specifies no size.`,
    )

  if (firmware === source.firmware)
    kept.push(`${FIRMWARES[firmware]} firmware${plan.secureBoot ? ' with Secure Boot' : ''}`)
  else {
    const lost = source.secureBoot ? ' with Secure Boot' : ''
    changed.push(
      `${FIRMWARES[firmware]} firmware instead of ${FIRMWARES[source.firmware]}${lost}. The guest needs a boot loader for it.`,
    )
  }
  if (firmware === 'uefi' && source.firmware === 'uefi') {
    changed.push(
      'UEFI boot entries and enrolled keys are reset: the VM boots from the default path, \\EFI\\BOOT\\BOOTX64.EFI, or else from the usual path of its guest OS.',
    )
  }
  if (source.tpm) {
    changed.push('The VM gets a new, empty TPM.')
    actions.push(
      'Suspend BitLocker or other encryption bound to the TPM before you export, or have the recovery key at hand.',
    )
  }
  if (plan.description.length < source.description.trim().length)
    changed.push('The description is shortened to 2000 characters.')
  if (plan.tags.length > 0) kept.push(`Tags: ${listed(plan.tags)}`)
  const tags = withoutTags(uniqueTags(source.tags), plan.tags)
  if (tags.length > 0) changed.push(`These tags exceed the limits, and are not imported: ${listed(tags)}.`)
}

const TRAITS: Record<DiskTrait, string> = {
  'non-persistent': 'was non-persistent: its changes were discarded when the VM stopped. Here they are kept.',
  independent: 'was independent: snapshots left it out. Here they include it.',
  shared: 'was shared with other VMs. This VM gets a copy of its own, which they do not see.',
  'read-only': 'was read-only. Here the guest can write to it.',
}

/** Why the guest is certain not to find its boot disk on the bus that was chosen for it. */
export function whyNoBoot({ guest, disks: [boot], isBusChosen }: ImportPlan): string | undefined {
  if (!guest.lacksAhci || isBusChosen || boot?.bus !== 'sata' || boot.source.bus === 'sata') return undefined
  return `This guest OS has no SATA driver, and its controller (${busLabel(boot.source.bus)}) is not available here, so it will not boot. Choose a disk bus that it has a driver for, such as LSI 53C895A or VirtIO, or install one before you export.`
}

/** What has to be done in the guest, so that it finds its boot disk on another bus. */
export function whyMayNotBoot(plan: ImportPlan): string[] {
  const [boot] = plan.disks
  return boot && boot.bus !== boot.source.bus && !whyNoBoot(plan) ? driverAdvice(plan.guest, boot.bus) : []
}

function serialNumbers({ disks, guest }: ImportPlan, { kept, changed }: ImportReport): void {
  for (const [index, { serial, bus }] of disks.entries()) {
    if (serial === undefined) continue
    const shown = serialOnBus(serial, bus)
    if (shown === serial) kept.push(`Disk ${index + 1}: serial number ${serial}`)
    else
      changed.push(`The serial number of disk ${index + 1} is shortened to ${shown}: only SCSI has room for all of it.`)
  }
  const what = disks.some(({ serial }) => serial) ? 'WWNs' : 'serial numbers'
  const effect = guest.type === 'windows' ? '' : ', so their names in /dev/disk/by-id and /dev/disk/by-path change'
  if (disks.length > 0) changed.push(`Disks get new ${what} and addresses${effect}.`)
}

function storage(plan: ImportPlan, report: ImportReport): void {
  const { source, disks, cds, files, guest, firmware } = plan
  const { kept, changed, actions, problems } = report
  for (const [index, { source: disk, bus, chain = [] }] of disks.entries()) {
    const size = [disk.sizeBytes > 0 && formatSize(disk.sizeBytes), disk.file === null && 'empty']
      .filter(Boolean)
      .join(', ')
    const name = `Disk ${index + 1}${size && ` (${size})`}`
    if (bus === disk.bus) kept.push(`${name} on ${busLabel(bus)}`)
    else changed.push(`${name} moves from ${busLabel(disk.bus)} to ${busLabel(bus)}.`)
    for (const trait of disk.traits ?? []) changed.push(`Disk ${index + 1} ${TRAITS[trait]}`)
    if (chain.length > 1) {
      changed.push(
        `Disk ${index + 1} gets its current content, with ${count(chain.length - 1, 'snapshot')} merged into it. You cannot revert to earlier states.`,
      )
    }
  }
  serialNumbers(plan, report)
  const noBoot = whyNoBoot(plan)
  const [boot] = disks
  if (boot === undefined) changed.push('The VM has no disks.')
  else if (noBoot !== undefined) problems.push(noBoot)
  actions.push(...whyMayNotBoot(plan))
  if (guest.lacksAhci && boot?.bus !== 'sata' && disks.some(({ source, bus }) => bus === 'sata' && source.bus !== bus))
    actions.push(
      'This guest OS has no SATA driver, so it will not find the disks that move to SATA. Choose a disk bus.',
    )
  if (
    guest.type === 'linux' &&
    disks.some(
      ({ source: disk, bus }) =>
        bus !== disk.bus && [bus, disk.bus].some(each => each === 'virtio' || each === 'nvme' || each === 'unknown'),
    )
  ) {
    actions.push(
      'Disks get different device names, such as /dev/vda. Refer to file systems by UUID or label in /etc/fstab.',
    )
  }
  if (guest.type === 'windows' && disks.length > 1)
    actions.push('Windows may leave data disks offline. Bring them online in Disk Management.')
  if (disks.some(({ bus }) => bus === 'nvme'))
    changed.push('With NVMe disks, the VM cannot be live migrated, and snapshots cannot include its memory.')

  for (const { name } of cds) {
    if (files.missingCds.includes(name))
      changed.push(`The CD ${short(name)} is not among the files, so its drive stays empty.`)
    else kept.push(`The CD ${short(name)}, which is added to the images`)
  }
  const more = source.cds.slice(cds.length).map(({ name }) => name)
  if (more.length > 0) changed.push(`A VM has only two CD drives. These CDs are not imported: ${listed(more)}.`)
  problems.unshift(...files.problems)
  actions.unshift(...files.warnings)
  const unfit = whyNotTheseBuses(
    { firmware, bootOrder: source.bootOrder },
    disks.map(({ bus }) => bus),
  )
  if (unfit !== undefined) problems.push(unfit)
}

function driverAdvice(
  { type, hasAllDrivers, lacksAhci, lacksVirtio }: ImportPlan['guest'],
  bus: ImportPlan['disks'][number]['bus'],
): string[] {
  const label = busLabel(bus)
  if (lacksVirtio && (bus === 'virtio' || bus === 'scsi'))
    return [
      `${label} needs Linux 4.0 or later, which this release does not have. Update its kernel, or choose another bus.`,
    ]
  if (hasAllDrivers) return []
  if (type === 'linux' && !lacksAhci) {
    return [
      `The initramfs needs the driver for ${label}. On RHEL, SUSE and their relatives, run "dracut -f --no-hostonly" before you export; releases without dracut add the driver with mkinitrd.`,
    ]
  }
  if (type === 'windows' && bus === 'sata' && !lacksAhci) {
    return [
      'Enable the SATA driver for booting before you export: "sc.exe config storahci start= boot" (msahci before Windows 8). If Windows stops with INACCESSIBLE_BOOT_DEVICE, start it once in Safe Mode.',
    ]
  }
  return [`The guest needs a driver for ${label} to boot. Install it before you export.`]
}

function network(
  { nics, guest }: ImportPlan,
  owners: Owners,
  { kept, changed, actions, problems }: ImportReport,
): void {
  for (const [index, { source, model, networkId, mac, pciSlot }] of nics.entries()) {
    const name = `Network adapter ${index + 1}`
    if (networkId === undefined) {
      changed.push(`${name} is not imported: no network was chosen for "${source.network}".`)
      continue
    }
    const { label } = NIC_MODELS[model]
    const same = [
      model === source.model && label,
      mac && `MAC address ${mac}`,
      pciSlot && `interface name ens${pciSlot}`,
      !source.connected && 'disconnected',
    ].filter(Boolean)
    const formerLabel =
      source.model === 'other' || source.model === 'unknown' ? source.modelLabel : NIC_MODELS[source.model].label
    const former = formerLabel === undefined ? '' : ` instead of ${formerLabel}`
    const other = [
      model !== source.model && `is ${label}${former}`,
      mac === undefined && 'gets a new MAC address',
    ].filter(Boolean)
    if (same.length > 0) kept.push(`${name}: ${same.join(', ')}`)
    if (other.length > 0) changed.push(`${name} ${other.join(', and ')}.`)
    const owner = mac && owners.ofMac(mac)
    if (owner)
      problems.push(`The MAC address ${mac} belongs to "${owner}". Import with new MAC addresses, or delete that VM.`)
  }
  const available = nics.filter(({ networkId }) => networkId !== undefined)
  if (available.length === 0) return
  for (const id of new Set(available.map(({ networkId }) => networkId))) {
    const joined = available.filter(({ networkId }) => networkId === id)
    const names = new Set(joined.map(({ source }) => `"${source.network}"`))
    if (names.size > 1)
      changed.push(`The separate networks ${[...names].join(' and ')} become one: they are mapped to the same network.`)
  }
  const how =
    guest.type === 'windows'
      ? 'Windows treats the adapters as new'
      : 'Interface names may change, such as ens192 to enp1s0'
  if (available.some(({ pciSlot }) => pciSlot === undefined))
    actions.push(`${how}. Note static IP addresses, and set them again at the console.`)
  else if (available.some(({ mac }) => mac === undefined))
    actions.push('Network settings that are bound to a MAC address no longer apply. Set them again at the console.')
  if (available.some(({ mac }) => mac !== undefined))
    actions.push('Keep the original VM off: it has the same MAC addresses.')
}

function identity(
  { source, identity: { biosUuid, serialNumber }, guest }: ImportPlan,
  owners: Owners,
  report: ImportReport,
): void {
  if (biosUuid !== undefined) report.kept.push(`BIOS UUID ${biosUuid}`)
  else
    report.changed.push(`The VM gets a new BIOS UUID${source.identity.biosUuid ? '' : ': the source specifies none'}.`)
  if (serialNumber !== undefined) report.kept.push(`Serial number ${serialNumber}`)
  else if (source.identity.serialNumber !== undefined) report.changed.push('The serial number is not kept.')
  const owner = biosUuid && owners.ofUuid(biosUuid)
  if (owner) report.actions.push(`"${owner}" has the same BIOS UUID. Inventory and licence tools will confuse the two.`)
  if (guest.type === 'windows') report.actions.push('Windows may have to be activated again.')
}

const GUEST_TOOLS = {
  upload: 'Uninstall the guest tools of the former hypervisor before you export, and install the QEMU guest agent.',
  wave: 'Keep VMware Tools until the cutover, which needs them. Afterwards, replace them with the QEMU guest agent.',
}

export function reportOf(plan: ImportPlan, owners: Owners, way: keyof typeof GUEST_TOOLS = 'upload'): ImportReport {
  const { notes, isOwnExport, disks } = plan.source
  const report: ImportReport = { kept: [], changed: [], actions: [], problems: [] }
  machine(plan, report)
  storage(plan, report)
  network(plan, owners, report)
  identity(plan, owners, report)
  report.kept.push(...describeSettings(plan))
  const omitted = [
    ...new Set(notes.omitted),
    ...(plan.files.surplus.length > 0 ? [`other files (${listed(plan.files.surplus)})`] : []),
  ]
  if (omitted.length > 0) report.changed.push(`Not imported: ${listed(omitted, 2000)}.`)
  const ranOnKvm = isOwnExport || disks.some(({ bus }) => bus === 'virtio' || bus === 'scsi')
  if (!ranOnKvm) report.actions.push(GUEST_TOOLS[way])
  return {
    ...report,
    changed: [...report.changed, ...notes.changed],
    actions: [...new Set([...notes.actions, ...report.actions])],
  }
}
