import { type InProject, projectIdOf } from '../api/project-id.ts'
import { keyOf, sentinelKey } from '../kinds/keys.ts'
import type { Write } from '../kinds/transaction.ts'
import { parseStored } from '../lib/parse-stored.ts'
import type { Store } from '../store/store.ts'
import { type Allocation, totalOf, usedBy } from './allocations.ts'
import { quotaRecordOf } from './quota.kind.ts'
import { QUOTA_ITEMS, quotaExceeded } from './quota.rules.ts'
import { type Amounts, QuotaLimits } from './quota.schema.ts'

export const quotaSentinelKey = (projectId: string): string => sentinelKey('quotas', projectId)

async function withinQuota(store: Store, projectId: string, wanted: Amounts): Promise<Write> {
  if (Object.values(wanted).every(amount => amount <= 0)) return {}
  const key = keyOf(quotaRecordOf(projectId), projectId)
  const entry = await store.get(key)
  const quota = { key, revision: entry?.revision ?? 0 }
  const limits = entry && parseStored(QuotaLimits, entry.value)
  const claims = QUOTA_ITEMS.flatMap(item => {
    const [limit, requested] = [limits?.[item] ?? null, wanted[item] ?? 0]
    return limit !== null && requested > 0 ? [{ item, limit, requested }] : []
  })
  if (claims.length === 0) return { reads: [quota] }
  // Before the resources, so that one that is added in between fails the commit.
  const sentinel = quotaSentinelKey(projectId)
  const revision = (await store.get(sentinel))?.revision ?? 0
  const used = await usedBy(
    store,
    projectId,
    claims.map(({ item }) => item),
  )
  const exceeded = claims.find(({ item, limit, requested }) => used[item] + requested > limit)
  if (exceeded !== undefined) throw quotaExceeded({ ...exceeded, used: used[exceeded.item] })
  return {
    operations: [{ op: 'put', key: sentinel, value: {} }],
    reads: [quota, { key: sentinel, revision }],
    isContended: true,
  }
}

/**
 * The parts of a commit that keep projects within their quotas. Each such commit writes the sentinel of its project and
 * requires it to be unchanged, so of two hosts that have counted the same resources, one has to count again.
 */
export const withinQuotas = (store: Store, added: readonly Allocation[]): Promise<Write[]> =>
  Promise.all([...new Set(added.map(each => each.projectId))].map(id => withinQuota(store, id, totalOf(added, id))))

/** Throws `quota_exceeded` before work begins whose later commits would. It reserves nothing. */
export async function checkQuota(store: Store, owner: InProject, wanted: Amounts): Promise<void> {
  await withinQuota(store, projectIdOf(owner), wanted)
}
