import { type QueryKey, queryOptions } from '@tanstack/react-query'
import { api, getTagged, listAll } from './client.ts'
import type { ItemOf, Last, ListPath, Options, PagedPath, Path, RequestOf, TaggedPath } from './operations.ts'

/* Queries from a key and a path of the API. The path decides their parameters and the type of their data. */

type Request<P extends Path<'GET'>> = Last<RequestOf<'GET', P>>

/** The compiler cannot see that adding a signal keeps the options valid for a path that it does not know yet. */
const cancellable = <P extends Path<'GET'>>([options]: Request<P>, signal: AbortSignal) =>
  [{ ...(options as object), signal }] as unknown as Options<'GET', P>

/** The response. */
export const read = <P extends Path<'GET'>>(queryKey: QueryKey, path: P, ...request: Request<P>) =>
  queryOptions({ queryKey, queryFn: ({ signal }) => api('GET', path, ...cancellable<P>(request, signal)) })

/** The response with its ETag. */
export const readTagged = <P extends TaggedPath>(queryKey: QueryKey, path: P, ...request: Request<P>) =>
  queryOptions({ queryKey, queryFn: ({ signal }) => getTagged(path, ...cancellable<P>(request, signal)) })

/** The items of one response. */
export const readItems = <P extends ListPath>(queryKey: QueryKey, path: P, ...request: Request<P>) =>
  queryOptions({
    queryKey,
    queryFn: async ({ signal }) =>
      ((await api('GET', path, ...cancellable<P>(request, signal))) as { items: ItemOf<P>[] }).items,
  })

/** The items of all pages. */
export const readAll = <P extends PagedPath>(queryKey: QueryKey, path: P, ...request: Request<P>) =>
  queryOptions({ queryKey, queryFn: ({ signal }) => listAll(path, ...cancellable<P>(request, signal)) })
