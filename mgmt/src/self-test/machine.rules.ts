import { judgeDisk } from '../host/hardware/inventory.rules.ts'
import type { InventoryDisk } from '../host/hardware/inventory.schema.ts'
import type { Host } from '../host/overview/host.schema.ts'
import type { MachineFacts } from './self-test.driver.ts'
import type { SelfTestCheck } from './self-test.schema.ts'
import { failed, passed, skipped, type Verdict, warning } from './verdict.rules.ts'

export type Machine = MachineFacts &
  Pick<Host['state'], 'virtualisation' | 'live'> & {
    pci: { iommuGroup: number | null }[]
    disks: Pick<InventoryDisk, 'name' | 'rotational' | 'health'>[]
  }

/** etcd's recommendation for the disk of its log. */
const MAX_SYNC_MS = 10
const SLOW_CLOCKS = /hpet|acpi_pm|jiffies/
/** With these drivers, the governor `powersave` still raises the frequency under load. */
const SELF_SCALING = ['intel_pstate', 'amd-pstate-epp']
const NO_LOG = skipped('The kernel log is not available.')

function virtualisation({ virtualisation, hypervisor }: Machine): Verdict {
  if (virtualisation === 'hardware')
    return passed(`KVM is available${hypervisor === 'none' ? '' : ', nested in a VM'}.`)
  if (virtualisation === 'emulated')
    return warning(
      'This host runs in an emulator, so its VMs are very slow.',
      'Use a server, or a VM with nested virtualisation.',
    )
  const remedy =
    hypervisor === 'none'
      ? 'Enable Intel VT-x or AMD-V (SVM) in the firmware settings.'
      : 'Enable nested virtualisation for the VM that this host runs in.'
  return failed('KVM is not available, so VMs are emulated and very slow.', remedy)
}

function drivers({ driverless }: Machine): Verdict {
  if (driverless.length === 0) return passed('Every network and storage controller has a driver.')
  return failed(
    `No driver for ${driverless.join('; ')}.`,
    'Use another controller, and send in the report, so that the driver can be added.',
  )
}

function deviceFirmware({ kernelLog }: Machine): Verdict {
  if (kernelLog === null) return NO_LOG
  if (kernelLog.missingFirmware.length === 0) return passed('No driver has reported missing firmware.')
  return warning(
    `Drivers could not load ${kernelLog.missingFirmware.join(', ')}.`,
    'If a device does not work, send in the report, so that its firmware can be added.',
  )
}

function iommu({ pci }: Machine): Verdict {
  const groups = new Set(pci.flatMap(({ iommuGroup }) => iommuGroup ?? []))
  if (groups.size > 0) return passed(`The PCI devices are in ${groups.size} IOMMU groups.`)
  return warning('No IOMMU is active.', 'For PCI passthrough, enable VT-d or AMD-Vi in the firmware settings.')
}

function clockSource({ clockSource }: Machine): Verdict {
  if (clockSource === '') return skipped('The kernel does not report its clock source.')
  if (!SLOW_CLOCKS.test(clockSource)) return passed(`The kernel uses ${clockSource}.`)
  return warning(
    `The kernel uses ${clockSource}, which slows down guests.`,
    "The CPU's own clock (TSC) is unstable. Update the server's firmware.",
  )
}

function cpuFrequency({ scaling }: Machine): Verdict {
  if (scaling === null) return skipped('The firmware or a hypervisor controls the CPU frequency.')
  const { driver, governor } = scaling
  if (governor !== 'powersave' || SELF_SCALING.includes(driver))
    return passed(`${driver} uses the governor ${governor}.`)
  return warning(
    `${driver} keeps the CPUs at their lowest frequency.`,
    'Choose a performance profile in the firmware settings.',
  )
}

function mitigations({ vulnerabilities }: Machine): Verdict {
  const all = Object.entries(vulnerabilities)
  if (all.length === 0) return skipped('The kernel does not report CPU vulnerabilities.')
  const open = all.flatMap(([name, status]) => (/\bVulnerable/.test(status) ? name : []))
  if (open.length === 0) return passed('The kernel reports no CPU vulnerability without a mitigation.')
  return warning(
    `Not mitigated: ${open.join(', ')}.`,
    "Update the server's firmware for newer microcode. Until then, run only guests that you trust.",
  )
}

function watchdog({ watchdogs }: Machine): Verdict {
  const hardware = watchdogs.filter(({ identity, isAlarmOnly }) => !isAlarmOnly && identity !== 'Software Watchdog')
  const early = hardware.find(({ pretimeoutSeconds }) => pretimeoutSeconds > 0)
  if (early !== undefined)
    return failed(
      `${early.identity} interrupts the kernel ${early.pretimeoutSeconds} s before its timeout.`,
      'Before you enable high availability, set the module option pretimeout=0 under Hardware → Workarounds.',
    )
  if (hardware.length > 0) return passed(`Found ${hardware.map(({ identity }) => identity).join(', ')}.`)
  return warning(
    'There is no hardware watchdog.',
    'For high availability, enable the watchdog in the firmware settings.',
  )
}

function tpm({ tpmVersion }: Machine): Verdict {
  if (tpmVersion?.startsWith('2')) return passed('The host has a TPM 2.0.')
  return warning(
    'The host has no TPM 2.0. Windows VMs do not need one.',
    'To unlock encrypted disks without a passphrase, enable the TPM in the firmware settings.',
  )
}

function secureBoot({ hasSecureBoot, optionRoms }: Machine): Verdict {
  const caution = optionRoms ? " Keep the firmware's factory keys: this server runs option ROMs that need them." : ''
  if (hasSecureBoot) return passed(`Secure Boot is on.${caution}`)
  return warning('Secure Boot is off.', `To enable it, see Secure Boot in the manual.${caution}`)
}

function sensors({ bmcSensors }: Machine): Verdict {
  if (bmcSensors === null)
    return warning(
      'The BMC does not respond.',
      'Allow IPMI access from the host in the settings of the BMC, or reset it.',
    )
  if (bmcSensors.length === 0) return skipped('The host has no BMC with sensors.')
  const faulty = bmcSensors.filter(({ status }) => status !== 'ok')
  if (faulty.length === 0) return passed('All sensors are normal.')
  const verdict = faulty.some(({ status }) => status === 'critical') ? failed : warning
  return verdict(
    `${faulty.map(({ name, reading }) => `${name}: ${reading}`).join('; ')}.`,
    "Check these parts, and the BMC's event log.",
  )
}

function memory({ memoryErrors }: Machine): Verdict {
  if (memoryErrors.length === 0) return skipped('The memory controller does not report errors.')
  const faulty = memoryErrors.filter(({ corrected, uncorrected }) => corrected + uncorrected > 0)
  if (faulty.length === 0) return passed('There were no memory errors since the boot.')
  const verdict = faulty.some(({ uncorrected }) => uncorrected > 0) ? failed : warning
  return verdict(
    `There were errors in ${faulty.map(({ label }) => label).join(', ')}.`,
    'Reseat or replace these modules.',
  )
}

function crashes({ crashRecords }: Machine): Verdict {
  if (crashRecords === 0) return passed('The firmware has no record of a kernel crash.')
  return warning('The firmware has recorded a kernel crash.', 'Create a support bundle, which contains the record.')
}

function diskHealth({ disks }: Machine): Verdict {
  const reported = disks.map(disk => ({ name: disk.name, ...judgeDisk(disk) })).filter(({ tone }) => tone !== 'neutral')
  if (reported.length === 0) return skipped('No disk reports its health.')
  const faulty = reported.filter(({ tone }) => tone !== 'ok')
  if (faulty.length === 0) return passed(`Healthy: ${reported.map(({ name }) => name).join(', ')}.`)
  const verdict = faulty.some(({ tone }) => tone === 'bad') ? failed : warning
  return verdict(
    `${faulty.map(({ name, label }) => `${name}: ${label}`).join('; ')}.`,
    'Replace failing or worn disks, and check the cooling of hot ones.',
  )
}

function sectorSizes({ kernelLog }: Machine): Verdict {
  if (kernelLog === null) return NO_LOG
  const sizes = kernelLog.unsupportedSectorSizes
  if (sizes.length === 0) return passed('The kernel supports the sector size of every disk.')
  return failed(
    `Disks with sectors of ${sizes.join(' or ')} bytes cannot be used.`,
    'Reformat them with sectors of 512 or 4096 bytes, for example with sg_format. This erases them.',
  )
}

function writeLatency({ syncMs, live }: Machine): Verdict {
  if (live) return skipped('The host runs in memory, and writes to no disk.')
  if (syncMs === null) return failed('The system disk cannot be written to.', 'Check its health and free space.')
  const message = `A synchronous write to the system disk takes ${syncMs.toFixed(1)} ms.`
  if (syncMs <= MAX_SYNC_MS) return passed(message)
  return warning(message, `A cluster needs ${MAX_SYNC_MS} ms or less. Use an SSD with power-loss protection.`)
}

const CHECKS = [
  ['virtualisation', 'Hardware virtualisation', virtualisation],
  ['drivers', 'Drivers', drivers],
  ['device-firmware', 'Device firmware', deviceFirmware],
  ['iommu', 'IOMMU', iommu],
  ['clock-source', 'Clock source', clockSource],
  ['cpu-frequency', 'CPU frequency', cpuFrequency],
  ['mitigations', 'CPU vulnerabilities', mitigations],
  ['watchdog', 'Watchdog', watchdog],
  ['tpm', 'TPM', tpm],
  ['secure-boot', 'Secure Boot', secureBoot],
  ['sensors', 'BMC sensors', sensors],
  ['memory', 'Memory errors', memory],
  ['crashes', 'Kernel crashes', crashes],
  ['disk-health', 'Disk health', diskHealth],
  ['sector-sizes', 'Sector sizes', sectorSizes],
  ['write-latency', 'Write latency', writeLatency],
] as const

export const checkMachine = (machine: Machine): SelfTestCheck[] =>
  CHECKS.map(([name, title, judge]) => ({ name, title, ...judge(machine) }))
