import { type El, el, elements, writeXml } from '../../core/lib/xml.ts'
import { withPresets } from '../hardware/hardware.rules.ts'
import type { VmSpec } from '../vm.driver.ts'
import { setAddressBits } from './address-bits.ts'
import { connectDisks } from './controllers.ts'
import {
  bootNumbers,
  cdromElement,
  diskElement,
  driversElement,
  nicElement,
  seedElement,
  serialElement,
} from './devices.ts'
import { setIdentity } from './identity.ts'
import { setIgnition } from './ignition.ts'
import { ioThreadsElement, onIoThreads, setIoThreads } from './io-threads.ts'
import { applyLayout, targetNamer } from './layout.ts'
import {
  clockElement,
  cpuCountElement,
  cpuElement,
  domainType,
  enlightenmentsElement,
  memoryElements,
  metadataElement,
  osElement,
} from './machine.ts'
import { recordMaxMemory } from './memory-hotplug.ts'
import { setNetworkQueues } from './network-queues.ts'
import {
  clipboardElement,
  cpuTuneElements,
  resolutionElement,
  tpmElement,
  usbElement,
  watchdogElement,
} from './options.ts'
import { setPartition } from './partition.ts'
import { pciElement } from './pci.ts'
import { addPorts, plugIntoPorts } from './ports.ts'
import { recordOptions } from './recorded-options.ts'
import { setSetupDrive } from './setup-cd.ts'
import { alias, type Hardware, hardwareOf } from './spec.ts'

/** A libvirt domain for a new VM. Pure; the reasons for the choices are in adr/0005. */
export function buildDomain(spec: VmSpec): string {
  const hardware = hardwareOf(spec)
  const tuning = cpuTuneElements(withPresets(hardware.options))
  const devices = el('devices', {}, ...deviceElements(spec, hardware))
  setSetupDrive(devices, spec)
  if (spec.layout !== undefined) applyLayout(devices, spec.layout)
  const root = el(
    'domain',
    { type: domainType(hardware) },
    el('name', {}, spec.name),
    el('uuid', {}, spec.id),
    el('metadata', {}, metadataElement(hardware)),
    ...memoryElements(hardware),
    cpuCountElement(hardware),
    ioThreadsElement(1),
    ...(tuning.length > 0 ? [el('cputune', {}, ...tuning)] : []),
    osElement(spec.id, hardware, spec.layout?.machine),
    el('features', {}, el('acpi'), el('apic'), el('vmport', { state: 'off' }), enlightenmentsElement(hardware)),
    cpuElement(hardware, spec.clusterCpu),
    clockElement(hardware),
    el('on_poweroff', {}, 'destroy'),
    el('on_reboot', {}, 'restart'),
    // A guest that panicked is off and reported as such; a restart loop would hide it.
    el('on_crash', {}, 'destroy'),
    el('pm', {}, el('suspend-to-mem', { enabled: 'no' }), el('suspend-to-disk', { enabled: 'no' })),
    devices,
  )
  for (const disk of elements(devices, 'disk')) onIoThreads(root, disk)
  // Without the setting, the SCSI controller stays in the main loop, where earlier versions had it.
  if (spec.config.ioThreads !== undefined) setIoThreads(root, spec.config.ioThreads)
  recordOptions(root, spec.config)
  setNetworkQueues(root)
  connectDisks(root, devices, hardware.disks)
  addPorts(devices, hardware)
  plugIntoPorts(devices)
  setIdentity(root, spec.config)
  setIgnition(root, spec)
  setPartition(root, spec.partition)
  recordMaxMemory(root, hardware)
  setAddressBits(root)
  return writeXml(root)
}

function deviceElements({ id: vmId, layout }: VmSpec, hardware: Hardware): El[] {
  const boot = bootNumbers(hardware)
  const options = withPresets(hardware.options)
  const targetOf = targetNamer(layout)
  return [
    cdromElement(hardware.cdromPath, targetOf(alias.cdrom, 'sata'), boot.get(alias.cdrom)),
    ...(hardware.driversPath === null ? [] : [driversElement(hardware.driversPath, targetOf(alias.drivers, 'sata'))]),
    ...(hardware.hasSeed ? [seedElement(vmId, targetOf(alias.seed, 'scsi'))] : []),
    ...hardware.disks.map(disk =>
      diskElement(disk, targetOf(alias.disk(disk.id), disk.bus), boot.get(alias.disk(disk.id))),
    ),
    el('controller', { type: 'pci', index: 0, model: 'pcie-root' }),
    el('controller', { type: 'scsi', index: 0, model: 'virtio-scsi' }),
    el('controller', { type: 'usb', index: 0, model: 'qemu-xhci' }),
    ...hardware.nics.map(nic => nicElement(nic, boot.get(alias.nic(nic.id)))),
    serialElement(vmId),
    el('channel', { type: 'unix' }, el('target', { type: 'virtio', name: 'org.qemu.guest_agent.0' })),
    // Absolute positions: without a tablet device, the pointers of browser and guest drift apart.
    el('input', { type: 'tablet', bus: 'usb' }),
    // A Unix socket in a root-only directory, so that no TCP port is opened.
    el('graphics', { type: 'vnc', sharePolicy: 'force-shared' }, el('listen', { type: 'socket' })),
    // Every firmware, boot loader and system supports it.
    el('video', {}, el('model', { type: 'vga', vram: 16384, heads: 1, primary: 'yes' }, resolutionElement(options))),
    el('rng', { model: 'virtio' }, el('backend', { model: 'random' }, '/dev/urandom')),
    el('memballoon', { model: 'virtio', autodeflate: 'on', freePageReporting: 'on' }, el('stats', { period: 10 })),
    el('panic', { model: 'isa' }),
    ...(hardware.options.watchdog ? [watchdogElement(options)] : []),
    ...(options.tpm ? [tpmElement()] : []),
    ...(options.clipboard ? [clipboardElement()] : []),
    ...options.usbDevices.map(usbElement),
    ...options.pciDevices.map(pciElement),
  ]
}
