import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { CANCELLED } from '../../core/tasks/task-engine.ts'
import { type BackupContext, BY_SCHEDULE, messageOf } from '../backup.context.ts'
import type { StoredTarget } from '../backup.kind.ts'
import type { Catalog } from '../catalog/catalog.ts'
import { MAX_DAMAGED_PACKS, type Replacement, type StoredBackup } from '../engine/engine.driver.ts'
import { failure, failureOf, packsOf, UNREADABLE_SNAPSHOT } from '../engine/failure.rules.ts'
import { refuseHeld } from '../holds/hold.rules.ts'
import { retainingOf } from '../jobs/retention.ts'
import { nameOf, namesOf } from '../ledger/ledger.rules.ts'
import type { SettingsService } from '../settings/settings.service.ts'
import { onRepository } from '../waiting.ts'
import { expiryOn } from './expiry.rules.ts'
import { isOfThePast, requireWritable, targetRef } from './target.rules.ts'
import type { TargetService } from './target.service.ts'
import type { Verdict, Verification } from './verification.ts'

/** Interrupted backups leave unused data too. */
const PRUNE_EVERY_MS = 7 * 86_400_000
const EVERYTHING = { part: 1, of: 1 }

const now = () => new Date().toISOString()

export type MaintenanceService = ReturnType<typeof createMaintenanceService>

/** The tasks that work on a repository as a whole. */
export function createMaintenanceService(
  context: BackupContext,
  targets: TargetService,
  catalog: Catalog,
  settings: SettingsService,
  { check, noteUnreadable }: Verification,
) {
  const { core, store, engine, repositories, ledger } = context

  const start = (
    target: StoredTarget,
    { verb, title, by }: { verb: string; title: string; by: Requestor },
    work: (task: TaskContext) => Promise<void>,
  ) => {
    const spec = { kind: `backup-target.${verb}`, title: `${title} ${target.name}`, targets: [targetRef(target)] }
    return core.tasks.start({ ...spec, requestor: by.name, cancellable: true }, task =>
      work(task).finally(() => targets.measure(target, task.signal)),
    )
  }

  const forget = async (target: StoredTarget, task: TaskContext, backupIds: string[], reportIds: string[] = []) => {
    const ids = [...backupIds, ...reportIds]
    await store.noteStatus(target.id, { prunedAt: null })
    await onRepository(context, target, task, async repository => {
      // Another host or installation may have put one on hold while this task waited for the repository.
      refuseHeld(await catalog.reread(target), ids)
      await ledger.noteDeletion(target.id, ids)
      await engine.forget(repository, ids, task)
    }).finally(() => catalog.changed(target))
    for (const [noun, { length }] of Object.entries({ backup: backupIds, 'settings report': reportIds }))
      if (length > 0) task.log(`Deleted ${length} ${noun}${length === 1 ? '' : 's'}`)
  }

  /** The daily part of the data rarely includes what replaces a backup, which may be the last intact one. */
  const requireReadable = async (target: StoredTarget, task: TaskContext, replacements: Replacement[]) => {
    task.log('Verifying the backups that replace the expired ones')
    try {
      await onRepository(context, target, task, repository => engine.readReplacements(repository, replacements, task))
    } catch (error) {
      if (failureOf(error) !== 'damaged') throw error
      await noteUnreadable(target.id, packsOf(error))
      throw (await check(target, task)).error ?? error
    }
  }

  /** Returns the ids of the backups that it has deleted. */
  const expire = async (target: StoredTarget, task: TaskContext, { backups, damagedBackups }: Verdict) => {
    const damagedIds = new Set(damagedBackups.map(({ id }) => id))
    const { expired, replacements, spared } = expiryOn(target.id, backups, await retainingOf(context), damagedIds)
    for (const backup of spared) task.log(`Keeping ${nameOf(backup)}, the last backup of a disk that its job excludes`)
    // With 1, all data has just been read. With 0, the administrator wants none to be downloaded.
    if (replacements.length > 0 && target.config.verifyDays > 1) await requireReadable(target, task, replacements)
    const [ids, reportIds] = [expired.map(({ id }) => id), await settings.expired(target, task)]
    if (ids.length + reportIds.length > 0) await forget(target, task, ids, reportIds)
    return new Set([...ids, ...reportIds])
  }

  const maintain = async (target: StoredTarget, task: TaskContext, by: Requestor) => {
    const { id, config } = target
    const { verifiedPart = 0 } = await store.statusOf(id)
    const { verifyDays: of } = config
    const readData = of === 0 ? undefined : { part: (verifiedPart % of) + 1, of }
    // First, because nothing that fails later may let the protection lapse.
    await onRepository(context, target, task, repository => engine.extendObjectLock(repository, task))
    const found = await check(target, task, { readData })
    // The backups that would expire may be the last intact ones, and a prune would delete the data of missing ones.
    if (found.needsRepair) throw found.error
    const deleted = await expire(target, task, found)
    const hasChanged = found.damagedBackups.some(each => deleted.has(each.id))
    const { error } = hasChanged ? await check(target, task) : found
    if (error !== undefined) throw error
    const { prunedAt } = await store.statusOf(id)
    const isRecent = prunedAt && Date.now() - Date.parse(prunedAt) < PRUNE_EVERY_MS
    if (isRecent && by === BY_SCHEDULE && !found.hasUnusedData) return
    task.log('Freeing unused space')
    await onRepository(context, target, task, repository => engine.prune(repository, {}, task))
    await store.noteStatus(id, { prunedAt: now() })
  }

  /** Snapshots without disks would keep the target damaged, and users can neither see nor delete them. */
  const replaceRecords = async (target: StoredTarget, task: TaskContext, before: StoredBackup[], found: Verdict) => {
    const ofVms = new Set(found.backups.map(({ id }) => id))
    const present = new Set(found.backupIds)
    const damaged = found.damagedBackups
      .filter(({ id, lost }) => lost === 'files' && !ofVms.has(id))
      .map(({ id }) => id)
    // One without files is complete in its labels, and can be written again.
    for (const { id, subject, time, labels, disks, files } of before) {
      if (disks.length > 0 || files.length > 0 || (present.has(id) && !damaged.includes(id))) continue
      const request = { subject, time, labels, disks: [], files: {} }
      await onRepository(context, target, task, repository => engine.backup(repository, request, task))
    }
    if (damaged.length > 0)
      await onRepository(context, target, task, repository => engine.forget(repository, damaged, task))
    await catalog.changed(target)
    return damaged.length > 0
  }

  const repair = async (target: StoredTarget, task: TaskContext) => {
    const { damagedPacks: known = [], missing } = await store.statusOf(target.id)
    const isComplete = known.length < MAX_DAMAGED_PACKS
    const damagedPacks = isComplete ? known : (await check(target, task, { readData: EVERYTHING })).damagedPacks
    const before = await onRepository(context, target, task, repository => engine.list(repository, task))
    const entries = await ledger.entries(target.id)
    await onRepository(context, target, task, repository => engine.repair(repository, damagedPacks, task))
    await store.noteStatus(target.id, { damagedPacks: [], maintenanceError: null, prunedAt: null })
    // The repair has deleted those whose snapshot file is damaged.
    await ledger.noteDeletion(
      target.id,
      entries.filter(({ damage }) => damage === UNREADABLE_SNAPSHOT).map(({ id }) => id),
    )
    if (missing) task.log(`These backups are lost: ${missing}`)
    await ledger.forgetMissing(target.id)
    let found = await check(target, task, { isRepaired: true })
    if (await replaceRecords(target, task, before, found)) found = await check(target, task, { isRepaired: true })
    if (found.needsRepair) throw found.error
    if (found.error !== undefined)
      task.log('The next backups store the lost data again, if their VMs still have it. Verify the target afterwards.')
  }

  return {
    /** The daily routine: extends Object Lock, verifies a part, applies retention, and frees space. */
    maintain(target: StoredTarget, by: Requestor) {
      requireWritable(target)
      return start(target, { verb: 'maintain', title: 'Maintain backup target', by }, async task => {
        try {
          await maintain(target, task, by)
          await store.noteStatus(target.id, { maintainedAt: now(), maintenanceError: null })
        } catch (error) {
          // If the service is stopping, it is still due afterwards.
          if (task.signal.reason === CANCELLED) await store.noteStatus(target.id, { maintainedAt: now() })
          else if (!task.signal.aborted)
            await store.noteStatus(target.id, { maintainedAt: now(), maintenanceError: messageOf(context, error) })
          throw error
        }
      })
    },

    verify(target: StoredTarget, by: Requestor) {
      if (isOfThePast(target.config.location))
        throw new ApiError('illegal_state', 'A target that shows an earlier time cannot be verified.')
      return start(target, { verb: 'verify', title: 'Verify backup target', by }, async task => {
        const { error } = await check(target, task, { readData: EVERYTHING })
        if (error !== undefined) throw error
      })
    },

    repair(target: StoredTarget, by: Requestor) {
      requireWritable(target)
      return start(target, { verb: 'repair', title: 'Repair backup target', by }, task => repair(target, task))
    },

    rescan: (target: StoredTarget, by: Requestor) =>
      start(target, { verb: 'rescan', title: 'Rescan backup target', by }, async task => {
        await catalog.changed(target)
        task.log(`Backups found: ${(await catalog.of(target)).length}`)
      }),

    copy(source: StoredTarget, destination: StoredTarget, by: Requestor) {
      requireWritable(destination)
      if (source.id === destination.id)
        throw new ApiError('invalid_request', 'Choose a different target for the copies.')
      return start(destination, { verb: 'copy', title: `Copy the backups of ${source.name} to`, by }, async task => {
        const damaged = (await catalog.of(source)).filter(({ verification }) => verification === 'damaged')
        await onRepository(context, source, task, async from => {
          // restic would stop at the first damaged backup.
          const all = damaged.length > 0 ? (await engine.list(from, task)).map(({ id }) => id) : undefined
          const backupIds = all?.filter(id => !damaged.some(each => each.id === id))
          await engine.copy(from, { to: await repositories.open(destination.config), backupIds }, task)
        }).finally(() => catalog.changed(destination))
        await catalog.of(destination)
        if (damaged.length > 0)
          throw new ApiError(
            'verification_failed',
            `All backups were copied except the damaged ones: ${namesOf(damaged)}.`,
          )
      })
    },

    async deleteBackups(target: StoredTarget, ids: string[], by: Requestor) {
      requireWritable(target)
      // The repository may also hold snapshots of other programs.
      const known = new Set((await catalog.of(target)).map(({ id }) => id))
      if (!ids.every(id => known.has(id))) throw failure('no_backup')
      refuseHeld(await catalog.of(target), ids)
      const { neededIds } = await retainingOf(context)
      if (ids.some(id => neededIds.has(id)))
        throw new ApiError('in_use', 'A VM still runs from this backup. Wait until its restore has finished.')
      return await start(target, { verb: 'delete-backups', title: 'Delete backups from', by }, async task => {
        await forget(target, task, [...new Set(ids)])
        // They may have been all that was damaged.
        if ((await store.statusOf(target.id)).damage) await check(target, task)
      })
    },
  }
}
