/**
 * The kernel arguments that a host can be given, with what each is for. The build signs an add-on for each, which anyone
 * with access to the boot disk can use: never list one that opens a shell, or disables a check of signatures or confinement.
 */
export const KERNEL_ARGUMENTS: Readonly<Record<string, string>> = {
  nomodeset: 'The screen goes black during the boot.',
  'pcie_aspm=off': 'A PCIe device drops out when it is idle, such as an Intel I225 or I226.',
  'pcie_port_pm=off': 'A PCIe device does not wake up again.',
  'pci=noaer': 'Corrected PCIe errors flood the log.',
  'pci=nommconf': 'The firmware describes the PCI configuration space incorrectly.',
  'pci=realloc=on': 'Virtual functions or a large GPU get no address space.',
  'pci=realloc=off': 'A storage controller cannot reserve its memory.',
  'intel_iommu=off': 'DMAR faults on an Intel host. Disables PCI passthrough.',
  'amd_iommu=off': 'AMD-Vi faults on an AMD host. Disables PCI passthrough.',
  'initcall_blacklist=sysfb_init': 'The console holds a GPU that you pass through. The screen may stay black.',
  'intel_idle.max_cstate=1': 'An Intel host freezes when it is idle.',
  'processor.max_cstate=1': 'An AMD host freezes when it is idle.',
  'split_lock_detect=off': 'Guests are slow, and the log reports split locks.',
  'nvme_core.default_ps_max_latency_us=0': 'An NVMe disk drops out when it is idle.',
  'libata.force=noncq': 'A SATA disk reports errors in queued commands.',
  'mpt3sas.max_queue_depth=10000': 'An older LSI SAS controller finds no disks.',
  'usbcore.autosuspend=-1': 'A USB device drops out when it is idle.',
  'reboot=pci': 'The host hangs at the end of a reboot.',
}

/** Where the image has the add-ons. */
export const ADDONS = '/usr/lib/limiquantix/addons'

/** The name of the add-on that has this argument. */
export const addonOf = (argument: string): string => `arg-${argument.replace(/[^a-z0-9]+/g, '-')}.addon.efi`

/** The listed arguments that a kernel command line has. */
export function argumentsIn(commandLine: string): string[] {
  const words = commandLine.split(/\s+/)
  return Object.keys(KERNEL_ARGUMENTS).filter(argument => words.includes(argument))
}
