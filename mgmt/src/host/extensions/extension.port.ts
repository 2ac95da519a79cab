import type { ExtensionName, ExtensionStatus } from './extension.schema.ts'

/** System extensions (systemd-sysext(8)), for the features that need them. `hostId` defaults to this host. */
export interface ExtensionPort {
  status(name: ExtensionName, hostId?: string): Promise<ExtensionStatus>
  /**
   * Activates an extension, now and after every boot. Throws `illegal_state` when the host does not have it, and
   * `verification_failed` when it is damaged or not signed. Does nothing when it is active.
   */
  activate(name: ExtensionName, hostId?: string): Promise<void>
  /** Deactivates it permanently. Stop its programs first, because running ones are not terminated. */
  deactivate(name: ExtensionName, hostId?: string): Promise<void>
  /**
   * Throws `illegal_state` when the host uses an extension that is not available for this version. `brought` lists
   * those that the update contains.
   */
  requireFor(version: string, brought: readonly ExtensionName[], hostId?: string): Promise<void>
}
