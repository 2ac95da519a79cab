import { z } from 'zod'
import { isSameProject } from '../api/project-id.ts'
import { parseStored } from '../lib/parse-stored.ts'
import { follow } from '../store/follow.ts'
import type { Entry, Store } from '../store/store.ts'
import type { Kind, Resource, ResourceOf, Scope } from './declarations.ts'
import { entriesOf, idOf, isKeyOf, keyOf, nameKey, parsedEntries } from './keys.ts'
import type { FollowOptions } from './record-store.ts'
import { kindsNamed } from './registry.ts'
import type { Header } from './scope.rules.ts'
import { hasNameKeys, headerOf } from './scope.rules.ts'
import type { Step } from './transaction.ts'

type Stored = Omit<Entry, 'createRevision'>

/** Parsed resources by revision, shared by all readers of a store: several features read all VMs. */
const caches = new WeakMap<Store, Map<string, Map<string, Resource<unknown>>>>()

function cacheOf(store: Store, { key }: Kind): Map<string, Resource<unknown>> {
  const kinds = caches.get(store) ?? new Map()
  const cache = kinds.get(key) ?? new Map()
  caches.set(store, kinds.set(key, cache))
  return cache
}

/** Converts between stored values and resources. `intern` may replace a config with an equal one, to save memory. */
export function codecOf<C, S extends Scope>(store: Store, kind: Kind<C, S>, intern = (config: C) => config) {
  type R = ResourceOf<C, S>
  // The envelope is built from the declaration, so the compiler cannot check these types.
  const cache = cacheOf(store, kind) as Map<string, R>
  const listed = parsedEntries<R>(kind)
  const builtIn = (kind.builtIn ?? []) as R[]

  /** Throws for a record that this version cannot read. */
  const decode = (entry: Stored): R => {
    const [id, { revision }] = [idOf(kind, entry.key), entry]
    const known = cache.get(id)
    if (known?.revision === revision) return known
    const { format: _, name, projectId, createdAt, updatedAt, ...fields } = parseStored(kind.schema, entry.value)
    const { config, ...ownership } = kind.flat ? { config: fields } : fields
    if (projectId !== undefined) Object.assign(ownership, { projectId })
    const record = { id, revision, name, config: intern(config as C), ...ownership, createdAt, updatedAt } as R
    cache.set(id, record)
    return record
  }

  return {
    decode,
    readable(entry: Stored): R | undefined {
      try {
        return decode(entry)
      } catch {
        return undefined
      }
    },
    encode({ id: _, revision: _revision, config, ...fields }: Resource<C>): Record<string, unknown> {
      return { format: 1, ...fields, ...(kind.flat ? config : { config }) }
    },
    builtIn: (id: string) => builtIn.find(each => each.id === id),
    forget: (id: string) => void cache.delete(id),
    /** All resources in order of creation. `unreadable` is called for each that is left out, and may throw. */
    async list(unreadable: (entry: Entry, error: unknown) => void): Promise<R[]> {
      const records: R[] = []
      for (const entry of (await store.list(keyOf(kind))).entries) {
        const known = listed.get(entry)
        if (known !== undefined) records.push(known)
        if (known !== undefined || !isKeyOf(kind, entry.key)) continue
        try {
          const record = decode(entry)
          listed.set(entry, record)
          records.push(record)
        } catch (error) {
          unreadable(entry, error)
        }
      }
      if (cache.size > records.length) {
        const alive = new Set(records.map(record => record.id))
        for (const id of cache.keys()) if (!alive.has(id)) cache.delete(id)
      }
      return builtIn.length === 0 ? records : [...builtIn, ...records]
    },
  }
}

/** Read access to the resources of a kind on all hosts, for any feature. */
export interface KindReader<R> {
  /** Undefined also for one that only a newer version can read. */
  get(id: string): Promise<R | undefined>
  /** In order of creation, without those that only a newer version can read, for which `skipped` is called. */
  list(skipped?: () => void): Promise<R[]>
  /** These three include those that only a newer version can read. */
  has(id: string): Promise<boolean>
  ids(): Promise<string[]>
  header(id: string): Promise<(Header & { revision: number }) | undefined>
  /** Reports every id, and again whenever any host changes or deletes (no revision) a resource. */
  follow(tell: (id: string, revision: number | undefined) => void, options: FollowOptions): Promise<void>
  /** A step of `transact` that requires a resource to be at `revision`; 0 if it must not exist. */
  unchanged(id: string, revision: number): Step
}

export function readKind<C, S extends Scope>(store: Store, kind: Kind<C, S>): KindReader<ResourceOf<C, S>> {
  const codec = codecOf(store, kind)
  return {
    async get(id) {
      const entry = await store.get(keyOf(kind, id))
      if (entry === undefined) return codec.builtIn(id) ?? codec.forget(id)
      return codec.readable(entry)
    },
    list: skipped => codec.list(() => skipped?.()),
    has: async id => codec.builtIn(id) !== undefined || (await store.get(keyOf(kind, id))) !== undefined,
    ids: async () => (await entriesOf(store, kind)).map(({ key }) => idOf(kind, key)),
    async header(id) {
      const entry = await store.get(keyOf(kind, id))
      const header = headerOf(entry?.value)
      return entry && header && { ...header, revision: entry.revision }
    },
    unchanged: (id, revision) => () => ({ conditions: [{ key: keyOf(kind, id), revision }] }),
    async follow(tell, options) {
      const note = (key: string, _value: unknown, revision?: number) => {
        if (!isKeyOf(kind, key)) return
        if (revision === undefined) codec.forget(idOf(kind, key))
        tell(idOf(kind, key), revision)
      }
      await follow(store, keyOf(kind), note, options)
    },
  }
}

/**
 * Reports every resource of a kind, and again whenever one changes; `undefined` for one that is deleted or cannot be
 * read. Resolves when all were reported once.
 */
export async function followKind<C, S extends Scope>(
  store: Store,
  kind: Kind<C, S>,
  tell: (id: string, resource: ResourceOf<C, S> | undefined) => void,
  options: FollowOptions,
): Promise<void> {
  const { readable } = codecOf(store, kind)
  for (const resource of kind.builtIn ?? []) tell(resource.id, resource as ResourceOf<C, S>)
  const note = (key: string, value: unknown, revision?: number) => {
    if (isKeyOf(kind, key))
      tell(idOf(kind, key), revision === undefined ? undefined : readable({ key, value, revision }))
  }
  await follow(store, keyOf(kind), note, options)
}

/**
 * The ids of the resources of a collection that have this name in a project, ignoring case. There can be several only if the names
 * are not unique per kind, as with folders.
 */
export async function idsByName(store: Store, collection: string, name: string, projectId?: string): Promise<string[]> {
  const found = kindsNamed(collection).map(async kind => {
    if (hasNameKeys(kind))
      return z.string().safeParse((await store.get(nameKey(collection, name, projectId)))?.value).data ?? []
    const all = await readKind(store, kind).list()
    return all
      .filter(each => each.name.toLowerCase() === name.toLowerCase() && isSameProject(each, { projectId }))
      .map(({ id }) => id)
  })
  return (await Promise.all(found)).flat()
}
