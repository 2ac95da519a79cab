import { ApiError } from '../api/errors.ts'
import type { Store } from '../store/store.ts'
import type { Collection, Kind, Resource } from './declarations.ts'
import { nameKey, sentinelKey } from './keys.ts'
import { readKind } from './kind-reader.ts'
import { kindsNamed } from './registry.ts'
import { hasNameKeys, namespaceOf } from './scope.rules.ts'
import { asItIs, type Write } from './transaction.ts'

export const withArticle = (noun: string): string => `${/^([aeiou]|NVMe)/i.test(noun) ? 'an' : 'a'} ${noun}`

export const nameTaken = ({ noun }: Pick<Collection, 'noun'>, name: string) =>
  new ApiError('name_taken', `There is already ${withArticle(noun)} named "${name}". Choose another name.`, {
    details: { name },
  })

function qualifiedName<C>(kind: Kind<C>, { name, config, projectId }: Resource<C>): string | undefined {
  const namespace = namespaceOf(kind, config, projectId)
  return namespace && namespace + name.toLowerCase()
}

/**
 * The part of a commit that keeps a new or changed name unique. Throws `name_taken`. Kinds without an owner have no name
 * keys: earlier versions also write their records, and would not maintain them.
 */
export async function claimName<C>(
  store: Store,
  kind: Kind<C>,
  next: Resource<C>,
  before?: Resource<C>,
): Promise<Write> {
  const wanted = qualifiedName(kind, next)
  if (wanted === undefined || (before !== undefined && wanted === qualifiedName(kind, before))) return {}
  const { indexed = [], scanned = [] } = Object.groupBy(kindsNamed(kind.name), each =>
    hasNameKeys(each) ? 'indexed' : 'scanned',
  )
  const [key, sentinel] = [nameKey(kind.name, next.name, next.projectId), sentinelKey('names', kind.name)]
  // Before the records, so that a name that is added in between fails the commit.
  const reads = scanned.length > 0 ? [await asItIs(store, sentinel)] : []
  for (const other of scanned) {
    const all = await readKind(store, other).list()
    if (all.some(each => each.id !== next.id && qualifiedName(other, each) === wanted)) throw nameTaken(kind, next.name)
  }
  if (indexed.length > 0) {
    // The copy of this host may not know yet that the name was released.
    const isFree = (await store.get(key)) === undefined || (await store.commit([], [{ key, revision: 0 }])).ok
    if (!isFree) throw nameTaken(kind, next.name)
    reads.push({ key, revision: 0 })
  }
  return {
    reads,
    operations: [
      ...(scanned.length > 0 ? [{ op: 'put', key: sentinel, value: {} } as const] : []),
      ...((before && releaseName(kind, before).operations) ?? []),
      ...(hasNameKeys(kind) ? [{ op: 'put', key, value: next.id } as const] : []),
    ],
  }
}

export const releaseName = (kind: Kind, { name, projectId }: Resource<unknown>): Write =>
  hasNameKeys(kind) ? { operations: [{ op: 'delete', key: nameKey(kind.name, name, projectId) }] } : {}

/**
 * The part of a commit that adds a value which has to be unique like a name, such as an address. Get it before reading the
 * others: the commit is repeated if one is added in between.
 */
export async function claimAmong(store: Store, what: string): Promise<Write> {
  const key = sentinelKey('names', what)
  return { operations: [{ op: 'put', key, value: {} }], reads: [await asItIs(store, key)], isContended: true }
}
