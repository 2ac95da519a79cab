import { z } from 'zod'
import { Id, Name, shownProject } from '../api/common.schema.ts'
import { ApiError } from '../api/errors.ts'
import type { Core } from '../api/ports.ts'
import { inProjectOf } from '../api/project-id.ts'
import type { Kind, Resource } from '../kinds/declarations.ts'
import type { KindStore, NewResource } from '../kinds/kind-store.ts'
import type { Task } from '../tasks/task.schema.ts'
import { type Adapted, AWAITING_VMS, followReferences, referredToBy } from './references.rules.ts'
import {
  blocked,
  entriesOf,
  findIn,
  inDependencyOrder,
  missing,
  planEach,
  readable,
  SavedName,
  settingKey,
} from './report.rules.ts'
import type { Named, PlannedSetting, RestoreRun, Restorer, Site } from './restorer.ts'

export type Saved<C> = Named & { config: C }

type Declared = Pick<Kind<never>, 'name' | 'noun' | 'restore' | 'inProjects'> & {
  readonly references?: Readonly<Record<string, { to: string }>>
}

/** A restorer with the names and the order that follow from the declaration of its kind. */
export function restorerFor(kind: Declared, parts: Partial<Restorer> & Pick<Restorer, 'save' | 'plan'>): Restorer {
  const { name, noun, restore, inProjects, references = {} } = kind
  if (typeof restore !== 'string') throw new TypeError(`${name} are declared as never restored`)
  return {
    kind: name,
    noun,
    section: `${noun.charAt(0).toUpperCase()}${noun.slice(1)}s`,
    topic: name,
    group: restore,
    after: [...(inProjects ? ['projects'] : []), ...Object.values(references).map(({ to }) => to)],
    ...parts,
  }
}

/** Blocks a setting whose project will not be here, and makes any other refer to its project. */
export function inItsProject({ projectId }: Named, site: Site, planned: PlannedSetting): PlannedSetting {
  if (projectId === undefined || planned.status !== 'missing') return planned
  if (site.idOf('projects', projectId) === undefined) return blocked(planned, 'Restore its project first.')
  return { ...planned, refersTo: [...(planned.refersTo ?? []), settingKey('projects', projectId)] }
}

/** Waits for a task that creates a setting, and throws its error. */
export async function taskSucceeded({ tasks }: Pick<Core, 'tasks'>, { id }: Task): Promise<void> {
  const { status, error } = await tasks.wait(id)
  if (status !== 'succeeded') throw new ApiError('unavailable', error?.message ?? 'Its task was cancelled.')
}

/** Where the restore of a kind differs from that of a plain one. */
export interface RestoreOptions<C> extends Partial<Pick<Restorer, 'topic' | 'after' | 'save'>> {
  /** Another resource of the same name is an obstacle instead of the counterpart, because ids grant access. */
  matchesByIdOnly?: boolean
  /** Replaces `followReferences`. */
  adapt?(saved: Saved<C>, site: Site): Adapted<C>
  /** Replaces the creation of the record. */
  create?(resource: Saved<C>, run: RestoreRun, site: Site): Promise<unknown>
}

/** Restores resources with their ids, through the store that also checks requests for them. */
export function kindRestorer<C, R extends Resource<C>>(
  { kind, store }: { kind: Kind<C>; store: Pick<KindStore<C, R>, 'list' | 'create'> },
  { matchesByIdOnly, adapt, create, ...parts }: RestoreOptions<NoInfer<C>> = {},
): Restorer {
  if (kind.secrets && !parts.save) throw new TypeError(`a report would contain the secrets of ${kind.name}`)
  const fields = { id: Id, name: kind.nameSchema ?? Name, ...shownProject, config: kind.config }
  const schema = z.strictObject(fields) as z.ZodType<Saved<C>>
  const isBuiltIn = ({ id }: Named) => kind.builtIn?.some(each => each.id === id) ?? false

  const planMissing = (saved: Saved<C>, site: Site): PlannedSetting => {
    const adapted = adapt?.(saved, site) ?? followReferences(kind, saved.config, site)
    if ('obstacle' in adapted) return blocked(saved, adapted.obstacle)
    const resource = { id: saved.id, name: saved.name, ...inProjectOf(saved), config: adapted.config }
    // The compiler does not relate `isOwned` to the type of the resource.
    const record = { ...resource, ...(kind.isOwned && { phase: 'ready', hostId: site.host.id }) } as NewResource<R>
    const planned = missing(saved, {
      notes: adapted.notes,
      refersTo: [...referredToBy(kind, saved.config), ...(adapted.refersTo ?? [])],
      create: async run => void (await (create ? create(resource, run, site) : store.create(record, AWAITING_VMS))),
    })
    return inItsProject(saved, site, planned)
  }

  return restorerFor(kind, {
    save: async () => (await store.list()).filter(each => !isBuiltIn(each)),
    ...parts,
    async plan(site) {
      const entries = entriesOf(site.report, parts.topic ?? kind.name)
      const existing = await store.list()
      const names = new Map(readable(entries, SavedName).map(each => [each.id, each]))
      const absent = new Map<string, Saved<C>>()
      const others = planEach({ entries, schema, existing }, saved => {
        absent.set(settingKey(kind.name, saved.id), saved)
        return []
      })
      const idOf: Site['idOf'] = (name, id) => {
        if (name !== kind.name) return site.idOf(name, id)
        return absent.has(settingKey(name, id)) ? id : findIn(existing, names.get(id) ?? { id, name: '' })?.id
      }
      const parentsFirst = inDependencyOrder([...absent.values()], ({ config }) =>
        referredToBy(kind, config).flatMap(key => absent.get(key) ?? []),
      )
      const isNamesake = ({ id, presentId = id }: PlannedSetting) => matchesByIdOnly && presentId !== id
      return [
        ...others
          .filter(each => !isBuiltIn(each))
          .map(each => (isNamesake(each) ? blocked(each, 'Another one has this name. Rename that one first.') : each)),
        ...parentsFirst.map(saved => planMissing(saved, { ...site, idOf })),
      ]
    },
  })
}
