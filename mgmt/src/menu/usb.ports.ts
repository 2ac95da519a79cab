import type { Task } from '../core/tasks/task.schema.ts'
import type { HostUpdate, InspectedUpdate } from '../updates/host/update.schema.ts'
import type { UsbDrive } from './usb.rules.ts'

/** An update in the root directory of a drive, with the result of checking its signed head. */
export type FoundUpdate = { drive: UsbDrive; name: string } & (
  | { isGood: true; update: InspectedUpdate }
  | { isGood: false; reason: string }
)

/** What the menu needs for USB drives. */
export interface UsbPorts {
  /** Drives that can be used, or the reason why there is none. */
  list(): Promise<{ drives: UsbDrive[]; reason: string }>
  support: {
    make(): Promise<{ taskId: string; bundleId: string }>
    /** Saves a finished bundle on a drive and unmounts it. Returns the file name. */
    save(bundleId: string, drive: UsbDrive): Promise<string>
  }
  /** Saves the report of the latest self-test on a drive and unmounts it. Returns the file name. */
  saveSelfTestReport(drive: UsbDrive): Promise<string>
  updates: {
    find(drives: readonly UsbDrive[]): Promise<FoundUpdate[]>
    get(): Promise<HostUpdate>
    /** Sends the file to the service, which verifies it. Unmounts the drive in any case. */
    send(found: FoundUpdate, progress: (percent: number) => void): Promise<HostUpdate>
    discard(): Promise<void>
    install(allowOlder: boolean): Promise<Task>
  }
  /** Waits for the end of a task. Throws its reason when it fails. */
  done(taskId: string, progress: (percent: number) => void): Promise<void>
}
