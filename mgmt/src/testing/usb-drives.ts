import type { FoundUpdate, UsbPorts } from '../menu/usb.ports.ts'
import type { UsbDrive } from '../menu/usb.rules.ts'
import type { HostUpdate, InspectedUpdate } from '../updates/host/update.schema.ts'

/** USB drives for tests of the menu; `done` records all actions. */
export const USB_DRIVE: UsbDrive = {
  device: '/dev/sdb1',
  fsType: 'vfat',
  model: 'SanDisk Ultra',
  label: '',
  sizeBytes: 8e9,
  readOnly: false,
}
export const NEWER: InspectedUpdate = { version: '2.0.0', sizeBytes: 5e8, isOlder: false }
const RUNNING: HostUpdate = {
  running: '1.0.0',
  isOnTrial: false,
  next: '1.0.0',
  other: null,
  staged: null,
  last: null,
}

export function testUsbDrives(done: string[], found: FoundUpdate[] = [], changed: Partial<UsbPorts> = {}): UsbPorts {
  const staged = (update: InspectedUpdate): HostUpdate => ({ ...RUNNING, staged: { ...update, stagedAt: '' } })
  return {
    list: async () => ({ drives: [USB_DRIVE], reason: '' }),
    support: {
      async make() {
        done.push('bundle')
        return { taskId: 't', bundleId: 'b' }
      },
      async save(id, { device }) {
        done.push(`save ${id} ${device}`)
        return 'limiquantix-support-alpha-1.tar.gz'
      },
    },
    async saveSelfTestReport() {
      done.push('save report')
      return 'report.json'
    },
    updates: {
      find: async () => found,
      get: async () => RUNNING,
      async send(file, progress) {
        done.push(`send ${file.name}`)
        if (!file.isGood) throw new Error(`refused: ${file.reason}`)
        for (const percent of [3, 12, 17, 100]) progress(percent)
        return staged(file.update)
      },
      discard: async () => void done.push('discard'),
      async install(allowOlder) {
        done.push(`install ${allowOlder}`)
        return {
          id: 'task',
          kind: '',
          title: '',
          targets: [],
          requestor: '',
          status: 'running',
          progress: null,
          cancellable: false,
          log: [],
          error: null,
          createdAt: '',
          startedAt: null,
          endedAt: null,
        }
      },
    },
    done: async id => void done.push(`done ${id}`),
    ...changed,
  }
}
