import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { BackupRef } from '../../vms/backup/backup.port.ts'
import type { BackupContext } from '../backup.context.ts'
import type { StoredTarget } from '../backup.kind.ts'
import type { Backup } from '../catalog/backup.schema.ts'
import type { Catalog } from '../catalog/catalog.ts'
import { failure } from '../engine/failure.rules.ts'
import { requireWritable, targetRef } from '../targets/target.rules.ts'
import type { TargetService } from '../targets/target.service.ts'
import { onRepository } from '../waiting.ts'
import { holdIdsOf, snapshotOfHold } from './hold.rules.ts'

export type HoldService = ReturnType<typeof createHoldService>

/** Keeps single backups from expiring and from being deleted. */
export function createHoldService(context: BackupContext, targets: TargetService, catalog: Catalog) {
  const { core, engine, ledger } = context

  const start = async (
    { targetId, backupId }: BackupRef,
    { kind, title, by }: { kind: string; title: string; by: Requestor },
    work: (target: StoredTarget, backup: Backup, task: TaskContext) => Promise<void>,
  ) => {
    const target = await targets.require(targetId)
    requireWritable(target)
    const backup = (await catalog.of(target)).find(({ id }) => id === backupId)
    if (backup === undefined) throw failure('no_backup')
    const spec = { kind, title: `${title} a backup of ${backup.vmName}`, targets: [targetRef(target)] }
    return await core.tasks.start({ ...spec, requestor: by.name, cancellable: true }, task =>
      work(target, backup, task).finally(() => catalog.changed(target)),
    )
  }

  const storedHoldIds = async (target: StoredTarget, backup: Backup, task: TaskContext) =>
    holdIdsOf(backup, await onRepository(context, target, task, repository => engine.list(repository, task)))

  const release = async (target: StoredTarget, backup: Backup, task: TaskContext) => {
    const ids = await storedHoldIds(target, backup, task)
    if (ids.length > 0) await onRepository(context, target, task, repository => engine.forget(repository, ids, task))
    await ledger.noteRelease(target.id, backup.id)
  }

  return {
    async hold(ref: BackupRef, reason: string, by: Requestor) {
      return await start(ref, { kind: 'backup.hold', title: 'Hold', by }, async (target, backup, task) => {
        if ((await storedHoldIds(target, backup, task)).length > 0) task.log('It is on hold already')
        else {
          const snapshot = snapshotOfHold(backup, { at: new Date().toISOString(), by: by.name, reason })
          const { signal } = task
          await onRepository(context, target, task, repository => engine.backup(repository, snapshot, { signal }))
        }
        // Listing also enters the hold in the ledger.
        if ((await catalog.reread(target)).some(({ id }) => id === backup.id)) return
        await release(target, backup, task)
        throw new ApiError('not_found', 'The backup was deleted before the hold took effect.')
      })
    },

    release: (ref: BackupRef, by: Requestor) =>
      start(ref, { kind: 'backup.release-hold', title: 'Release the hold on', by }, release),
  }
}
