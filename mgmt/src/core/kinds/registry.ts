import type { Collection, Kind, RecordType } from './declarations.ts'

/** Everything that was declared. A declaration registers itself when its module is loaded. */

export type Declaration = Kind | RecordType

const declarations = new Map<string, Declaration>()
const kindsByName = new Map<string, readonly Kind[]>()
const collections = new Map<string, Collection>()
/** By their first segment, longest first, so that `acme-state-` is found before `acme-`. */
let prefixes = new Map<string, string[]>()

const firstSegment = (path: string) => path.slice(0, path.indexOf('/'))

export const isKind = (declaration: Declaration): declaration is Kind => 'isOwned' in declaration
const isPrefix = (key: string): boolean => key.endsWith('-') || key.endsWith('/')

export function register<D extends Declaration>(declaration: D): D {
  const { key } = declaration
  if (!/^(?!names\/)[a-z-]+\/[a-z-]*$/.test(key)) throw new TypeError(`"${key}" is not a valid key`)
  if (declarations.has(key)) throw new TypeError(`"${key}" is declared twice`)
  declarations.set(key, declaration)
  if (isKind(declaration)) kindsByName.set(declaration.name, [...kindsNamed(declaration.name), declaration])
  const sorted = [...declarations.keys()].filter(isPrefix).sort((a, b) => b.length - a.length)
  prefixes = Map.groupBy(sorted, firstSegment)
  return declaration
}

export function registerCollection(collection: Collection): Collection {
  if (!collections.has(collection.name)) collections.set(collection.name, collection)
  return collection
}

export const allDeclarations = (): Declaration[] => [...declarations.values()]
export const allKinds = (): Kind[] => [...declarations.values()].filter(isKind)
export const kindsNamed = (name: string): readonly Kind[] => kindsByName.get(name) ?? []
export const allCollections = (): Collection[] => [...collections.values()]
export const collectionNamed = (name: string): Collection | undefined => collections.get(name)
export const singularOf = ({ name, singular }: Pick<Collection, 'name' | 'singular'>): string =>
  singular ?? name.slice(0, -1)

/** The declaration of a path below the root of the store. Undefined for records of a newer version. */
export function declarationOf(path: string): Declaration | undefined {
  const prefix = prefixes.get(firstSegment(path))?.find(each => path.startsWith(each))
  return declarations.get(path) ?? declarations.get(prefix ?? '')
}

/** Whether every path that begins with this key is its own. */
export const ownsPrefix = (key: string): boolean =>
  isPrefix(key) && ![...declarations.keys()].some(other => other !== key && other.startsWith(key))
