import { Id } from '../../core/api/common.schema.ts'
import type { UsbDevice } from '../../model/hardware/hardware.schema.ts'
import type { Disk, Hardware, Nic } from '../domain-xml/spec.ts'
import { isRefiltered, isSameSwitch } from '../vlans/filters.rules.ts'
import { type Options, withPresets } from './hardware.rules.ts'

/** A change that can be made to a running VM. */
export type LiveChange =
  | { kind: 'cpus'; count: number }
  | { kind: 'memory'; memoryMiB: number }
  | { kind: 'plugNic'; nic: Nic }
  | { kind: 'unplugNic'; nic: Nic }
  | { kind: 'changeNic'; nic: Nic }
  /** To another network's switch, so that the guest notices it. The MTU cannot change while it is plugged in. */
  | { kind: 'replugNic'; nic: Nic }
  /** Into or out of the filter of security groups. The guest does not notice it. */
  | { kind: 'refilterNic'; nic: Nic }
  | { kind: 'tuneCpus'; options: Options }
  | { kind: 'limitDisk'; disk: Disk }
  | { kind: 'plugUsb'; usb: UsbDevice }
  | { kind: 'unplugUsb'; usb: UsbDevice }

const changeOf = (from: Nic, to: Nic) =>
  isRefiltered(from, to) ? 'refilterNic' : isSameSwitch(from, to) ? 'changeNic' : 'replugNic'

/** True for two flat objects with the same values. */
function isSame(a: object = {}, b: object = {}): boolean {
  const [first, second] = [new Map(Object.entries(a)), new Map(Object.entries(b))]
  return first.size === second.size && [...first].every(([key, value]) => second.get(key) === value)
}

/**
 * The changes that bring the running VM `live` closer to `wanted`. Disks and media have tasks of their own; everything
 * else waits for the next start.
 */
export function planLive(live: Hardware, wanted: Hardware): LiveChange[] {
  const changes: LiveChange[] = []
  // Linux rejects more processors in a socket unless it detects KVM.
  const takesCpus = live.hardwareVirtualisation && wanted.cpus <= live.maxCpus
  if (live.cpus !== wanted.cpus && takesCpus) changes.push({ kind: 'cpus', count: wanted.cpus })
  if (live.memoryMiB !== wanted.memoryMiB && wanted.memoryMiB <= live.maxMemoryMiB)
    changes.push({ kind: 'memory', memoryMiB: wanted.memoryMiB })
  const sameNic = (nic: Nic) => (other: Nic) => other.mac === nic.mac
  // Devices of other tools have no id of ours, and stay.
  const isOurs = (nic: Nic) => Id.safeParse(nic.id).success
  for (const nic of live.nics.filter(isOurs))
    if (!wanted.nics.some(sameNic(nic))) changes.push({ kind: 'unplugNic', nic })
  for (const nic of wanted.nics) {
    const current = live.nics.find(sameNic(nic))
    if (current === undefined) changes.push({ kind: 'plugNic', nic })
    else if (current.model === nic.model && !isSame({ ...current, id: nic.id }, nic))
      changes.push({ kind: changeOf(current, nic), nic })
  }
  const [now, next] = [withPresets(live.options), withPresets(wanted.options)]
  if (now.cpuPriority !== next.cpuPriority || now.cpuLimitPercent !== next.cpuLimitPercent)
    changes.push({ kind: 'tuneCpus', options: next })
  for (const disk of wanted.disks) {
    const current = live.disks.find(each => each.path === disk.path)
    if (current !== undefined && !isSame(current.limits, disk.limits)) changes.push({ kind: 'limitDisk', disk })
  }
  const among = (list: readonly UsbDevice[]) => (usb: UsbDevice) => list.some(each => isSame(each, usb))
  for (const usb of now.usbDevices) if (!among(next.usbDevices)(usb)) changes.push({ kind: 'unplugUsb', usb })
  for (const usb of next.usbDevices) if (!among(now.usbDevices)(usb)) changes.push({ kind: 'plugUsb', usb })
  return changes
}
