import { allCollections, kindsNamed, singularOf } from '../kinds/registry.ts'

/** Which ids in a request refer to which collection, and so can be given as names. */

/** Fields and path segments that are not named after their collection. */
const ALIASES = new Map([
  ['networks', 'networks'],
  ['members', 'hosts'],
  ['diskId', 'disks'],
  ['nicId', 'nics'],
])

/** Tokens have names too, but are not declared as a kind. */
export const hasNames = (collection: string): boolean => collection === 'tokens' || kindsNamed(collection).length > 0

/** The collection whose singular ends the name of a field: `vmIds`, `cdromImageId`, `securityGroupId`. */
export function collectionNamedBy(field: string): string | undefined {
  const words = /^(.+)Ids?$/.exec(field)?.[1]?.replaceAll(/[A-Z]/g, letter => `-${letter.toLowerCase()}`)
  if (words === undefined) return undefined
  return allCollections()
    .filter(each => `-${words}`.endsWith(`-${singularOf(each)}`))
    .sort((a, b) => singularOf(b).length - singularOf(a).length)[0]?.name
}

/**
 * The collection that the ids in a field refer to, if its items have names. In a route of a kind, `url`, the references
 * that it declares come first.
 */
export function collectionOfField(field: string, url = ''): string | undefined {
  const declared = url
    .split('/')
    .flatMap(kindsNamed)
    .find(({ references = {} }) => Object.hasOwn(references, field))
  const collection = declared?.references?.[field]?.to ?? collectionNamedBy(field)
  return collection !== undefined && hasNames(collection) ? collection : ALIASES.get(field)
}

/** The same for a parameter of the route `url`: `:id` refers to the segment before it. */
export function collectionOfParameter(url: string, parameter: string): string | undefined {
  if (parameter !== 'id') return collectionOfField(parameter, url)
  const segment = /([^/]+)\/:id\b/.exec(url)?.[1] ?? ''
  return ALIASES.get(segment) ?? (hasNames(segment) ? segment : undefined)
}
