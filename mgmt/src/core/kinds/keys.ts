import { DEFAULT_PROJECT_ID } from '../api/project-id.ts'
import type { Entry, Store } from '../store/store.ts'
import { type Declaration, declarationOf, ownsPrefix } from './registry.ts'

/** Prefix of everything that is stored. */
export const ALL_RECORDS = '/limiquantix/v1/'

type Keyed = Pick<Declaration, 'key'>

export const keyOf = ({ key }: Keyed, id = ''): string => `${ALL_RECORDS}${key}${id}`

export const idOf = (declaration: Keyed, key: string): string => key.slice(ALL_RECORDS.length + declaration.key.length)

/** False for the key of another declaration that starts with the same prefix. */
export const isKeyOf = (declaration: Keyed, key: string): boolean =>
  declarationOf(key.slice(ALL_RECORDS.length))?.key === declaration.key

/** The entries of a declaration whose ids start with `idPrefix`, in the order of their ids. */
export async function entriesOf(store: Store, declaration: Keyed, idPrefix = ''): Promise<readonly Entry[]> {
  const { entries } = await store.list(keyOf(declaration, idPrefix))
  return ownsPrefix(declaration.key) ? entries : entries.filter(({ key }) => isKeyOf(declaration, key))
}

const parsed = new WeakMap<Keyed, WeakMap<Entry, unknown>>()

/** What a declaration has made of the entries of a long list, which stay the same objects until they change. */
export function parsedEntries<T>(declaration: Keyed): WeakMap<Entry, T> {
  const known = parsed.get(declaration) ?? new WeakMap()
  parsed.set(declaration, known)
  return known as WeakMap<Entry, T>
}

export const NAMES = `${ALL_RECORDS}names/`

/** The prefix of the names of a kind in a project. Those of the default project are where earlier versions have them. */
export const namesOf = (kind: string, projectId = DEFAULT_PROJECT_ID): string =>
  projectId === DEFAULT_PROJECT_ID ? `${kind}/` : `${kind}/${projectId}/`

/** Holds the id of the resource with this name. */
export const nameKey = (kind: string, name: string, projectId?: string): string =>
  `${NAMES}${namesOf(kind, projectId)}${name.toLowerCase()}`

/**
 * A commit can only require that single keys are unchanged, not a range. So whatever adds a name of a kind, or a
 * reference to one of its resources, also writes this key, and whatever relies on having seen all of them requires it to
 * be unchanged.
 */
export const sentinelKey = (what: 'names' | 'references' | 'quotas', kind: string): string => `${NAMES}.${what}/${kind}`
