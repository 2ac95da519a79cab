import { Readable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { reportFileName } from '../self-test/report.rules.ts'
import { SelfTestReport } from '../self-test/self-test.schema.ts'
import { readBlockTree } from '../system/disks/lsblk.tree.ts'
import { mounted } from '../system/disks/mount.ts'
import { askService, fetchFromService, ServiceDown, sendToService } from './console.client.ts'
import { BundleBegun, ConsoleInspected, ConsoleTask, ConsoleUpdate, Nothing } from './console.schema.ts'
import { readFrom, saveOn, updatesOn } from './usb.files.ts'
import type { FoundUpdate, UsbPorts } from './usb.ports.ts'
import { type UsbDrive, usbDrivesOf, whyNoDrive } from './usb.rules.ts'

const POLL_MS = 500

/** Aborts and cleans up on Ctrl-C, and when the terminal disconnects, while a USB drive is mounted. */
async function abortOnHangUp<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const stop = new AbortController()
  const end = () => stop.abort()
  const signals = ['SIGINT', 'SIGHUP', 'SIGTERM'] as const
  for (const name of signals) process.on(name, end)
  try {
    return await work(stop.signal)
  } finally {
    for (const name of signals) process.off(name, end)
  }
}

/** Checks the drive again before mounting it, because it may have been removed or be in use by now. */
async function withMountedDrive<T>(drive: UsbDrive, readOnly: boolean, use: (dir: string) => Promise<T>): Promise<T> {
  const tree = await readBlockTree()
  const isThere = usbDrivesOf(tree).some(now => now.device === drive.device && now.sizeBytes === drive.sizeBytes)
  if (!isThere) throw new Error('The USB drive was removed, or is in use.')
  return await mounted(drive.device, { type: drive.fsType, readOnly }, use)
}

/** The USB drives of this machine, and the service behind `socket`. */
export function usbPorts(socket: string): UsbPorts {
  const inspect = async (head: Buffer) => {
    try {
      return {
        isGood: true as const,
        update: await askService(socket, ['POST', '/update/head'], ConsoleInspected, head),
      }
    } catch (error) {
      if (error instanceof ServiceDown) throw error
      return { isGood: false as const, reason: error instanceof Error ? error.message : String(error) }
    }
  }
  return {
    async list() {
      const tree = await readBlockTree()
      return { drives: usbDrivesOf(tree), reason: whyNoDrive(tree) }
    },
    support: {
      make: () => askService(socket, ['POST', '/support-bundles'], BundleBegun),
      async save(bundleId, drive) {
        const path = `/support-bundles/${bundleId}`
        const name = await abortOnHangUp(signal =>
          withMountedDrive(drive, false, async dir => {
            const file = await fetchFromService(socket, `${path}/content`)
            await saveOn(dir, file, signal)
            return file.name
          }),
        )
        await askService(socket, ['POST', `${path}/written`], Nothing)
        return name
      },
    },
    async saveSelfTestReport(drive) {
      const report = await askService(socket, ['GET', '/self-test/report'], SelfTestReport)
      const bytes = Buffer.from(JSON.stringify(report, null, 2))
      const file = { name: reportFileName(report), content: Readable.from(bytes), sizeBytes: bytes.length }
      await abortOnHangUp(signal => withMountedDrive(drive, false, dir => saveOn(dir, file, signal)))
      return file.name
    },
    updates: {
      async find(drives) {
        const found: FoundUpdate[] = []
        for (const drive of drives) {
          const files = await abortOnHangUp(() => withMountedDrive(drive, true, updatesOn))
          for (const { name, head } of files) found.push({ drive, name, ...(await inspect(head)) })
        }
        return found
      },
      get: () => askService(socket, ['GET', '/update'], ConsoleUpdate),
      send: ({ drive, name }, progress) =>
        abortOnHangUp(signal =>
          withMountedDrive(drive, true, async dir =>
            sendToService(socket, ['POST', '/update/bundle'], ConsoleUpdate, readFrom(dir, name, progress, signal)),
          ),
        ),
      discard: async () => void (await askService(socket, ['POST', '/update/discard'], Nothing)),
      install: allowOlder => askService(socket, ['POST', '/update/install'], ConsoleTask, { allowOlder }),
    },
    async done(taskId, progress) {
      for (;;) {
        const { status, progress: at, error } = await askService(socket, ['GET', `/tasks/${taskId}`], ConsoleTask)
        if (status === 'succeeded') return
        if (status === 'failed' || status === 'cancelled') throw new Error(error?.message ?? status)
        if (at !== null) progress(Math.floor((at.done * 100) / Math.max(at.total, 1)))
        await delay(POLL_MS)
      }
    },
  }
}
