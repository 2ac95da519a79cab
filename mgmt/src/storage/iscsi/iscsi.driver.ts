import type { Portal } from './iscsi.rules.ts'
import type { IscsiLogin } from './iscsi.schema.ts'

export interface Session {
  target: string
  portal: Portal
  isConnected: boolean
  /** Paths of the disks; several sessions can lead to the same disk. */
  disks: string[]
}

/** The iSCSI initiator of a host. Failures that a user can do something about are an `ApiError`. */
export interface IscsiDriver {
  /** Creates one if the host has none. */
  initiatorName(hostId: string): Promise<string>
  /** The targets that a storage system offers this host. */
  discover(
    hostId: string,
    portal: Portal,
    login: IscsiLogin | undefined,
    signal: AbortSignal,
  ): Promise<{ target: string; portal: Portal }[]>
  /** Never waits for a storage system. */
  sessions(hostId: string): Promise<Session[]>
  /** Adds one path; an existing one is ignored. */
  connect(
    hostId: string,
    target: string,
    portal: Portal,
    login: IscsiLogin | undefined,
    signal: AbortSignal,
  ): Promise<void>
  /** A disk of the target that is in use. */
  usedDisk(hostId: string, target: string): Promise<string | undefined>
  /** Ends all sessions with a target. Throws `in_use` while one of its disks is in use. */
  disconnect(hostId: string, target: string): Promise<void>
  /** Gives the disks their multipath devices back, after a disconnection that removed them but not the sessions. */
  joinPaths(): Promise<void>
  /** Reinstates disks whose connection is back. To be called every few seconds. */
  revive(): Promise<void>
  /** Finds disks that were added, and new sizes. */
  rescan(hostId: string): Promise<void>
}
