import type { WebSocket } from '@fastify/websocket'
import type { FastifyContextConfig, FastifyReply, FastifyRequest, RouteShorthandOptions } from 'fastify'
import { z } from 'zod'
import type { Task } from '../tasks/task.schema.ts'
import { accepted } from './accepted.ts'
import { requestorOf } from './access.ts'
import { IdParams, TaskAccepted } from './common.schema.ts'
import { etagOf, honourIfMatch, requireIfMatch } from './etag.ts'
import type { Api, OperationDocs } from './http.ts'
import type { Requestor } from './ports.ts'

/** Each operation of the API is declared once, with its schemas, its access and its headers (adr/0216). */

type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'
type Endpoint = `${Method} ${string}`
type Schema = z.ZodType
type Revision = number | string
/** The body of status 200, or those of the listed statuses. */
type Responses = Schema | Readonly<Record<number, Schema>>

type Transport = Pick<
  RouteShorthandOptions,
  'bodyLimit' | 'exposeHeadRoute' | 'preParsing' | 'preValidation' | 'preHandler'
>
type Policy = FastifyContextConfig & Required<Pick<FastifyContextConfig, 'permission' | 'sites'>>

/** The parts of a declaration that give its call their types. */
interface Input<Params, Query, Body, Headers, IfMatch, Sets> {
  /** By default `IdParams`, if the path has an `:id`. */
  params?: Params
  query?: Query | undefined
  body?: Body
  headers?: Headers
  ifMatch?: IfMatch
  sets?: Sets
}

type Parsed<S> = S extends Schema ? z.output<S> : undefined
type ParamsOf<E, P> = P extends Schema ? z.output<P> : E extends `${string}/:id${string}` ? { id: string } : unknown
type Awaitable<T> = T | Promise<T>

/** What an operation works with: each parameter of its path, and these. */
interface Call<Params = unknown, Query = unknown, Body = unknown, Headers = unknown> {
  params: Params
  query: Query
  body: Body
  headers: Headers
  by: Requestor
  request: FastifyRequest & { params: Params; query: Query; body: Body }
  reply: FastifyReply
}

/** Only an operation that declares a header can use it, so the OpenAPI document cannot miss one. */
type HeaderTools<IfMatch, Sets> = (IfMatch extends 'required' ? { ifMatch(current: Revision): void } : unknown) &
  (IfMatch extends 'optional'
    ? { honourIfMatch<T>(current: () => Awaitable<Revision>, change: () => Promise<T>): Promise<T> }
    : unknown) &
  (Sets extends readonly (infer Name)[] ? ('ETag' extends Name ? { etag(of: Revision): void } : unknown) : unknown)

type Declaration<E, P, Q, B, H, M, S, Result> = OperationDocs &
  Omit<Policy, 'ifMatch' | 'sets'> &
  Transport &
  Input<P, Q, B, H, M, S> & {
    run(
      call: ParamsOf<E, P> & Call<ParamsOf<E, P>, Parsed<Q>, Parsed<B>, Parsed<H>> & HeaderTools<M, S>,
    ): Awaitable<Result>
  }

type BodyOf<R> = R extends Schema ? z.output<R> : R extends object ? Parsed<R[keyof R]> : unknown

/** A task, or a task with the id of what it creates. */
type Started = Pick<Task, 'id'> | { task: Pick<Task, 'id'>; resourceId: string | undefined }

type Optional<T> = T | undefined
type IfMatch = FastifyContextConfig['ifMatch']
type Sets = FastifyContextConfig['sets']

export interface Operations {
  /** Responds with what `run` returns. Without `response` and `produces`, the status is 204. */
  route<
    E extends Endpoint,
    R extends Optional<Responses> = undefined,
    P extends Optional<Schema> = undefined,
    Q extends Optional<Schema> = undefined,
    B extends Optional<Schema> = undefined,
    H extends Optional<Schema> = undefined,
    M extends IfMatch = undefined,
    const S extends Sets = undefined,
  >(
    endpoint: E,
    declaration: Declaration<E, P, Q, B, H, M, S, NoInfer<BodyOf<R>> | FastifyReply> & { response?: R },
  ): void
  /** Responds with status 202 and the task that `run` starts. `about` names the parameter that is its `resourceId`. */
  task<
    E extends Endpoint,
    P extends Optional<Schema> = undefined,
    Q extends Optional<Schema> = undefined,
    B extends Optional<Schema> = undefined,
    M extends IfMatch = undefined,
  >(
    endpoint: E,
    declaration: Declaration<E, P, Q, B, undefined, M, undefined, Started> & { about?: keyof NoInfer<ParamsOf<E, P>> },
  ): void
  /** Continues as a WebSocket. */
  socket(
    endpoint: `GET /${string}`,
    declaration: Described & { run(socket: WebSocket, request: FastifyRequest): unknown },
  ): void
}

type Described = OperationDocs & Policy & Transport & Input<Schema, Schema, Schema, Schema, IfMatch, Sets>
type AnyCall = Call & Record<string, unknown>

const defined = <T extends object>(fields: T) =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as {
    [K in keyof T]?: NonNullable<T[K]>
  }

/** Sorts a flat declaration into the places where fastify and the hooks read it. */
function routeOptionsOf(endpoint: Endpoint, declaration: Described, response?: Record<number, Schema>) {
  const [method, url] = endpoint.split(' ') as [Method, string]
  const { operationId, summary, description, tags, consumes, produces, eventData, ...undocumented } = declaration
  const { params = url.includes('/:id') ? IdParams : undefined, query, body, headers, ...options } = undocumented
  const { bodyLimit, exposeHeadRoute, preParsing, preValidation, preHandler, ...config } = options
  const docs = { operationId, summary, description, tags, consumes, produces, eventData }
  return {
    method,
    url,
    schema: defined({ ...docs, params, querystring: query, body, headers, response }),
    config,
    ...defined({ bodyLimit, exposeHeadRoute, preParsing, preValidation, preHandler }),
  }
}

const callOf = (request: FastifyRequest, reply: FastifyReply): AnyCall => ({
  ...(request.params as object),
  params: request.params,
  query: request.query,
  body: request.body,
  headers: request.headers,
  by: requestorOf(request),
  request,
  reply,
  ifMatch: (current: Revision) => requireIfMatch(request, current),
  honourIfMatch: (current: () => Revision, change: () => Promise<unknown>) => honourIfMatch(request, current, change),
  etag: (of: Revision) => reply.header('etag', etagOf(of)),
})

const NO_CONTENT = { 204: z.null() }

/** Declares operations in one section of the API reference. */
export function operationsOf(api: Api, tag: string): Operations {
  const tags = [tag]

  function route(
    endpoint: Endpoint,
    { run, response, ...declaration }: Described & { response?: Responses; run(call: AnyCall): unknown },
  ): void {
    const stated = response instanceof z.ZodType ? { 200: response } : response
    const responses = stated ?? (declaration.produces === undefined ? NO_CONTENT : undefined)
    const [status = 200] = Object.keys(responses ?? {}).map(Number)
    api.route({
      ...routeOptionsOf(endpoint, { tags, ...declaration }, responses),
      handler: async (request, reply) => {
        if (status !== 200) reply.code(status)
        const result = await run(callOf(request, reply))
        return responses === NO_CONTENT ? null : result
      },
    })
  }

  function task(
    endpoint: Endpoint,
    { run, about, ...declaration }: Described & { about?: string; run(call: AnyCall): Awaitable<Started> },
  ): void {
    route(endpoint, {
      ...declaration,
      response: { 202: TaskAccepted },
      run: async call => {
        const started = await run(call)
        if ('task' in started) return accepted(call.reply, started.task, started.resourceId)
        return accepted(call.reply, started, about && String(call[about]))
      },
    })
  }

  const socket: Operations['socket'] = (endpoint, { run, ...declaration }) => {
    const { url, ...options } = routeOptionsOf(endpoint, { tags, ...declaration })
    api.get(url, { ...options, websocket: true }, (connection, request) => void run(connection, request))
  }

  // The implementations are not generic: fastify has validated what the schemas describe.
  return { route, task, socket } as unknown as Operations
}

/** What the users of another site can do with a resource or with settings. */
export type SiteAccess = 'open' | 'read-only'
export const sitesThatChange = (access: SiteAccess): 'open' | 'closed' => (access === 'open' ? 'open' : 'closed')
