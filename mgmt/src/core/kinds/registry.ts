import type { Collection, Kind, RecordType } from './declarations.ts'

/** Everything that was declared. A declaration registers itself when its module is loaded. */

export type Declaration = Kind | RecordType

const declarations = new Map<string, Declaration>()
const collections = new Map<string, Collection>()
/** Longest first, so that `acme-state-` is found before `acme-`. */
let prefixes: string[] = []

export const isKind = (declaration: Declaration): declaration is Kind => 'isOwned' in declaration
export const isPrefix = (key: string): boolean => key.endsWith('-') || key.endsWith('/')

export function register<D extends Declaration>(declaration: D): D {
  const { key } = declaration
  if (!/^(?!names\/)[a-z-]+\/[a-z-]*$/.test(key)) throw new TypeError(`"${key}" is not a valid key`)
  if (declarations.has(key)) throw new TypeError(`"${key}" is declared twice`)
  declarations.set(key, declaration)
  prefixes = [...declarations.keys()].filter(isPrefix).sort((a, b) => b.length - a.length)
  return declaration
}

export function registerCollection(collection: Collection): Collection {
  if (!collections.has(collection.name)) collections.set(collection.name, collection)
  return collection
}

export const allDeclarations = (): Declaration[] => [...declarations.values()]
export const allKinds = (): Kind[] => allDeclarations().filter(isKind)
export const kindsNamed = (name: string): Kind[] => allKinds().filter(kind => kind.name === name)
export const allCollections = (): Collection[] => [...collections.values()]
export const collectionNamed = (name: string): Collection | undefined => collections.get(name)

/** The declaration of a path below the root of the store. Undefined for records of a newer version. */
export const declarationOf = (path: string): Declaration | undefined =>
  declarations.get(path) ?? declarations.get(prefixes.find(prefix => path.startsWith(prefix)) ?? '')
