import { largerOf, type Size } from '../../model/resource-pools/held-size.rules.ts'
import type { Hardware } from '../domain-xml/spec.ts'
import { chosenOptions, withPresets } from '../hardware/hardware.rules.ts'
import { type LiveChange, planLive } from '../hardware/live.rules.ts'

function changed(live: Hardware, change: LiveChange): Hardware {
  const options = withPresets(live.options)
  const withUsb = (usbDevices: typeof options.usbDevices) => ({
    ...live,
    options: chosenOptions({ ...options, usbDevices }),
  })
  const others = 'nic' in change ? live.nics.filter(nic => nic.mac !== change.nic.mac) : live.nics
  switch (change.kind) {
    case 'cpus':
      return { ...live, cpus: change.count }
    case 'memory':
      return { ...live, memoryMiB: change.memoryMiB }
    case 'unplugNic':
      return { ...live, nics: others }
    case 'plugNic':
    case 'changeNic':
    case 'refilterNic':
    case 'replugNic':
      return { ...live, nics: [...others, change.nic] }
    case 'tuneCpus': {
      const { cpuPriority, cpuLimitPercent } = change.options
      return { ...live, options: chosenOptions({ ...options, cpuPriority, cpuLimitPercent }) }
    }
    case 'limitDisk': {
      const { disk } = change
      return { ...live, disks: live.disks.map(each => (each.path === disk.path ? disk : each)) }
    }
    case 'plugUsb':
      return withUsb([...options.usbDevices, change.usb])
    case 'unplugUsb':
      return withUsb(options.usbDevices.filter(usb => JSON.stringify(usb) !== JSON.stringify(change.usb)))
  }
}

/** A running guest, as a snapshot with memory and a live migration keep it. */
export interface SimGuest {
  live: Hardware
  /** What it was started with. */
  boot: Size
}

/** Like a real guest, a simulated one only gives back the CPUs and the memory that were added while it ran. */
export const simAdjust = ({ live, boot }: SimGuest, wanted: Hardware): Hardware =>
  planLive(live, { ...wanted, ...largerOf(wanted, boot) }).reduce(changed, live)

/** Saved memory comes with the size, the options and the disk limits of its time, whatever is `defined` now. */
export function withSavedGuest(defined: Hardware, { live, boot }: SimGuest): SimGuest {
  const { cpus, memoryMiB, maxCpus, maxMemoryMiB, options } = live
  const disks = defined.disks.map(({ limits: _, ...disk }) => {
    const limits = live.disks.find(({ id }) => id === disk.id)?.limits
    return { ...disk, ...(limits && { limits }) }
  })
  return { live: { ...defined, cpus, memoryMiB, maxCpus, maxMemoryMiB, options, disks }, boot }
}
