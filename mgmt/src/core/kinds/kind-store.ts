import type { Logger } from 'pino'
import type { ResourceRef } from '../api/common.schema.ts'
import { ApiError, notFound } from '../api/errors.ts'
import { inProjectOf } from '../api/project-id.ts'
import type { EventHub } from '../events/event-hub.ts'
import type { Level } from '../level/level.ts'
import { newId } from '../lib/id.ts'
import { inTurns } from '../lib/in-turn.ts'
import { allocatedBy } from '../quotas/allocations.ts'
import { assertOwn, type Ownership } from '../store/own.ts'
import type { Entry, Store } from '../store/store.ts'
import type { Kind, Phase, Resource, ResourceOf, Scope, StoredRecord } from './declarations.ts'
import { keyOf } from './keys.ts'
import { codecOf, idsByName, type KindReader, readKind } from './kind-reader.ts'
import { claimName, releaseName, withArticle } from './names.ts'
import { addReferences, referTo, requireUnused } from './references.ts'
import { kindsNamed } from './registry.ts'
import { headerOf } from './scope.rules.ts'
import { changedMeanwhile, joinWrites, type Step, transact, type Write } from './transaction.ts'
import { isSameValue, withUnknownFields } from './unknown-fields.ts'
import { writeLimitOf } from './write-limits.ts'

export type NewResource<R> = Omit<R, 'id' | 'revision' | 'createdAt' | 'updatedAt'> & {
  /** Generated when absent. */
  id?: string
}

/** Fields to change; `owner: null` removes the owner. The last three only apply to resources that belong to a host. */
export interface RecordChange<C> {
  name?: string | undefined
  config?: C | undefined
  phase?: Phase | undefined
  hostId?: string | undefined
  owner?: ResourceRef | null | undefined
}

/** What the store of a kind needs of `Core`. The optional parts are required as the declaration says. */
export interface RecordKeeper extends Ownership {
  readonly store: Store
  readonly log: Pick<Logger, 'warn' | 'error'>
  readonly hostStore?: Store
  readonly events?: Pick<EventHub, 'resource'>
  readonly level?: Level
}

/** `ofAnyHost` allows a change of another host's resource, which is refused otherwise. */
export interface ChangeOptions {
  ofAnyHost?: boolean
  /** For rollbacks and recovery, which no quota and no loss may refuse. */
  ignoresLimits?: boolean
  /** Further records that `create` and `update` write in the same commit. */
  together?: Step
  /** The id of a resource that the same commit creates, and that can therefore be referred to. */
  createdId?: string
  /** A collection to which weak references may point in advance, because its resources come back with their ids. */
  awaited?: string
}

/**
 * The resources of one kind. Every method that changes something is one commit: complete when the promise resolves, and
 * without any effect when it rejects. Fields that only a newer version knows are never returned, and survive every
 * write. A resource must not change while its host works on it: `update` and `delete` throw `illegal_state` for those of
 * other hosts.
 */
export interface KindStore<C, R = StoredRecord<C>> extends KindReader<R> {
  /** Throws `not_found`. */
  require(id: string): Promise<R>
  /** Undefined unless exactly one resource has this name. */
  findByName(name: string, projectId?: string): Promise<R | undefined>
  /** Throws `name_taken`, `invalid_request` for a reference to nothing, and `illegal_state` below the kind's level. */
  create(resource: NewResource<R>, options?: Pick<ChangeOptions, 'together' | 'awaited'>): Promise<R>
  /**
   * A function gets the current resource, and is called again when that was changed in between. Throws `not_found`,
   * `etag_mismatch`, what `create` does, and `in_use` for the phase `deleting`.
   *
   * With `ifRevision`, the resource must have that revision, and keeps it if nothing changes. Without, the record is
   * always written, which keeps an earlier commit with an unknown outcome from taking effect later.
   */
  update(
    id: string,
    change: RecordChange<C> | ((current: R) => RecordChange<C>),
    ifRevision?: number,
    options?: ChangeOptions,
  ): Promise<R>
  /** Releases its name; does nothing when it does not exist. Throws `etag_mismatch` and `in_use`. */
  delete(id: string, ifRevision?: number, options?: ChangeOptions): Promise<void>
  /** The step of a transaction that creates a resource, with its former date if it comes back. It publishes no event. */
  creating(
    resource: NewResource<R> & { id: string; createdAt?: string },
    options?: Pick<ChangeOptions, 'createdId'>,
  ): Step
  /**
   * The step of a transaction that changes any fields of a resource of any host. No quota and no loss refuses it, and it
   * publishes no event.
   */
  rewriting(id: string, change: (current: R) => { [Field in keyof R]?: R[Field] | undefined }): Step
  /** The step of a transaction that changes the config of a resource. It publishes no event. */
  updating(id: string, change: (config: C) => C, options?: Pick<ChangeOptions, 'createdId'>): Step
  /** The step of a transaction that gives `current` to another project. It fails when `current` has changed. */
  transferring(current: R, projectId: string, config?: C): Step
  /** The step of a transaction that gives `current`, which has no owner, an unused id. It publishes no event. */
  changingId(current: R, id: string, config: C): Step
  /** The step of a transaction that deletes `current`. It fails when `current` has changed, and publishes no event. */
  deleting(current: R): Step
}

export interface KindStoreOptions<C, R> {
  /** May replace a config that was read with an equal one, to save memory. */
  intern?(config: C): C
  /**
   * Validates a resource right before each attempt to write it, and returns others of its kind that must not change
   * until then. For kinds without an owner, no name is added in between either, so it can enforce a limit.
   */
  check?(next: R, before: R | undefined): Promise<readonly R[] | undefined>
}

function needed<T>(part: T | undefined, kind: Kind): T {
  if (part === undefined) throw new TypeError(`the store of ${kind.name} lacks a part of the core`)
  return part
}

function withoutAwaited<C>(kind: Kind<C>, { awaited }: ChangeOptions = {}): Kind<C> {
  if (awaited === undefined) return kind
  const checked = Object.entries(kind.references ?? {}).filter(([, { to, weak }]) => !weak || to !== awaited)
  return { ...kind, references: Object.fromEntries(checked) }
}

export function openKind<C, S extends Scope>(
  keeper: RecordKeeper,
  kind: Kind<C, S>,
  { intern, check }: KindStoreOptions<C, ResourceOf<C, S>> = {},
): KindStore<C, ResourceOf<C, S>> {
  type R = ResourceOf<C, S>
  /** Owned and unowned resources take the same path; the latter lack these fields. */
  type Fields = Resource<C> & Partial<StoredRecord<C>>
  const store = kind.scope === 'host' ? needed(keeper.hostStore, kind) : keeper.store
  const events = kind.events === 'manual' ? undefined : needed(keeper.events, kind)
  const level = kind.since === undefined ? undefined : needed(keeper.level, kind)
  const codec = codecOf(store, kind, intern)
  const reader = readKind(store, kind)
  const publish = (id: string, change: 'created' | 'updated' | 'deleted') => events?.resource(kind.name, id, change)

  /** Revisions of the records that were skipped, to log each once. */
  const logged = new Map<string, number>()
  /** Without one of its own records, a host would take their files for leftovers, so that is an error. */
  const skip = ({ key, value, revision }: Entry, error: unknown) => {
    const hostId = headerOf(value)?.hostId
    if (kind.isOwned && (hostId === undefined || keeper.owns({ hostId }))) throw error
    if (logged.get(key) !== revision) keeper.log.warn({ err: error, key }, 'a record cannot be read, and is skipped')
    logged.set(key, revision)
  }

  const read = async (id: string) => {
    const entry = await store.get(keyOf(kind, id))
    if (entry === undefined) return codec.forget(id)
    try {
      return { stored: entry.value, current: codec.decode(entry) }
    } catch (error) {
      if (kind.isOwned) throw error
      skip(entry, error)
      return undefined
    }
  }
  const get = async (id: string) => codec.builtIn(id) ?? (await read(id))?.current
  const refuseBuiltIn = (id: string) => {
    const name = codec.builtIn(id)?.name
    if (name !== undefined)
      throw new ApiError('illegal_state', `The built-in ${kind.noun} "${name}" cannot be changed.`)
  }
  /** What is created for another resource belongs to the project of that one. */
  const projectFor = async ({ projectId, owner }: Partial<Fields>) => {
    const [ownerKind] = kindsNamed(owner?.kind ?? '')
    const header = owner && ownerKind?.inProjects && (await readKind(keeper.store, ownerKind).header(owner.id))
    return inProjectOf(header || { projectId })
  }

  const requireChangeable = ({ name, hostId, revision }: Fields, ifRevision?: number, options?: ChangeOptions) => {
    if (hostId !== undefined && !options?.ofAnyHost) assertOwn(keeper, { name, hostId })
    if (ifRevision !== undefined && revision !== ifRevision) throw changedMeanwhile()
  }
  const asRead = ({ id, revision }: Resource<C>) => ({ key: keyOf(kind, id), revision })

  const changed = (id: string, record?: Fields): Write => ({ changes: [{ kind, id, record }] })

  const writing = async (next: Fields, before?: Fields, stored?: unknown, options?: ChangeOptions): Promise<Write> => {
    level?.require(kind.since ?? 0, withArticle(kind.noun).replace('a', 'A'))
    const value = withUnknownFields(kind.schema, stored, codec.encode(next))
    const name = await claimName(store, kind, next, before)
    const others = (await check?.(next as R, before as R | undefined)) ?? []
    const { projectId } = next
    const isNewInProject = projectId !== undefined && projectId !== before?.projectId && kind.scope !== 'host'
    return joinWrites(
      { operations: [{ op: 'put', key: keyOf(kind, next.id), value }], reads: others.map(asRead) },
      name,
      await addReferences(store, withoutAwaited(kind, options), next.config, before?.config, options?.createdId),
      isNewInProject ? await referTo(store, 'projects', projectId, 'projectId') : {},
      next.phase === 'deleting' && before?.phase === 'ready' ? await requireUnused(store, kind, next) : {},
      options?.ignoresLimits
        ? {}
        : { allocations: await allocatedBy(store, kind, next, before), ...changed(next.id, next) },
      options?.ignoresLimits ? {} : ((await writeLimitOf(kind)?.(store, next, before)) ?? {}),
    )
  }

  /** Changes of unowned resources share a sentinel: in parallel, most of their attempts would fail. */
  const inTurn = inTurns()
  const commit = (step: Step): Promise<number | undefined> => {
    if (kind.isOwned) return transact(store, [step])
    return inTurn(() => transact(store, [step]))
  }

  return {
    ...reader,
    get,
    list: skipped =>
      codec.list((entry, error) => {
        skip(entry, error)
        skipped?.()
      }),

    async require(id) {
      const resource = await get(id)
      if (resource === undefined) throw notFound(kind.noun, id)
      return resource
    },

    async findByName(name, projectId) {
      const [id, another] = await idsByName(store, kind.name, name, projectId)
      return id === undefined || another !== undefined ? undefined : await get(id)
    },

    async create(resource, options) {
      const now = new Date().toISOString()
      const { projectId: _, ...fields } = resource
      const next = {
        ...fields,
        ...(kind.inProjects && (await projectFor(resource as Partial<Fields>))),
        id: resource.id ?? newId(),
        revision: 0,
        createdAt: now,
        updatedAt: now,
      } as unknown as R
      const revision = await commit(async () =>
        joinWrites(await writing(next, undefined, undefined, options), (await options?.together?.()) ?? {}, {
          conditions: [asRead(next)],
        }),
      )
      if (revision === undefined) throw new Error(`${kind.name} ${next.id} exists already`)
      publish(next.id, 'created')
      return { ...next, revision }
    },

    async update(id, change, ifRevision, options) {
      refuseBuiltIn(id)
      let result: Fields | undefined
      let isWritten = false
      const revision = await commit(async () => {
        const found = await read(id)
        if (found === undefined) throw notFound(kind.noun, id)
        const current: Fields = found.current
        requireChangeable(current, ifRevision, options)
        const wanted = typeof change === 'function' ? change(found.current) : change
        const { name = current.name, config = current.config, phase = current.phase, hostId = current.hostId } = wanted
        const owner = wanted.owner === null ? undefined : (wanted.owner ?? current.owner)
        const { owner: _, ...rest } = current
        const next = {
          ...rest,
          name,
          config,
          ...(kind.isOwned && phase && hostId && { phase, hostId }),
          ...(owner && { owner }),
        }
        isWritten = ifRevision === undefined || !isSameValue(next, current)
        result = isWritten ? { ...next, updatedAt: new Date().toISOString() } : current
        // Even without operations, the commit proves that this host's copy is current.
        return joinWrites(
          isWritten ? await writing(result, current, found.stored, options) : {},
          (await options?.together?.()) ?? {},
          {
            reads: [asRead(current)],
          },
        )
      })
      if (!isWritten) return result as R
      publish(id, 'updated')
      return { ...(result as R), revision } as R
    },

    creating: (resource, options) => async () => {
      const now = new Date().toISOString()
      const next = { createdAt: now, ...resource, revision: 0, updatedAt: now } as unknown as R
      return joinWrites(await writing(next, undefined, undefined, options), { conditions: [asRead(next)] })
    },

    rewriting: (id, change) => async () => {
      const found = await read(id)
      if (found === undefined) throw notFound(kind.noun, id)
      const { current, stored } = found
      const next = { ...current, ...change(current), updatedAt: new Date().toISOString() }
      return joinWrites(await writing(next, current, stored, { ignoresLimits: true }), { reads: [asRead(current)] })
    },

    updating: (id, change, options) => async () => {
      const found = await read(id)
      if (found === undefined) throw notFound(kind.noun, id)
      const current: Fields = found.current
      requireChangeable(current)
      const next = { ...current, config: change(current.config), updatedAt: new Date().toISOString() }
      return joinWrites(await writing(next, current, found.stored, options), { reads: [asRead(current)] })
    },

    changingId: (current, id, config) => async () => {
      const next = { ...current, id, config, revision: 0, updatedAt: new Date().toISOString() }
      return joinWrites(await writing(next, current, (await read(current.id))?.stored), {
        operations: [{ op: 'delete', key: keyOf(kind, current.id) }],
        conditions: [asRead(current), asRead(next)],
      })
    },

    transferring:
      (current, projectId, config = current.config) =>
      async () => {
        const { projectId: _, ...fields }: Fields = current
        const next = { ...fields, config, ...inProjectOf({ projectId }), updatedAt: new Date().toISOString() }
        const stored = (await read(current.id))?.stored
        return joinWrites(await writing(next, current, stored), { conditions: [asRead(current)] })
      },

    deleting: current => async () =>
      joinWrites(
        { operations: [{ op: 'delete', key: keyOf(kind, current.id) }], conditions: [asRead(current)] },
        changed(current.id),
        releaseName(kind, current),
        await requireUnused(store, kind, current),
      ),

    async delete(id, ifRevision, options) {
      refuseBuiltIn(id)
      if ((await read(id)) === undefined) return
      await commit(async () => {
        const current: Fields | undefined = await get(id)
        if (current === undefined) return {}
        requireChangeable(current, ifRevision, options)
        return joinWrites(
          { operations: [{ op: 'delete', key: keyOf(kind, id) }], reads: [asRead(current)] },
          options?.ignoresLimits ? {} : changed(id),
          releaseName(kind, current),
          // One that is being created or deleted cannot be kept.
          (current.phase ?? 'ready') === 'ready' ? await requireUnused(store, kind, current) : {},
        )
      })
      codec.forget(id)
      publish(id, 'deleted')
    },
  }
}

/**
 * The step of a transaction that gives a resource to another host, optionally with a new config that has the same
 * references. Throws `not_found`. The transaction fails when the resource is not at `ifRevision`.
 */
export function reassigning<C>(
  store: Store,
  kind: Kind<C, 'owner'>,
  id: string,
  { hostId, config, ifRevision }: { hostId: string; config?: C | undefined; ifRevision?: number | undefined },
): Step {
  return async () => {
    const key = keyOf(kind, id)
    const entry = await store.get(key)
    if (entry === undefined) throw notFound(kind.noun, id)
    const stored = entry.value as { config?: unknown }
    const value = {
      ...stored,
      hostId,
      ...(config && { config: withUnknownFields(kind.config, stored.config, config) }),
    }
    return {
      operations: [{ op: 'put', key, value }],
      reads: [{ key, revision: entry.revision }],
      conditions: ifRevision === undefined ? [] : [{ key, revision: ifRevision }],
    }
  }
}
