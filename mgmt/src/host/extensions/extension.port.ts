import type { ExtensionName, ExtensionStatus } from './extension.schema.ts'

/**
 * Programs that are not part of every running system, for the features that need them (systemd-sysext(8)). Without
 * `hostId` it is about this host.
 */
export interface ExtensionPort {
  status(name: ExtensionName, hostId?: string): Promise<ExtensionStatus>
  /**
   * Activates the programs, now and after every boot. Throws `illegal_state` when the host does not have them, and
   * `verification_failed` when they are damaged or not signed. Does nothing when they are active.
   */
  activate(name: ExtensionName, hostId?: string): Promise<void>
  /** Deactivates them permanently. Stop the programs first, because running ones are not ended. */
  deactivate(name: ExtensionName, hostId?: string): Promise<void>
  /**
   * Throws `illegal_state` when the host uses programs that are not available for this version: an update to it
   * contains those of `brought`.
   */
  requireFor(version: string, brought: readonly ExtensionName[], hostId?: string): Promise<void>
}
