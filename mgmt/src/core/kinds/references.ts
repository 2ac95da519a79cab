import { ApiError } from '../api/errors.ts'
import type { Store } from '../store/store.ts'
import type { Kind, Referrer, Resource } from './declarations.ts'
import { keyOf, sentinelKey } from './keys.ts'
import { readKind } from './kind-reader.ts'
import { allKinds, collectionNamed, kindsNamed } from './registry.ts'
import { asItIs, joinWrites, type Write } from './transaction.ts'

/**
 * A reference and the deletion of its target exclude each other, also on different hosts. The commit that adds a
 * reference requires its target to be unchanged, and writes the sentinel of the target's kind; the commit that deletes
 * requires that sentinel to be unchanged.
 */

const nounOf = (collection: string) => collectionNamed(collection)?.noun ?? collection

async function findTarget(store: Store, collection: string, id: string) {
  for (const kind of kindsNamed(collection)) {
    const entry = await store.get(keyOf(kind, id))
    if (entry !== undefined && (entry.value as { phase?: unknown }).phase !== 'deleting') return entry
  }
  return undefined
}

/** The part of a commit for one new reference. Throws `invalid_request` when its target does not exist. */
export async function referTo(store: Store, to: string, id: string, field: string): Promise<Write> {
  if (kindsNamed(to).some(({ builtIn }) => builtIn?.some(each => each.id === id))) return {}
  const target = await findTarget(store, to, id)
  if (target === undefined)
    throw new ApiError('invalid_request', `There is no ${nounOf(to)} with the id ${id}.`, { details: { field } })
  return {
    operations: [{ op: 'put', key: sentinelKey('references', to), value: {} }],
    reads: [{ key: target.key, revision: target.revision }],
  }
}

/** The part of a commit for the references that `next` adds. Throws `invalid_request` when a target does not exist. */
export async function addReferences<C>(
  store: Store,
  kind: Kind<C>,
  next: C,
  before?: C,
  createdId?: string,
): Promise<Write> {
  const writes: Write[] = []
  for (const [field, reference] of Object.entries(kind.references ?? {})) {
    const { to, weak } = reference
    const known = new Set(before === undefined ? [] : reference.ids(before))
    for (const id of new Set(reference.ids(next))) {
      if (id === null || id === undefined || id === createdId || known.has(id)) continue
      const write = await referTo(store, to, id, field)
      if (!weak) writes.push(write)
    }
  }
  return joinWrites(...writes)
}

const MAX_NAMED = 5

export function inUse(name: string, users: readonly Referrer[]): ApiError {
  const named = users.slice(0, MAX_NAMED).map(user => `the ${nounOf(user.kind)} "${user.name}"`)
  const all = users.length > MAX_NAMED ? [...named, `${users.length - MAX_NAMED} more`] : named
  const message = `"${name}" is used by ${new Intl.ListFormat('en-GB').format(all)}. Remove it there first.`
  return new ApiError('in_use', message, { details: { usedBy: users } })
}

/** The resources whose weak references name this one. They do not keep it from being deleted. */
export async function weakReferrers(store: Store, kind: Kind, id: string): Promise<Referrer[]> {
  const users: Referrer[] = []
  for (const other of allKinds()) {
    const fields = Object.values(other.references ?? {}).filter(({ to, weak }) => to === kind.name && weak)
    for (const each of fields.length > 0 ? await readKind(store, other).list() : [])
      if (fields.some(field => field.ids(each.config).includes(id)))
        users.push({ kind: other.name, id: each.id, name: each.name })
  }
  return users
}

/** The part of a commit that deletes a resource, or begins to. Throws `in_use` while others refer to it. */
export async function requireUnused(store: Store, kind: Kind, { id, name }: Resource<unknown>): Promise<Write> {
  const referrers = allKinds().flatMap(other => {
    const fields = Object.values(other.references ?? {}).filter(({ to, weak }) => to === kind.name && !weak)
    return fields.length > 0 || (other.inProjects && kind.name === 'projects') ? [{ other, fields }] : []
  })
  if (referrers.length === 0) return {}
  // Before the records, so that a reference that is added in between fails the commit.
  const sentinel = await asItIs(store, sentinelKey('references', kind.name))
  const users: Referrer[] = []
  for (const { other, fields } of referrers) {
    for (const each of await readKind(store, other).list())
      if (each.projectId === id || (each.id !== id && fields.some(field => field.ids(each.config).includes(id))))
        users.push({ kind: other.name, id: each.id, name: each.name })
  }
  if (users.length > 0) throw kind.inUse?.(name, users) ?? inUse(name, users)
  return { reads: [sentinel] }
}
