import type { Readable } from 'node:stream'
import type { UpdateKeys } from '../../core/lib/signatures.ts'
import type { ExtensionName } from '../../host/extensions/extension.schema.ts'
import type { Manifest } from './bundle.format.ts'
import type { SlotFacts } from './update.rules.ts'

export interface Staged {
  manifest: Manifest
  sizeBytes: number
  /** Unix milliseconds. */
  stagedAt: number
  /** The highest feature level that it supports, if it says. */
  level: number | undefined
  /** System extensions in the update. */
  extensions: ExtensionName[]
}

export interface StageOptions {
  keys: UpdateKeys
  /** Throws when an update with this manifest is not accepted. */
  accept(manifest: Manifest): void
  progress?: ((done: number, total: number) => void) | undefined
  signal?: AbortSignal | undefined
}

/** Storage for the parts of an update before its installation. */
export interface StagingArea {
  /**
   * Receives and verifies an update. Rejects with `verification_failed`, `no_space`, or the error of `accept`; the
   * previously staged update is kept then.
   */
  receive(stream: Readable, options: StageOptions): Promise<Manifest>
  /** The staged update, already verified. */
  staged(): Promise<Staged | undefined>
  /** The staged update as the file that it was received as; undefined when there is none, or an earlier version staged it. */
  open(): Promise<{ version: string; sizeBytes: number; file: Readable } | undefined>
  /** Why an update of this size cannot be received; undefined when it can. */
  whyNoSpace(sizeBytes: number): Promise<string | undefined>
  discard(): Promise<void>
  /** Cleans up after a crash, and discards an update whose key is no longer trusted. */
  cleanUp(keys: UpdateKeys): Promise<void>
}

/** Access to the versions on a host. */
export interface UpdateDriver {
  read(hostId: string): Promise<SlotFacts>
  /** Where an update is stored until it is installed. */
  area(hostId: string): StagingArea
  /**
   * Writes the staged update into the other slot, the kernel last, and selects it for the next boot, even if it is
   * older. Afterwards nothing is staged. Can be interrupted at any point without harm. It continues when this service
   * is killed; calling it again waits for the same installation.
   */
  install(hostId: string, totalBytes: number, context: InstallContext): Promise<void>
  /** True while the other slot is being written, by this service or by others. */
  isInstalling(hostId: string): Promise<boolean>
  /**
   * Selects the other version for the next boot. If it passes its health check it stays selected, even if it is older.
   * A version on trial is replaced by a known good one permanently.
   */
  startOther(hostId: string): Promise<void>
}

export interface InstallContext {
  progress(doneBytes: number): void
  signal: AbortSignal
}
