import type { Store } from '../store/store.ts'
import type { Kind, Resource } from './declarations.ts'
import type { Write } from './transaction.ts'

/** Throws, or returns its part of the commit. */
type WriteLimit<C> = (store: Store, next: Resource<C>, before: Resource<C> | undefined) => Promise<Write>

const limits = new Map<object, WriteLimit<never>>()

/** Limits every write of a kind, whichever feature makes it. A declaration is pure, and so cannot hold this itself. */
export const limitWrites = <C>(kind: Kind<C>, limit: WriteLimit<C>): void => void limits.set(kind, limit)

export const writeLimitOf = <C>(kind: Kind<C>) => limits.get(kind) as WriteLimit<C> | undefined
