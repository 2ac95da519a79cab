import type { DiskFile } from '../../../storage/storage.port.ts'

/** What a hypervisor does for Windows Setup, apart from the CD, which is part of the definition. */
export interface WindowsSetupDriver {
  /** Whether a disk has neither a partition table nor a file system. Its VM may be running. */
  isBlank(disk: DiskFile, signal: AbortSignal): Promise<boolean>
  /** Presses a key in a running guest. Once that is loading a system, it returns false instead. */
  pressBootKey(id: string): Promise<boolean>
  /** The end of what the guest has written to its first serial port on this host. */
  serialOutput(id: string): Promise<string>
  /** Ejects the CD with the answer file from a running VM, and deletes it. */
  removeCd(id: string): Promise<void>
}
