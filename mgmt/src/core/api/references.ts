import { kindsNamed } from '../kinds/registry.ts'

/** Which ids in a request refer to which collection, and so can be given as names. */

/** `networkId`, `cdromImageId`, `vmIds`. */
const ID_FIELD = /(?:^|(?<=[a-z])(?=[A-Z]))([A-Za-z][a-z]*)Ids?$/

/** Fields and path segments that are not named after their collection. */
const ALIASES = new Map([
  ['parentId', 'folders'],
  ['networks', 'networks'],
  ['members', 'hosts'],
])

/** Collections with names that are not declared as kinds. */
const UNDECLARED = new Set(['tokens', 'disks', 'nics'])

const ifNamed = (collection: string): string | undefined =>
  UNDECLARED.has(collection) || kindsNamed(collection).length > 0 ? collection : undefined

/** The collection that the ids in a field refer to, if its items have names. */
export function collectionOfField(field: string): string | undefined {
  const noun = ID_FIELD.exec(field)?.[1]
  return ALIASES.get(field) ?? (noun === undefined ? undefined : ifNamed(`${noun.toLowerCase()}s`))
}

/** The same for a parameter of the route `url`: `:id` refers to the segment before it. */
export function collectionOfParameter(url: string, parameter: string): string | undefined {
  if (parameter !== 'id') return collectionOfField(parameter)
  const segment = /([^/]+)\/:id\b/.exec(url)?.[1] ?? ''
  return ALIASES.get(segment) ?? ifNamed(segment)
}
