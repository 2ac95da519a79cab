import { z } from 'zod'
import { tryParseStored } from '../lib/parse-stored.ts'
import type { Kind, Scope } from './declarations.ts'
import { namesOf } from './keys.ts'
import type { Declaration } from './registry.ts'
import { declarationOf, isKind } from './registry.ts'

/** What the declarations say about a stored record. */

/** A record as it is stored, with all the fields that a newer version may have added. */
export interface RawRecord {
  /** The first segment of its key. */
  kind: string
  /** The rest of its key. */
  id: string
  value: unknown
  /** Its name has a key of its own. */
  isUnique: boolean
}

type Located = Omit<RawRecord, 'isUnique'>

export const pathOf = ({ kind, id }: Pick<RawRecord, 'kind' | 'id'>): string => `${kind}/${id}`

/** The part of a resource that every version can read. */
const Header = z.object({
  name: z.string().default(''),
  hostId: z.string().optional(),
  projectId: z.string().optional(),
})
export type Header = z.infer<typeof Header>

export const headerOf = (value: unknown): Header | undefined => Header.safeParse(value).data

/** The config in a stored value; undefined when only a newer version can read it. */
export function configOf<C>(kind: Kind<C>, value: unknown): C | undefined {
  const config = kind.flat ? value : (value as { config?: unknown } | undefined)?.config
  return tryParseStored(kind.config, config)
}

/** Whether each name has a key of its own. The names of other kinds are found by reading all of their records. */
export const hasNameKeys = (kind: Kind): boolean => kind.isOwned && kind.uniqueNames !== false

/** The prefix of the names that a resource's name must differ from; undefined if names need not be unique. */
export function namespaceOf<C>({ name, uniqueNames }: Kind<C>, config: C, projectId?: string): string | undefined {
  if (uniqueNames === false) return undefined
  return namesOf(name, projectId) + (uniqueNames === undefined ? '' : `${uniqueNames.within(config) ?? ''}/`)
}

/** Undefined for a record that is not a resource, or whose kind only a newer version knows. */
export function kindOf(record: Pick<RawRecord, 'kind' | 'id'>): Kind<unknown> | undefined {
  const declaration = declarationOf(pathOf(record))
  return declaration && isKind(declaration) ? declaration : undefined
}

/**
 * `follower`: it goes wherever another resource goes. Records of a newer version are treated as in all earlier versions,
 * which is why new kinds do not belong below `settings/`.
 */
export function scopeOf(record: Located): Scope | 'follower' {
  const scope = declarationOf(pathOf(record))?.scope
  if (scope !== undefined) return typeof scope === 'string' ? scope : 'follower'
  if (record.kind === 'settings') return 'host'
  return headerOf(record.value)?.hostId === undefined ? 'shared' : 'owner'
}

const ID_LENGTH = 36

/** The path of the resource that a record follows, if any. */
export function leaderOf(record: Located): string | undefined {
  const path = pathOf(record)
  const declaration: Declaration | undefined = declarationOf(path)
  if (declaration === undefined || typeof declaration.scope === 'string') return undefined
  const { follows } = declaration.scope
  if (typeof follows === 'string') return `${follows}/${path.slice(declaration.key.length).slice(0, ID_LENGTH)}`
  const value = tryParseStored(declaration.schema, record.value)
  const resource = value === undefined ? undefined : follows(value)
  return resource && pathOf(resource)
}

const matches = (pattern: unknown, value: unknown): boolean =>
  typeof pattern === 'object' && pattern !== null
    ? Object.entries(pattern).every(([name, each]) => matches(each, Object(value)[name]))
    : pattern === value

/** Whether all hosts use this resource although one of them owns it. It need not be readable for that. */
export const isSharedValue = ({ sharedIf }: Kind<unknown>, value: unknown): boolean =>
  sharedIf !== undefined && matches({ config: sharedIf }, value)

/** The prefix of the names that a record's name must differ from; undefined if it need not be unique. */
export function namespaceOfRecord(record: RawRecord): string | undefined {
  const projectId = headerOf(record.value)?.projectId
  if (record.isUnique) return namesOf(record.kind, projectId)
  const kind = kindOf(record)
  const config = kind === undefined || kind.isOwned ? undefined : configOf(kind, record.value)
  return kind && config !== undefined ? namespaceOf(kind, config, projectId) : undefined
}
