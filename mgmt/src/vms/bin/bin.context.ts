import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { DeletedItemPreview } from '../../storage/bin/bin.schema.ts'
import type { BackupContext } from '../backup/backup.context.ts'
import type { SnapshotService } from '../snapshots/snapshot.service.ts'

/** Shared by moving VMs and disks into the recycle bin, and out of it. */
export interface BinContext extends BackupContext {
  readonly snapshots: Pick<SnapshotService, 'moving' | 'forget' | 'finishMerges'>
  noteAgent(vmId: string): void
}

/** A restore that has passed all checks, and has changed nothing yet. */
export interface PlannedUndo {
  preview: DeletedItemPreview
  start(by: Requestor): Promise<Task>
}

export const titleOf = (name: string): string => `Restore ${name} from the recycle bin`
