import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { BackupContext } from '../backup.context.ts'
import type { StoredTarget, TargetStatus } from '../backup.kind.ts'
import type { Catalog } from '../catalog/catalog.ts'
import { type CheckOptions, MAX_DAMAGED_PACKS } from '../engine/engine.driver.ts'
import { failureOf, packsOf } from '../engine/failure.rules.ts'
import { afterReading, nameOf, namesOf } from '../ledger/ledger.rules.ts'
import { onRepository } from '../waiting.ts'
import { missingMessage } from './target.rules.ts'

const MAX_LOGGED = 50
const REPAIR = 'No backups expire until you repair the target.'
const UNTIL_READABLE = 'No backups expire until that file has been replaced or deleted, or can be read again.'
const HEAL =
  'Run the jobs of the target, which may heal them. No space is freed until they heal, expire or are deleted.'

interface Options {
  readData?: CheckOptions['readData']
  isRepaired?: boolean
}

export type Verification = ReturnType<typeof createVerification>
export type Verdict = Awaited<ReturnType<Verification['check']>>

/** Checks a repository, and records what is damaged. */
export function createVerification(context: BackupContext, catalog: Catalog) {
  const { store, engine, ledger } = context

  const readingNoted = (before: TargetStatus, readData: Options['readData'], at: string): TargetStatus =>
    readData === undefined
      ? {}
      : {
          verifiedPart: readData.part,
          partsReadAt: afterReading(before.partsReadAt, readData, at),
        }

  const noteSuspects = async (targetId: string, packs: readonly string[], reason: string) => {
    const before = await store.statusOf(targetId)
    const damagedPacks = [...new Set([...(before.damagedPacks ?? []), ...packs])].slice(0, MAX_DAMAGED_PACKS)
    await store.noteStatus(targetId, { damage: before.damage ?? reason, damagedPacks })
  }

  return {
    async check(target: StoredTarget, task: TaskContext, { readData, isRepaired = false }: Options = {}) {
      const part = readData ? ` and part ${readData.part} of ${readData.of} of the data` : ''
      task.log(`Verifying the structure${part}`)
      const startedAt = new Date().toISOString()
      const { damagedPacks: suspects = [] } = await store.statusOf(target.id)
      const found = await onRepository(context, target, task, repository =>
        engine.check(repository, { readData }, task),
      ).catch(async (error: Error) => {
        // Every later check reads the pack again, so nothing expires while the disk fails at it.
        if (failureOf(error) === 'io_error' && packsOf(error).length > 0)
          await noteSuspects(target.id, packsOf(error), `${error.message} ${UNTIL_READABLE}`)
        throw error
      })
      const { problems, damagedBackups } = found
      const listed = await catalog.reread(target)
      const checked = new Set(found.backupIds)
      const isPartial = readData?.of !== 1 && !isRepaired && suspects.length >= MAX_DAMAGED_PACKS
      await ledger.noteCheck(target.id, { checked, damagedBackups, startedAt, isRepaired, isPartial })

      const entries = await ledger.entries(target.id)
      const known = new Map([...entries, ...listed].map(backup => [backup.id, backup]))
      const damaged = damagedBackups.flatMap(({ id, reason }) => {
        const backup = known.get(id)
        return backup === undefined ? [] : { ...backup, reason }
      })
      for (const line of problems.slice(0, MAX_LOGGED)) task.log(line)
      for (const backup of damaged.slice(0, MAX_LOGGED)) task.log(`${nameOf(backup)}: ${backup.reason}`)
      const repaired = new Set(entries.filter(entry => entry.isRepaired).map(({ id }) => id))
      const needsRepair = problems.length > 0 || (!isRepaired && damagedBackups.some(({ id }) => !repaired.has(id)))
      const findings = [
        ...(damaged.length > 0 ? [`Damaged backups: ${namesOf(damaged)}.`] : []),
        ...(damaged.length < damagedBackups.length ? ['A snapshot that is not the backup of a VM is damaged.'] : []),
        ...problems.slice(0, 1),
      ]
      const advice = target.config.readOnly ? [] : [needsRepair ? REPAIR : HEAL]
      const damage = findings.length > 0 ? [...findings, ...advice].join(' ') : null
      const before = await store.statusOf(target.id)
      await store.noteStatus(target.id, {
        ...readingNoted(before, readData, startedAt),
        verifiedAt: new Date().toISOString(),
        damage,
        damagedPacks: found.damagedPacks.slice(0, MAX_DAMAGED_PACKS),
      })
      const message = [damage, before.missing && missingMessage(before.missing)].filter(Boolean).join(' ')
      return {
        ...found,
        /** The backups of VMs among those that were checked. */
        backups: listed.filter(({ id }) => checked.has(id)),
        needsRepair: needsRepair || Boolean(before.missing),
        error: message ? new ApiError('verification_failed', `The repository is damaged. ${message}`) : undefined,
      }
    },

    /** For damage that a read has found. The next check finds out which other backups it affects. */
    async noteUnreadable(targetId: string, packs: readonly string[], backupId?: string): Promise<void> {
      await noteSuspects(
        targetId,
        packs,
        'A backup could not be read. Verify the target to find out which are damaged.',
      )
      if (backupId !== undefined) await ledger.noteDamage(targetId, backupId, 'Some of its data could not be read.')
    },
  }
}
