import { succeeds } from '../../core/lib/succeeds.ts'
import { exec } from '../exec.ts'

export interface PciDevice {
  /** `0000:00:02.0` */
  address: string
  /** `8086:29c0` */
  ids: string
  vendor: string
  device: string
  kind: string
  driver: string | null
}

/** The properties of each PCI device in `udevadm info --export-db`, which prints a block of lines per device. */
const pciProperties = (database: string): Map<string, string>[] =>
  database
    .split('\n\n')
    .map(block => [...block.matchAll(/^E: ([A-Z0-9_]+)=(.*)$/gm)])
    .map(lines => new Map(lines.map(([, key = '', value = '']) => [key, value])))
    .filter(values => values.get('SUBSYSTEM') === 'pci' && values.has('PCI_SLOT_NAME'))

/** The names are from systemd's hardware database. */
const deviceOf = (values: Map<string, string>): PciDevice => ({
  address: values.get('PCI_SLOT_NAME') ?? '',
  ids: (values.get('PCI_ID') ?? '').toLowerCase(),
  vendor: values.get('ID_VENDOR_FROM_DATABASE') ?? '',
  device: values.get('ID_MODEL_FROM_DATABASE') ?? '',
  kind: values.get('ID_PCI_SUBCLASS_FROM_DATABASE') ?? values.get('ID_PCI_CLASS_FROM_DATABASE') ?? '',
  driver: values.get('DRIVER') ?? null,
})

export const parsePciDevices = (database: string): PciDevice[] =>
  pciProperties(database)
    .map(deviceOf)
    .sort((a, b) => a.address.localeCompare(b.address))

export interface DriverlessController {
  purpose: 'network' | 'storage'
  /** Such as `Realtek RTL8127 [10ec:8127] at 0000:02:00.0`. */
  description: string
}

/** By PCI class and subclass. Wi-Fi (0280) is left out, because the image has no drivers for it on purpose. */
function purposeOf(pciClass: string): DriverlessController['purpose'] | undefined {
  const code = pciClass.padStart(6, '0')
  if (/^(01|0c04)/i.test(code)) return 'storage'
  return /^020[07]/.test(code) ? 'network' : undefined
}

export const parseDriverlessControllers = (database: string): DriverlessController[] =>
  pciProperties(database).flatMap(values => {
    const { vendor, device, ids, address, driver } = deviceOf(values)
    const purpose = purposeOf(values.get('PCI_CLASS') ?? '')
    if (purpose === undefined || driver !== null) return []
    const name = `${vendor} ${device}`.trim() || 'Unknown device'
    return [{ purpose, description: `${name} [${ids}] at ${address}` }]
  })

const readPciDatabase = async () => (await exec('udevadm', ['info', '--export-db', '--subsystem-match=pci'])).stdout

/** The PCI devices of this machine. */
export const listPciDevices = async (): Promise<PciDevice[]> => parsePciDevices(await readPciDatabase())

/** The network and storage controllers that no driver is bound to. During a boot, call `waitForUdev` first. */
export const listDriverlessControllers = async (): Promise<DriverlessController[]> =>
  parseDriverlessControllers(await readPciDatabase())

/**
 * Waits until udev has processed all events. False after half a minute: a failing disk can block it, and the others are
 * usable all the same.
 */
export async function waitForUdev(): Promise<boolean> {
  return await succeeds(exec('udevadm', ['settle', '--timeout=30'], { timeoutMs: 40_000 }))
}

/** True when udev has processed all of these devices. lsblk shows others as empty. */
export async function areKnown(devices: readonly string[]): Promise<boolean> {
  return await succeeds(exec('udevadm', ['wait', '--timeout=0', '--', ...devices]))
}
