import { notFound } from '../core/api/errors.ts'
import type { Core } from '../core/api/ports.ts'
import { readKind } from '../core/kinds/kind-reader.ts'
import { openRecords } from '../core/kinds/record-store.ts'
import { changedMeanwhile, transact } from '../core/kinds/transaction.ts'
import { usedBy } from '../core/quotas/allocations.ts'
import { quotaRecord, quotaRecordOf } from '../core/quotas/quota.kind.ts'
import { type ProjectQuota, QuotaLimits } from '../core/quotas/quota.schema.ts'
import { quotaSentinelKey } from '../core/quotas/within-quota.ts'
import { projectKind } from '../model/projects/project.kind.ts'

export type QuotaService = ReturnType<typeof createQuotaService>

/** Reads and sets quotas. Commits enforce them: `core/quotas/`. */
export function createQuotaService({ store, events }: Pick<Core, 'store' | 'events'>) {
  const projects = readKind(store, projectKind)
  const quotas = openRecords(store, quotaRecord)
  return {
    async get(id: string): Promise<{ quota: ProjectQuota; revision: number }> {
      if ((await projects.get(id)) === undefined) throw notFound(projectKind.noun, id)
      const { value = QuotaLimits.parse({}), revision = 0 } =
        (await openRecords(store, quotaRecordOf(id)).get(id)) ?? {}
      return { quota: { config: value, state: await usedBy(store, id) }, revision }
    },

    /** Resolves with the new revision. Limits may be below what is used. */
    async set(id: string, limits: QuotaLimits, ifRevision: number): Promise<number> {
      const revision = await openRecords(store, quotaRecordOf(id)).put(id, limits, ifRevision)
      if (revision === undefined) throw changedMeanwhile()
      events.resource(projectKind.name, id, 'updated')
      return revision
    },

    /** Those of deleted projects. */
    async removeOrphans(): Promise<void> {
      for (const id of await quotas.ids()) {
        if ((await projects.get(id)) !== undefined) continue
        await transact(store, [
          projects.unchanged(id, 0),
          quotas.deleting(id),
          () => ({ operations: [{ op: 'delete', key: quotaSentinelKey(id) }] }),
        ])
      }
    },
  }
}
