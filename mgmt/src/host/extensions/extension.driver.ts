import type { Readable } from 'node:stream'
import type { UpdateKeys } from '../../core/lib/signatures.ts'
import type { ExtensionName, ExtensionStatus } from './extension.schema.ts'
import type { ExtensionHead } from './extension-file.schema.ts'

/** The system extensions of a host (systemd-sysext(8)). Only those that are signed with the key of its image are used. */
export interface ExtensionDriver {
  /** Of the running system, which its extensions have to match. */
  version(hostId: string): Promise<string>
  read(hostId: string, name: ExtensionName): Promise<ExtensionStatus>
  /** Merges it into the running system, and again at each boot. Does nothing when it is already merged. */
  activate(hostId: string, name: ExtensionName): Promise<void>
  /** Deactivates it permanently. Running programs are not ended. */
  deactivate(hostId: string, name: ExtensionName): Promise<void>
  /** The extensions that are merged at each boot, even if that failed on this boot. */
  used(hostId: string): Promise<ExtensionName[]>
  /**
   * Stores an extension for the version that it belongs to. Rejects with `verification_failed`, `no_space`, or the error
   * of `accept`; what was there before is kept then.
   */
  receive(
    hostId: string,
    stream: Readable,
    keys: UpdateKeys,
    accept: (head: ExtensionHead) => void,
  ): Promise<ExtensionHead>
  /** True when an extension for this version was uploaded. */
  has(hostId: string, name: ExtensionName, version: string): Promise<boolean>
  /** The file of the extension for this version, as `receive` takes it; undefined when the host has none. */
  open(hostId: string, name: ExtensionName, version: string): Promise<Readable | undefined>
}
