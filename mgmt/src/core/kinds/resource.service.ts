import { ApiError } from '../api/errors.ts'
import type { Principal } from '../api/http.ts'
import type { Core } from '../api/ports.ts'
import { type InProject, inProjectOf } from '../api/project-id.ts'
import { requireStoredShare } from '../shares/share.rules.ts'
import type { Kind, Resource, ResourceOf, Scope } from './declarations.ts'
import { type KindStore, type KindStoreOptions, type NewResource, openKind } from './kind-store.ts'

/** A resource that any host can store without doing anything else: it has no tasks, and no state to keep in order. */
export type PlainScope = Exclude<Scope, 'host'>

/** Requests carry the fields of the config beside the name. */
export type CreateBody<C> = C & { name: string }
export type UpdateBody<C> = { [K in keyof CreateBody<C>]?: CreateBody<C>[K] | undefined }

export interface ResourceRules<C, R, Item> extends Pick<KindStoreOptions<C, R>, 'check'> {
  /** How many there can be, with a share for each project if they are `inProjects`, and what to do when there are that many. */
  limit?: { max: number; advice: string }
  /** The resources as the API shows them, in the same order. */
  view(resources: R[]): Item[] | Promise<Item[]>
}

/** `Input` is the config in requests, if the service completes it. */
export interface ResourceService<C, R, Item, Input = C> {
  readonly kind: Kind<C>
  readonly store: KindStore<C, R>
  view(resources: R[]): Promise<Item[]>
  /** Those of this host, and those that belong to none. */
  list(): Promise<R[]>
  create(body: CreateBody<Input>, hostId?: string, by?: Principal): Promise<R>
  /** `before` is the resource as the client saw it. */
  update(before: R, body: UpdateBody<Input>, by?: Principal): Promise<R>
}

export type ResourceCore = Pick<Core, 'store' | 'events' | 'level' | 'log' | 'owns' | 'hostId'>

export function createResourceService<C extends object, S extends PlainScope, Item>(
  core: ResourceCore,
  kind: Kind<C, S>,
  { limit, check, view }: ResourceRules<C, ResourceOf<C, S>, Item>,
): ResourceService<C, ResourceOf<C, S>, Item> {
  type R = ResourceOf<C, S>
  const requireBelow = async ({ max, advice }: NonNullable<typeof limit>, added: R) => {
    if (kind.inProjects) return requireStoredShare(await store.list(), added, { max, advice, noun: kind.noun })
    if ((await store.ids()).length >= max)
      throw new ApiError('illegal_state', `The limit of ${max} ${kind.noun}s has been reached. ${advice}`)
  }
  const store: KindStore<C, R> = openKind(core, kind, {
    async check(next, before) {
      if (limit !== undefined && before === undefined) await requireBelow(limit, next)
      return await check?.(next, before)
    },
  })
  return {
    kind,
    store,
    view: async resources => (resources.length === 0 ? [] : await view(resources)),
    list: async () => (await store.list()).filter(resource => !('hostId' in resource) || core.owns(resource)),
    async create({ name, ...fields }, hostId = core.hostId) {
      const { projectId, ...others }: InProject = fields
      const config = kind.inProjects ? others : fields
      const ownership = kind.isOwned && { phase: 'ready', hostId }
      // The compiler does not relate `isOwned` to the scope.
      return await store.create({ name, projectId, config, ...ownership } as unknown as NewResource<R>)
    },
    async update(before, { name, ...fields }) {
      const given = Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))
      return await store.update(before.id, { name, config: { ...before.config, ...given } }, before.revision)
    },
  }
}

/** The usual view: the stored resource without its revision. */
export const asStored = <C>(resources: readonly Resource<C>[]) =>
  resources.map(({ id, name, projectId, config, createdAt, updatedAt }) => ({
    id,
    name,
    ...inProjectOf({ projectId }),
    config,
    createdAt,
    updatedAt,
  }))
