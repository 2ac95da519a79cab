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

/** A simulated guest accepts every change that a real one can accept. */
export const simAdjust = (live: Hardware, wanted: Hardware): Hardware => planLive(live, wanted).reduce(changed, live)
