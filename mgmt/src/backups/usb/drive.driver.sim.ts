import { simDisk } from '../../host/hardware/sim-disk.rules.ts'
import type { Disk } from '../../storage/disks/disk.rules.ts'
import type { DriveDriver } from './drive.driver.ts'

/** Its user plugs an ejected drive in again. */
const AWAY_MS = 600_000

const usbDisk = (serial: string, letter: string): Disk =>
  simDisk(`/dev/sd${letter}`, {
    links: [`/dev/disk/by-id/usb-Simulated_Portable_${serial}`],
    model: 'Simulated Portable',
    serial,
    sizeBytes: 4e12,
    transport: 'usb',
    rotational: true,
    content: 'exfat',
  })

/** Two drives as they come from the shop. The simulated engine only uses their paths as names. */
export function createSimDrives(): DriveDriver {
  const all = [usbDisk('A', 'x'), usbDisk('B', 'y')].map(disk => ({ disk, drive: null as string | null, backAt: 0 }))
  const connected = () => all.filter(({ backAt }) => backAt <= Date.now())
  return {
    disks: async () => connected().map(({ disk, drive }) => ({ disk, drive })),
    async format({ path }, drive) {
      for (const each of all) if (each.disk.path === path) Object.assign(each, { drive }).disk.content = 'xfs'
    },
    isConnected: async drive => connected().some(each => each.drive === drive),
    mount: async drive => `/usb/${drive}`,
    keepOnly: () => Promise.resolve(),
    async eject(drive) {
      for (const each of all) if (each.drive === drive) each.backAt = Date.now() + AWAY_MS
    },
  }
}
