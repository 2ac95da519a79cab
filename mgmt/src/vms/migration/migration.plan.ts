import type { ScheduleHandover } from '../../model/schedules/schedule.schema.ts'
import type { SentVolume } from '../../storage/migration/move.port.ts'

/** What only the host of a VM has. It travels in the record until the next host has stored it. */
export interface HostState extends ScheduleHandover {
  /** UEFI variables and TPM state: compressed, in base64. In a live migration the hypervisor sends them. */
  variables?: string | undefined
  tpm?: string | undefined
  /** Snapshots whose firmware state is attached. */
  snapshots?: string[] | undefined
}

/**
 * The record of a migration. `hostId` owns the VM, and carries out the next step, also after a crash:
 * - `sending`: a live migration is under way. The hypervisor of the source host knows which copy may run, or with
 *   `targetResumes`, that of the target host.
 * - `resuming`: the target host owns the VM, and resumes its copy if that is paused.
 * - `defining`: no hypervisor has the VM. Before the handover this names the source host, which would define it again.
 * - `starting`: it is defined, and has to be started.
 */
export type Migration = { hostId: string; sourceName: string } & (
  | {
      phase: 'sending'
      hostState: HostState
      targetId: string
      copies: Record<string, SentVolume>
      targetResumes?: true
      postCopy?: true
    }
  | { phase: 'resuming'; hostState: HostState }
  /** `afterFailure`: the source host has failed, and may still hold locks on the disks. */
  | { phase: 'defining'; hostState: HostState; start: boolean; afterFailure: boolean }
  | { phase: 'starting'; afterFailure: boolean }
)
export type InPhase<Phase extends Migration['phase']> = Extract<Migration, { phase: Phase }>

export const hostStateOf = (migration: Migration | undefined): HostState | undefined =>
  migration?.phase === 'starting' ? undefined : migration?.hostState

/** What remains to do when the owner has the VM and its host state; undefined when the migration is over. */
export function afterAdoption(migration: Migration): InPhase<'starting'> | undefined {
  if (migration.phase === 'starting') return migration
  if (migration.phase !== 'defining' || !migration.start) return undefined
  const { hostId, sourceName, afterFailure } = migration
  return { phase: 'starting', hostId, sourceName, afterFailure }
}

/** `restart`: a running VM is shut down, migrated, and started on the target host. */
export type MoveMode = 'live' | 'offline' | 'restart'

export interface MoveRequest {
  mode: MoveMode
  /** For a VM that is off: start it on the target host. */
  start: boolean
  /** The volumes of its disks and of its snapshots. */
  volumeIds: readonly string[]
  snapshotIds: readonly string[]
  /** Volumes that the target host cannot reach, and the pool that they go to. */
  copy?:
    | {
        volumeIds: readonly string[]
        poolId: string
        isOnTarget: boolean
        /** Snapshots contain one of them. */
        hasSnapshots?: boolean
        /** Those that only snapshots contain: the running VM does not have them open. */
        detachedIds?: readonly string[]
      }
    | undefined
  /** The target host lacks an image in a CD drive. */
  needsImages: boolean
}

export type MoveStep =
  | { kind: 'shutDown' }
  | { kind: 'copyImages' }
  /** To a shared pool. It is complete in itself, and stays there if the migration fails. */
  | { kind: 'moveDisk'; volumeId: string; poolId: string }
  /**
   * To local storage of the target host, or `asLayers` to any pool. The handover commits it. The hypervisor copies
   * either whole disks or their top layers, so that applies to all disks of a VM.
   */
  | { kind: 'transferDisk'; volumeId: string; poolId: string; isMirror: boolean; asLayers?: true }
  /** Finishes earlier migrations of the VM, and earlier moves of these volumes. */
  | { kind: 'release'; volumeIds: readonly string[] }
  | { kind: 'migrateLive' }
  | { kind: 'migrateOffline'; start: boolean }
  | { kind: 'cleanUpSource'; snapshotIds: readonly string[] }
  /** So that the VM takes requests as soon as the task has ended. */
  | { kind: 'awaitTarget' }
  | { kind: 'deleteOldDisks' }

export interface MovePlan {
  steps: MoveStep[]
  /** Volumes whose copies on the target host are discarded when a step fails. */
  transfers: readonly string[]
}

/** The steps of the source host. `migrateLive` or `migrateOffline` hands the VM over; nothing after it can undo that. */
export function planMove({ mode, volumeIds, snapshotIds, copy, needsImages, ...request }: MoveRequest): MovePlan {
  const isLive = mode === 'live'
  const start = request.start || mode === 'restart'
  const transfers = copy?.isOnTarget || copy?.hasSnapshots ? copy.volumeIds : []
  const steps: MoveStep[] = []
  if (mode === 'restart') steps.push({ kind: 'shutDown' })
  if (needsImages) steps.push({ kind: 'copyImages' })
  if (copy !== undefined) {
    const { poolId, hasSnapshots, detachedIds = [] } = copy
    for (const volumeId of copy.volumeIds) {
      const isMirror = isLive && !detachedIds.includes(volumeId)
      steps.push(
        transfers.includes(volumeId)
          ? { kind: 'transferDisk', volumeId, poolId, isMirror, ...(hasSnapshots && { asLayers: true }) }
          : { kind: 'moveDisk', volumeId, poolId },
      )
    }
  }
  steps.push(
    { kind: 'release', volumeIds: volumeIds.filter(id => !transfers.includes(id)) },
    isLive ? { kind: 'migrateLive' } : { kind: 'migrateOffline', start },
    { kind: 'cleanUpSource', snapshotIds },
    { kind: 'awaitTarget' },
  )
  if (transfers.length > 0) steps.push({ kind: 'deleteOldDisks' })
  return { steps, transfers }
}
