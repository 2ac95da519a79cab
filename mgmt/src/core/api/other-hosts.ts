import type { Duplex } from 'node:stream'
import type { FastifyRequest } from 'fastify'

/** The response of one host to a request for a list. */
export interface PageOfHost {
  readonly items: readonly object[]
  readonly total?: number | undefined
}

/** A resource of another host, with the permissions of the caller. */
export interface ResourceElsewhere {
  /** The view of that host. Throws `not_found`, and `unavailable` when the host does not respond. */
  read(): Promise<unknown>
  /** A WebSocket below its path, as a stream of bytes. Throws `unavailable`. */
  connect(path: string, signal: AbortSignal): Promise<Duplex>
}

declare module 'fastify' {
  interface FastifyRequest {
    /** Set where this host can belong to a cluster. */
    listOthers?(kind: string): Promise<{ id: string }[]>
    askOthers?(path: string): Promise<PageOfHost[]>
    /** For a route that this host always serves itself. Undefined for its own and unknown resources. */
    elsewhere?(kind: string, id: string): Promise<ResourceElsewhere | undefined>
  }
}

/**
 * The items of the other hosts of the cluster in this list. Empty without a cluster, and for requests from another
 * member, which asks each host separately. The service of the other host guarantees the type.
 */
export async function fromOtherHosts<T extends { id: string }>(
  request: Pick<FastifyRequest, 'listOthers'>,
  kind: string,
): Promise<T[]> {
  return ((await request.listOthers?.(kind)) ?? []) as T[]
}

/** The same for a list that is requested page by page: `path` is that of the request, below `/api/v1/`. */
export async function pagesOfOtherHosts<T extends object>(
  request: Pick<FastifyRequest, 'askOthers'>,
  path: string,
): Promise<{ items: T[]; total: number }[]> {
  const pages = (await request.askOthers?.(path)) ?? []
  return pages.map(({ items, total = 0 }) => ({ items: items as T[], total }))
}
