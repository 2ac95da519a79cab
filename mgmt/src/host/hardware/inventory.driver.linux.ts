import { type BlockDisk, listDisks } from '../../system/disks/lsblk.ts'
import type { SmartReport } from '../../system/disks/smartctl.parse.ts'
import { readRaidMembers } from '../../system/disks/smartctl.raid.ts'
import { smartReport } from '../../system/disks/smartctl.ts'
import { listPciDevices } from '../../system/disks/udevadm.ts'
import { readBmcSensors } from '../../system/machine/bmc-sensors.ts'
import { readMemoryErrors } from '../../system/machine/edac.ts'
import { readSensors } from '../../system/machine/hwmon.ts'
import { readBmcFirmware } from '../../system/machine/ipmi.ts'
import { readPciUse } from '../../system/machine/pci.ts'
import { readMicrocode } from '../../system/machine/proc.ts'
import { parseSmbios } from '../../system/machine/smbios.parse.ts'
import { readVirtualFunctions } from '../../system/machine/sriov.ts'
import {
  hasEfi,
  listHardwareInterfaces,
  readDiskFirmware,
  readDmi,
  readDmiTable,
  readInterface,
} from '../../system/machine/sys.ts'
import { listUsbDevices } from '../../system/machine/usb.ts'
import { nicFirmware } from '../../system/network/ethtool.ts'
import type { ComponentDriver, InventoryDriver } from './inventory.driver.ts'
import type { Inventory, InventoryDisk } from './inventory.schema.ts'

/** Reading SMART data wakes some disks and takes seconds on others, so reports are reused for a while. */
const HEALTH_AGE_MS = 10 * 60_000

const NO_REPORT = { passed: null, temperatureCelsius: null, powerOnHours: null, wearPercent: null, badSectors: null }

async function withHealth(disk: BlockDisk): Promise<InventoryDisk> {
  const [firmware, report] = await Promise.all([
    readDiskFirmware(disk.name),
    smartReport(disk.name, HEALTH_AGE_MS).catch(() => undefined),
  ])
  if (report === undefined) {
    const health = { ...NO_REPORT, checkedAt: null, problem: 'The disk could not be queried' }
    return { ...disk, firmware, health }
  }
  return withReport(disk, report, firmware)
}

function withReport(disk: BlockDisk, report: SmartReport, firmware = ''): InventoryDisk {
  const { firmware: diskFirmware, at, ...health } = report
  const checkedAt = at === null ? null : new Date(at * 1000).toISOString()
  return { ...disk, firmware: firmware || (diskFirmware ?? ''), health: { ...health, checkedAt } }
}

async function nicOf(name: string): Promise<Inventory['nics']> {
  const [seen, diskFirmware] = await Promise.all([readInterface(name), nicFirmware(name)])
  if (seen === undefined) return []
  const { mac, driver, up, speedMbps } = seen
  const { version = '', firmware = '', bus = '' } = diskFirmware ?? {}
  return [{ name, mac, driver, up, speedMbps, driverVersion: version, firmware, bus }]
}

/** This machine: SMBIOS, sysfs, udev's database, ethtool, smartctl. */
export function createLinuxInventoryDriver(): InventoryDriver {
  return {
    async collect() {
      const table = await readDmiTable()
      const { memory, memoryEcc, firmware, bmc, ...smbios } = parseSmbios(table)
      const names = listHardwareInterfaces()
      const [dmi, efi, bmcFirmware, microcode, pci, pciUseOf, usb, nics, disks, sensors] = await Promise.all([
        readDmi(),
        hasEfi(),
        readBmcFirmware(),
        readMicrocode(),
        listPciDevices(),
        readPciUse(),
        listUsbDevices(),
        Promise.all(names.map(nicOf)),
        listDisks().then(found => Promise.all(found.map(withHealth))),
        readSensors(),
      ])
      const { vendor, product, serial } = dmi
      return {
        ...smbios,
        system: { vendor, product, serial },
        firmware: { kind: efi ? 'UEFI' : 'BIOS', vendor: '', version: '', date: '', ...firmware },
        bmc: bmc && { ...bmc, firmware: bmcFirmware },
        microcode,
        memory: { ecc: memoryEcc, modules: memory },
        pci: await Promise.all(
          pci.map(async device => ({
            ...device,
            ...pciUseOf(device.address),
            virtualFunctions: await readVirtualFunctions(device.address),
          })),
        ),
        usb,
        nics: nics.flat(),
        disks,
        sensors,
      }
    },
  }
}

export const linuxComponents: ComponentDriver = {
  bmcSensors: readBmcSensors,
  memoryErrors: () => readMemoryErrors(),
  async raidDisks() {
    const members = await readRaidMembers()
    if (members.length === 0) return []
    // The inventory already has the disks that a controller passes through.
    const listed = new Set((await listDisks()).flatMap(({ serial }) => serial || []))
    return members.filter(({ disk }) => !listed.has(disk.serial)).map(({ disk, report }) => withReport(disk, report))
  },
}
