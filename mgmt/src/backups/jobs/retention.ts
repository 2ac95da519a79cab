import { checkLoss } from '../../core/loss/check-loss.ts'
import type { Loss } from '../../core/loss/loss.schema.ts'
import { type BackupContext, messageOf } from '../backup.context.ts'
import type { StoredJob, StoredTarget } from '../backup.kind.ts'
import type { Backup } from '../catalog/backup.schema.ts'
import type { Catalog } from '../catalog/catalog.ts'
import { namesOf } from '../ledger/ledger.rules.ts'
import { expiryOn, type Retaining } from '../targets/expiry.rules.ts'
import { keepsLessOn } from './retention.rules.ts'

export const retainingOf = async ({ store, ports }: BackupContext): Promise<Retaining> => ({
  jobs: await store.jobs.list(),
  disks: new Map((await store.vms.list()).map(({ id, config }) => [id, config.disks])),
  neededIds: new Set((await ports.vmBackups.neededBackups()).map(({ backupId }) => backupId)),
  now: Date.now(),
})

/** Marks the backups that the next maintenance deletes. They have to be all that their targets have of their VMs. */
export async function withExpiry(context: BackupContext, backups: readonly Backup[]): Promise<Backup[]> {
  const retaining = await retainingOf(context)
  const byTarget = Map.groupBy(backups, ({ backupTargetId }) => backupTargetId)
  const maintained = (await context.store.targets.list()).filter(({ config }) => !config.readOnly)
  const expired = new Set(maintained.flatMap(({ id }) => expiryOn(id, byTarget.get(id) ?? [], retaining).expired))
  return backups.map(backup => ({ ...backup, expires: expired.has(backup) || undefined }))
}

/** States as lost the backups that only expire because a job changes from `before` to `after`. */
export async function checkRetention(context: BackupContext, catalog: Catalog, before: StoredJob, after: StoredJob) {
  const lostOn = async (target: StoredTarget): Promise<Loss[]> => {
    const resource = { kind: 'backup-targets', id: target.id, name: target.name }
    try {
      const [backups, retaining] = [await catalog.soon(target), await retainingOf(context)]
      const expiredWith = (job: StoredJob) => expiryOn(target.id, backups, { ...retaining, jobs: [job] }).expired
      const anyway = new Set(expiredWith(before))
      const lost = expiredWith(after).filter(backup => !anyway.has(backup))
      if (lost.length === 0) return []
      const all = backups.filter(({ backupJobId }) => backupJobId === after.id).length
      const message = `The next maintenance of "${target.name}" would delete ${lost.length} of the ${all} backups of "${after.name}": ${namesOf(lost)}.`
      return [{ kind: 'data', resource, message }]
    } catch (error) {
      const message = `"${target.name}" cannot be read, so any number of backups of "${after.name}" may expire. ${messageOf(context, error)}`
      return [{ kind: 'data', resource, message }]
    }
  }
  const affected = (await context.store.targets.list()).filter(({ id }) => keepsLessOn(id, before, after))
  checkLoss({ losses: (await Promise.all(affected.map(lostOn))).flat() })
}
