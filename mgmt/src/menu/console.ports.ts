import type { Readable } from 'node:stream'
import type { AuditRecord } from '../auth/auth.schema.ts'
import type { Requestor } from '../core/api/ports.ts'
import type { Task } from '../core/tasks/task.schema.ts'
import type { Change } from '../host/changes/change.schema.ts'
import type { HostKeyboard, KeyboardConfig } from '../host/keyboard/keyboard.schema.ts'
import type { ManagementConfig } from '../host/management/management.schema.ts'
import type { SelfTestPort } from '../self-test/self-test.port.ts'
import type { HostUpdate, InspectedUpdate } from '../updates/host/update.schema.ts'

export interface AuditPort {
  record(entry: Omit<AuditRecord, 'id' | 'at'>): boolean
}

/** An archive that is being downloaded. */
export interface BundleContent {
  content: Readable
  sizeBytes: number
  name: string
}

/** The other features that the console uses. */
export interface ConsolePorts {
  hostId: string
  hostName(): string
  text(): string
  health(): Promise<string>
  runningVms(): Promise<number>
  poolNames(): Promise<Record<string, string>>
  /** Sets the administrator's password and ends all sessions. Completes the setup if necessary. */
  resetPassword(password: string): Promise<void>
  revokeTokens(): Promise<void>
  management: {
    get(hostId: string): Promise<{ settings: { config: ManagementConfig } }>
    change(hostId: string, config: ManagementConfig, withinSeconds: number, requestor: Requestor): Promise<Change>
  }
  cluster: {
    /** Name of the cluster when it has lost quorum. */
    stuck(): Promise<string | undefined>
    continueAlone(confirmName: string, requestor: Requestor): Promise<Task>
  }
  firewall: {
    open(hostId: string): Promise<void>
  }
  keyboard: {
    get(hostId: string): Promise<{ settings: HostKeyboard }>
    set(hostId: string, config: KeyboardConfig): Promise<HostKeyboard>
  }
  changes: {
    get(id: string): Change
    confirm(id: string, connectedAtMs: number): Promise<Change>
    revert(id: string, requestor: Requestor): Promise<Change>
  }
  /** Throws `not_found`. */
  task(id: string): Task
  selfTest: SelfTestPort
  support: {
    create(hostId: string, requestor: Requestor): Promise<{ task: Task; bundleId: string }>
    open(hostId: string, bundleId: string): Promise<BundleContent>
    remove(hostId: string, bundleId: string): Promise<void>
  }
  updates: {
    get(hostId: string): Promise<HostUpdate>
    inspect(hostId: string, head: Buffer): Promise<InspectedUpdate>
    receive(hostId: string, stream: Readable): Promise<HostUpdate>
    discard(hostId: string): Promise<void>
    install(hostId: string, allowOlder: boolean, requestor: Requestor): Promise<Task>
  }
}
