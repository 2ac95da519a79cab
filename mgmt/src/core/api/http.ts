import type { ZodTypeProvider } from '@fastify/type-provider-zod'
import type { FastifyInstance, FastifyPluginAsync, RawServerDefault } from 'fastify'
import type { z } from 'zod'
import type { MemberScope, Shown } from './access.ts'
import type { Permission, Role } from './permissions.ts'
import type { ServedBy } from './serving.rules.ts'

/** For the OpenAPI document (adr/0052). */
export interface OperationDocs {
  /** Unique and never changed: verb and noun, such as `listVms`. Clients name their methods after it. */
  operationId: string
  summary: string
  description?: string
  /** For an operation that belongs to another section than its file. */
  tags?: readonly string[]
  /** Content types of a request body, if there are others than JSON. */
  consumes?: readonly string[]
  /** Content types of a response that is not JSON. */
  produces?: readonly string[]
  /** The `data` of each event in a response of the type `text/event-stream`. */
  eventData?: z.ZodType
}

/** The response headers that matter to a client. */
export type ResponseHeader =
  'ETag' | 'Location' | 'Upload-Offset' | 'Content-Disposition' | 'Accept-Ranges' | 'Content-Range' | 'Set-Cookie'

declare module 'fastify' {
  interface FastifySchema extends Partial<OperationDocs> {}
  interface FastifyContextConfig {
    /** Required on every route; a test checks it. Verified before the body is read. */
    permission?: Permission
    /**
     * Whether the users of another site can call it, as far as their role allows (adr/0202). Close what only hosts call,
     * what concerns a login, and what gives access that outlasts the link: accounts, keys, and new hosts.
     */
    sites?: 'open' | 'closed'
    /** Opens it to members of projects. Without it, the permission is needed on the whole installation. */
    members?: MemberScope
    /** What the response or its items are, if members see only some of them, or only a part of each. */
    shows?: Shown
    /** A public operation that the customer port serves too. */
    customerPort?: true
    /** Whether a change needs the ETag that its caller has read, or only checks one that is sent. */
    ifMatch?: 'required' | 'optional' | undefined
    /** The headers of its response, apart from the `Location` of a task. */
    sets?: readonly ResponseHeader[] | undefined
    /** Open to a user who has yet to set up the second factor that is required. */
    beforeEnrolment?: true
    /** A public route to which pages of other sites post forms. */
    crossSite?: true
    /** Passes requests on to the routes of another site, and so is no operation of its own. */
    isProxy?: true
    /** Action in the audit log, for example `vm.start`; required on every route that changes something. */
    audit?: string
    /**
     * False: responses to this POST are not stored for `Idempotency-Key`, because they contain secrets or the body is a
     * stream.
     */
    idempotent?: boolean
    /** Which host of a cluster serves it; by default derived from the path (`core/api/serving.rules.ts`). */
    servedBy?: ServedBy
    /** With `compute` and `chosen`: the host that has to serve it, if any. Neither request nor body is validated yet. */
    hostOf?(request: FastifyRequest, body?: unknown): Promise<string | undefined>
  }
  interface FastifyRequest {
    /** Set by authentication on every non-public route. */
    principal?: Principal
    /** False once the caller's session or token has ended; long-lived streams check it regularly. */
    stillAllowed: () => boolean
    /** Why this host was selected, if the request named no host. */
    placedBecause: string | undefined
  }
}

/** The caller: the session of a user or an API token. */
export interface Principal {
  /** Unique per caller, also for tokens with the same name. */
  readonly id: string
  /** Name in tasks and the audit log, for example `admin` or `token:ci`. */
  readonly name: string
  readonly role: Role
  readonly via: 'session' | 'token'
  /** For callers whose names another site chooses: the audit log limits the refusals of the whole group. */
  readonly group?: string
}

/** The fastify instance for routes: params, query and body get their types from zod schemas. */
export type Api = FastifyInstance<
  RawServerDefault,
  import('node:http').IncomingMessage,
  import('node:http').ServerResponse,
  import('fastify').FastifyBaseLogger,
  ZodTypeProvider
>

/** The routes of a feature, registered under `/api/v1`. */
export type Routes = (api: Api) => Promise<void> | void

export type { FastifyPluginAsync }
