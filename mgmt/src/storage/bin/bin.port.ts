import type { Requestor } from '../../core/api/ports.ts'
import type { InProject } from '../../core/api/project-id.ts'
import type { Step } from '../../core/kinds/transaction.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { BinConfig, BinEntry } from './bin.kind.ts'
import type { RecycleBinSettings } from './bin.schema.ts'

export interface Deletion
  extends Pick<BinConfig, 'type' | 'resourceId' | 'projectId' | 'folderId' | 'vm' | 'deletedBy'> {
  /** Of the entry. */
  id: string
  name: string
  volumeIds: readonly string[]
  /** What else it keeps in the local storage of this host. */
  stateBytes?: number
}

/** A part of the commit that deletes or restores something. */
export interface BinChange {
  step: Step
  /** To be called after that commit. */
  committed(log?: TaskContext['log']): Promise<void>
}

export interface Return extends BinChange {
  /** The names that the volumes get, by their ids. One whose pool was removed is missing. */
  names: ReadonlyMap<string, string>
  /** A sentence for each volume whose name is taken. */
  renamed: string[]
}

/**
 * The recycle bin ([ADR 224](../../../../adr/0224-the-recycle-bin.md)). To the rest of storage, a volume in it does not
 * exist.
 */
export interface BinPort {
  readonly settings: {
    get(): Promise<{ settings: RecycleBinSettings; revision: number }>
    change(settings: RecycleBinSettings, revision: number): Promise<RecycleBinSettings>
  }
  /** For how long a deletion in this project can be undone; 0 when it is final. */
  hoursFor(owner: InProject): Promise<number>
  /** Undefined when the deletion is final. */
  keeping(deletion: Deletion): Promise<BinChange | undefined>
  /** Gives the volumes of the entries to this host and the project, and deletes the entries. Throws why it cannot. */
  returning(entries: readonly BinEntry[], owner: InProject, name?: string): Promise<Return>
  /** From memory, of all hosts. */
  all(): BinEntry[]
  /** Throws `not_found`. */
  require(id: string): Promise<BinEntry>
  /** Whether all of its volumes are in shared pools. */
  isPortable(entry: BinEntry): Promise<boolean>
  holds(volumeId: string): boolean
  /** Whether a pool is so full that the bin gives up its space there. */
  isShort(poolId: string): Promise<boolean>
  /** Purges the entries of these volumes, which are in the way of an operation. */
  purgeVolumes(volumeIds: readonly string[], reason: string): Promise<void>
  purge(id: string, by: Requestor): Promise<Task>
  /** Starts the background work, which needs the snapshots of VMs. */
  start(): Promise<void>
}

/** What the bin needs to know of VMs and hosts. */
export interface BinUsagePort {
  /** Deletes the snapshots and the settings that an entry has kept. Returns what outlasts it, as sentences. */
  forgetDeleted(entry: BinEntry): Promise<string[]>
  /** Deletes the snapshots in the bin that contain a volume, whose files are about to be replaced. */
  forgetDeletedSnapshotsOf(volumeId: string): Promise<void>
  responds(hostId: string): Promise<boolean>
}
