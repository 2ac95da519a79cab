import type { Duplex } from 'node:stream'
import type { z } from 'zod'
import type { Site, SiteGrant } from './site.schema.ts'

/** What one site can ask of another. Both ends validate what they receive, which is at most 1 MiB of JSON. */
export interface SiteOperation<Request, Response> {
  /** Such as `replica.create`. It never changes, because the other site may run another version. */
  readonly name: string
  readonly request: z.ZodType<Request>
  readonly response: z.ZodType<Response>
  /** What it changes, such as `vms/<id>`. With this, the audit log records the calls of other sites under `name`. */
  auditTarget?(request: NoInfer<Request>): string
}

/** Every paired site reaches every handler: the handler decides what this caller may do. */
export interface SiteCaller {
  /** Null for a host of this cluster. The other end may know the link by another id, so never send it. */
  readonly siteId: string | null
  readonly name: string
  /** What this site grants the caller now; null for a host of this cluster. */
  readonly accepts: SiteGrant | null
  /** Aborted when the call or the stream has ended, for whatever reason. */
  readonly signal: AbortSignal
}

export interface HandlerOptions<Request> {
  /** The host that serves a request, such as the owner of a VM. It overrides the caller's choice. */
  hostOf?(request: Request, caller: SiteCaller): Promise<string | undefined> | string | undefined
}

export interface CallOptions {
  /** A host of the called site; by default any. */
  hostId?: string | undefined
  /** Also ends a stream that is open. */
  signal?: AbortSignal | undefined
  /** Until the response; by default 30 s. */
  timeoutMs?: number
}

export interface AcceptedStream<Response> {
  response: Response
  /** Always called, though the stream may have closed by then. The stream is destroyed if this rejects. */
  use(stream: Duplex): unknown
}

/**
 * Calls and byte streams between any hosts of two paired sites, whichever of them has connected. The `siteId` null is
 * this cluster. A handler's `ApiError` is thrown at the caller, and a site that is not responding gives `unavailable`.
 */
export interface SitesPort {
  /** From memory. Events of the kind `sites` report changes, also of the status. */
  list(): Site[]
  find(siteId: string): Site | undefined
  handle<Request, Response>(
    operation: SiteOperation<Request, Response>,
    handler: (request: Request, caller: SiteCaller) => Promise<NoInfer<Response>> | NoInfer<Response>,
    options?: HandlerOptions<NoInfer<Request>>,
  ): void
  call<Request, Response>(
    siteId: string | null,
    operation: SiteOperation<Request, Response>,
    request: NoInfer<Request>,
    options?: CallOptions,
  ): Promise<Response>
  handleStream<Request, Response>(
    operation: SiteOperation<Request, Response>,
    handler: (request: Request, caller: SiteCaller) => Promise<AcceptedStream<NoInfer<Response>>>,
    options?: HandlerOptions<NoInfer<Request>>,
  ): void
  /**
   * A call that is followed by bytes in both directions, on a connection apart from that of pages and consoles. The end
   * of one direction may end the other, and a broken link can look like an end: the protocol has to mark its own.
   */
  openStream<Request, Response>(
    siteId: string | null,
    operation: SiteOperation<Request, Response>,
    request: NoInfer<Request>,
    options?: CallOptions,
  ): Promise<{ response: Response; stream: Duplex }>
}
