import type { Readable } from 'node:stream'
import type { Requestor } from '../../core/api/ports.ts'
import type { UpdateKeys } from '../../core/lib/signatures.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { StageOptions } from './update.driver.ts'
import type { HostUpdate } from './update.schema.ts'

/** The versions of a host. */
export interface UpdatePort {
  readonly keys: UpdateKeys
  /** systemd's name for that of this host. */
  readonly architecture: string
  /** Requests a URL through the configured proxy. Rejects with `unavailable` and a readable reason. */
  download(url: string, signal: AbortSignal): Promise<Readable>
  /** Receives and verifies a bundle. Throws `verification_failed`, `no_space`, `illegal_state`, `locked`. */
  receive(hostId: string, stream: Readable, options?: Partial<Omit<StageOptions, 'keys'>>): Promise<HostUpdate>
  get(hostId: string): Promise<HostUpdate>
  /** Another one after each boot. */
  bootId(hostId: string): Promise<string>
  /** The staged update as one file, for another host; undefined when there is none that can be forwarded. */
  open(hostId: string): Promise<{ version: string; sizeBytes: number; file: Readable } | undefined>
  /** Why an update of this size cannot be stored; undefined when it can. */
  whyNoSpace(hostId: string, sizeBytes: number): Promise<string | undefined>
  /** Receives and verifies an update from another host, as a task. */
  copy(hostId: string, from: (signal: AbortSignal) => Promise<Readable>, requestor: Requestor): Promise<Task>
  /** Rules out a rollback below the level of the running version. Throws `illegal_state`, `locked`. */
  confirm(hostId: string): Promise<HostUpdate>
  /** Installs the staged update into the other slot. */
  install(hostId: string, allowOlder: boolean, requestor: Requestor): Promise<Task>
}
