import { isSameProject, projectIdOf } from '../api/project-id.ts'
import type { Kind, Phase, Resource } from '../kinds/declarations.ts'
import { readKind } from '../kinds/kind-reader.ts'
import { allKinds, kindsNamed } from '../kinds/registry.ts'
import type { Store } from '../store/store.ts'
import { amountsOf, QUOTA_ITEMS, sumOf, times } from './quota.rules.ts'
import type { Amounts, QuotaItem } from './quota.schema.ts'

export interface Allocation {
  readonly projectId: string
  readonly amounts: Amounts
}

async function allocationsOf<C>(
  store: Store,
  { usage, usedBy }: Kind<C>,
  resource: Resource<C>,
): Promise<Allocation[]> {
  const amounts = amountsOf(usage, resource.config)
  const [kind] = usedBy ? kindsNamed(usedBy.kind) : []
  if (usedBy === undefined || kind === undefined) return [{ projectId: projectIdOf(resource), amounts }]
  const users = await Promise.all(usedBy.ids(resource.config).map(readKind(store, kind).header))
  return users.flatMap(user => (user ? { projectId: projectIdOf(user), amounts } : []))
}

/** The resources of all hosts that use any of `items`, including those that are being created or deleted. */
export async function allocations(store: Store, items: readonly QuotaItem[]) {
  const found: (Allocation & { createdAt: string })[] = []
  for (const kind of allKinds().filter(({ usage }) => items.some(item => usage?.[item]))) {
    for (const resource of await readKind(store, kind).list())
      for (const each of await allocationsOf(store, kind, resource))
        found.push({ ...each, createdAt: resource.createdAt })
  }
  return found
}

export const totalOf = (all: readonly Allocation[], projectId: string): Required<Amounts> =>
  sumOf(all.filter(each => each.projectId === projectId).map(each => each.amounts))

export const usedBy = async (store: Store, projectId: string, items: readonly QuotaItem[] = QUOTA_ITEMS) =>
  totalOf(await allocations(store, items), projectId)

/** What follows a resource to another project, such as the snapshots of a VM. */
async function dependantsOf(store: Store, collection: string, id: string): Promise<Amounts> {
  const found: Amounts[] = []
  for (const kind of allKinds()) {
    if (kind.usedBy?.kind !== collection) continue
    for (const { config } of await readKind(store, kind).list())
      for (const userId of kind.usedBy.ids(config)) if (userId === id) found.push(amountsOf(kind.usage, config))
  }
  return sumOf(found)
}

/** What a write adds to projects, and, as negative amounts, what it frees. */
export async function allocatedBy<C>(
  store: Store,
  kind: Kind<C>,
  next: Resource<C> & { phase?: Phase },
  before: (Resource<C> & { phase?: Phase }) | undefined,
): Promise<Allocation[]> {
  if (kind.usage === undefined) return []
  const added = await allocationsOf(store, kind, next)
  // One that is ready from the start was found in a pool: without a record, its data would be out of reach.
  if (before === undefined) return next.phase === 'ready' ? [] : added
  if (!isSameProject(before, next))
    return [...added, { projectId: projectIdOf(next), amounts: await dependantsOf(store, kind.name, next.id) }]
  if (before.phase === 'ready' && kind.hasGrownAlready?.(next.config)) return []
  const freed = await allocationsOf(store, kind, before)
  return [...added, ...freed.map(({ projectId, amounts }) => ({ projectId, amounts: times(amounts, -1) }))]
}
