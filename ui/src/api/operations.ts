import type { Operations } from '../../../mgmt/api-types.ts'

/* What the compiler knows about a request from its method and path. */

export type Method = keyof Operations
/** As in the OpenAPI document, without `/api/v1`: `/vms/{id}`. */
export type Path<M extends Method> = keyof Operations[M] & string

/** The paths whose operation fits `Shape`. */
export type PathWith<M extends Method, Shape> = {
  [P in Path<M>]: Operations[M][P] extends Shape ? P : never
}[Path<M>]

type Part<Operation, Name extends string> = Operation extends Record<Name, infer Value> ? Value : never

/** `params`, `query`, `body`, `ifMatch` and `idempotencyKey`, as far as the operation takes them. */
export type RequestOf<M extends Method, P extends Path<M>> = Part<Operations[M][P], 'request'>
export type ResponseOf<M extends Method, P extends Path<M>> = Part<Operations[M][P], 'response'>

export type ListPath = PathWith<'GET', { response: { items: unknown[] } }>
export type PagedPath = PathWith<'GET', { response: { items: unknown[]; total: number } }>
export type TaggedPath = PathWith<'GET', { response: object; etag: true }>
export type ItemOf<P extends ListPath> = ResponseOf<'GET', P> extends { items: (infer Item)[] } ? Item : never

/** The last argument of a function, which may be left out if nothing in it is required. */
export type Last<Options> = Record<never, never> extends Options ? [options?: Options] : [options: Options]
export type Options<M extends Method, P extends Path<M>> = Last<RequestOf<M, P> & { signal?: AbortSignal }>

/** The parts of a request that go into its URL. */
export type UrlParts<M extends Method, P extends Path<M>> = Omit<RequestOf<M, P>, 'body' | 'ifMatch' | 'idempotencyKey'>
