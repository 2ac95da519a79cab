import { isSameProject, projectIdOf } from '../api/project-id.ts'
import type { Kind, Phase, Resource } from '../kinds/declarations.ts'
import { readKind } from '../kinds/kind-reader.ts'
import { openRecords } from '../kinds/record-store.ts'
import { allKinds, kindsNamed } from '../kinds/registry.ts'
import { inSlices } from '../lib/in-slices.ts'
import type { Store } from '../store/store.ts'
import { heldSizeRecord, storageClaimRecord } from './quota.kind.ts'
import { amountsOf, atLeast, QUOTA_ITEMS, sumOf, times } from './quota.rules.ts'
import type { Amounts, QuotaItem } from './quota.schema.ts'

export interface Allocation {
  readonly projectId: string
  readonly amounts: Amounts
}

async function allocationsOf<C>(
  store: Store,
  { usage, usedBy }: Kind<C>,
  resource: Resource<C>,
  held: Amounts | undefined,
): Promise<Allocation[]> {
  const amounts = atLeast(amountsOf(usage, resource.config), held)
  const [kind] = usedBy ? kindsNamed(usedBy.kind) : []
  if (usedBy === undefined || kind === undefined) return [{ projectId: projectIdOf(resource), amounts }]
  const users = await Promise.all(usedBy.ids(resource.config).map(readKind(store, kind).header))
  return users.flatMap(user => (user ? { projectId: projectIdOf(user), amounts } : []))
}

/** By the ids of the VMs that have more than their settings say. */
export const heldSizes = async (store: Store) =>
  new Map((await openRecords(store, heldSizeRecord).listReadable()).map(({ id, value }) => [id, value]))

/** The resources of all hosts that use any of `items`, including those that are being created or deleted. */
export async function allocations(store: Store, items: readonly QuotaItem[]) {
  const found: (Allocation & { id: string; createdAt: string })[] = []
  const held = await heldSizes(store)
  for (const kind of allKinds().filter(({ usage }) => items.some(item => usage?.[item]))) {
    for await (const resource of inSlices(await readKind(store, kind).list(), 1_000))
      for (const each of await allocationsOf(store, kind, resource, held.get(resource.id)))
        found.push({ ...each, id: resource.id, createdAt: resource.createdAt })
  }
  return found
}

export const totalOf = (all: readonly Allocation[], projectId: string): Required<Amounts> =>
  sumOf(all.filter(each => each.projectId === projectId).map(each => each.amounts))

/** Uploads and exports, which are no resources of the shared store. */
async function storageClaims(store: Store): Promise<Allocation[]> {
  const claims = (await openRecords(store, storageClaimRecord).listReadable()).map(({ value }) => value)
  return claims
    .filter(({ expiresAt }) => Date.parse(expiresAt) > Date.now())
    .map(({ projectId, bytes }) => ({ projectId, amounts: { storageGiB: bytes / 2 ** 30 } }))
}

/** Reads all resources once, for the totals of any number of projects. */
export async function usedByEach(store: Store, items: readonly QuotaItem[] = QUOTA_ITEMS) {
  const all = [...(await allocations(store, items)), ...(await storageClaims(store))]
  const byProject = Map.groupBy(all, ({ projectId }) => projectId)
  return (projectId: string) => totalOf(byProject.get(projectId) ?? [], projectId)
}

export const usedBy = async (store: Store, projectId: string, items: readonly QuotaItem[] = QUOTA_ITEMS) =>
  (await usedByEach(store, items))(projectId)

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
  const held = before && (await openRecords(store, heldSizeRecord).get(next.id))?.value
  const added = await allocationsOf(store, kind, next, held)
  // One that is ready from the start was found in a pool: without a record, its data would be out of reach.
  if (before === undefined) return next.phase === 'ready' ? [] : added
  if (!isSameProject(before, next))
    return [...added, { projectId: projectIdOf(next), amounts: await dependantsOf(store, kind.name, next.id) }]
  if (before.phase === 'ready' && kind.hasGrownAlready?.(next.config)) return []
  const freed = await allocationsOf(store, kind, before, held)
  return [...added, ...freed.map(({ projectId, amounts }) => ({ projectId, amounts: times(amounts, -1) }))]
}
