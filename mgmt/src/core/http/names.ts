import type { FastifyInstance, FastifyRequest, preValidationAsyncHookHandler } from 'fastify'
import { z } from 'zod'
import { ApiError } from '../api/errors.ts'
import { collectionOfField, collectionOfParameter } from '../api/references.ts'
import { partsOf } from './length-limits.ts'
import { parseRequest } from './validation.ts'

/** Finds the items of a collection by name, ignoring case. */
export interface NameLookup {
  readonly noun: string
  /** Which texts can be names; any other is left to the validation of the route. */
  readonly name: z.ZodType
  /** `values` are the parameters, the query or the body that contains the name. */
  ids(name: string, request: FastifyRequest, values: unknown): Promise<string[]> | string[]
}

declare module 'fastify' {
  interface FastifyRequest {
    /** Replaces names with ids in a body that is read before the route parses it. Set for all routes. */
    resolveNames?(body: unknown): Promise<void>
  }
}

type Place = 'params' | 'querystring' | 'body'
type Path = readonly PropertyKey[]
type Values = Record<PropertyKey, unknown>

/** More than any valid request has. Beyond it nothing is looked up, and validation refuses the request. */
const MAX_NAMES = 500
/** What `Id` accepts. Each request is tested, and parsing takes several times as long. */
const UUID = z.regexes.uuid()

/** Routes share most of their schemas, and all routes are searched at every start. */
const searched = new WeakMap<object, boolean>()

function hasIds(schema: unknown): boolean {
  if (!(schema instanceof z.core.$ZodType)) return false
  const { def } = schema._zod
  const found = searched.get(schema) ?? (('format' in def && def.format === 'uuid') || partsOf(def).some(hasIds))
  searched.set(schema, found)
  return found
}

/** The paths at which `schema` expects an id, and `value` has another text. */
function pathsOfNames(schema: z.ZodType, value: unknown): Path[] {
  const paths = parseRequest(schema, value).issues.flatMap(issue =>
    issue.code === 'invalid_format' && issue.format === 'uuid' ? [issue.path ?? []] : [],
  )
  // The other names are looked up in the project.
  const rank = ([field]: Path) => Number(field !== 'projectId')
  return paths.length > MAX_NAMES ? [] : paths.sort((a, b) => rank(a) - rank(b))
}

/** Makes the URL name the id, for forwarding, the audit log and `Idempotency-Key`. */
function rewriteUrl({ raw, url, routeOptions }: FastifyRequest, place: Place, key: string, id: string): void {
  const end = url.includes('?') ? url.indexOf('?') : url.length
  const [path, query] = [url.slice(0, end), url.slice(end)]
  if (place === 'params') {
    const index = (routeOptions.url ?? '').split('/').indexOf(`:${key}`)
    raw.url = path.split('/').with(index, id).join('/') + query
  } else if (place === 'querystring') {
    const parameters = new URLSearchParams(query)
    parameters.set(key, id)
    raw.url = `${path}?${parameters}`
  }
}

/** Nothing has the name, or several resources do. */
export class UnresolvedNameError extends ApiError {}

function unresolved(noun: string, name: string, ids: readonly string[], place: Place, path: Path): ApiError {
  const message =
    ids.length === 0
      ? `There is no ${noun} named "${name}".`
      : `${ids.length} ${noun}s are named "${name}". Use one of their ids: ${ids.join(', ')}.`
  if (ids.length === 0 && place === 'params') return new UnresolvedNameError('not_found', message)
  const issues = [{ in: place, path: path.join('.'), message }]
  return new UnresolvedNameError('invalid_request', message, { details: { issues, ...(ids.length > 0 && { ids }) } })
}

/**
 * Accepts a name wherever a request has an id, and replaces it, so that routes only see ids. A UUID is always an id. To
 * be registered after authentication and before forwarding.
 */
export function resolveNames(app: FastifyInstance, lookupOf: (collection: string) => NameLookup): void {
  const resolve = async (request: FastifyRequest, place: Place, root: unknown, path: Path) => {
    const key = path.at(-1) ?? ''
    const parent = path.slice(0, -1).reduce((value, each) => (value as Values | undefined)?.[each], root) as
      | Values
      | undefined
    const name = parent?.[key]
    const { url = '' } = request.routeOptions
    // A field such as `hostId` says what it refers to, whatever list it is in.
    const fields = String(key).endsWith('Id') ? [key, ...path] : path
    const collection =
      place === 'params'
        ? collectionOfParameter(url, String(key))
        : fields.map(each => collectionOfField(String(each), url)).find(Boolean)
    if (parent === undefined || typeof name !== 'string' || collection === undefined) return
    const lookup = lookupOf(collection)
    if (!lookup.name.safeParse(name).success) return
    const ids = await lookup.ids(name, request, root)
    const [id] = ids
    if (id === undefined || ids.length > 1) throw unresolved(lookup.noun, name, ids, place, path)
    parent[key] = id
    rewriteUrl(request, place, String(key), id)
  }
  const resolveAll = async (request: FastifyRequest, place: Place, value: unknown) => {
    const schema = request.routeOptions.schema?.[place]
    if (!(schema instanceof z.ZodType)) return
    for (const path of pathsOfNames(schema, value)) await resolve(request, place, value, path)
  }
  const isName = (value: unknown) => typeof value === 'string' && !UUID.test(value)

  // The two ids that select the host of a request. That host resolves the others.
  app.addHook('onRequest', (request, _reply, done) => {
    if (request.principal === undefined) return done()
    const { params, query } = request as { params: Values; query: Values }
    const [isInPath, isInQuery] = [isName(params.id), isName(query.hostId)]
    if (!isInPath && !isInQuery) return done()
    const run = async () => {
      if (isInPath) await resolve(request, 'params', params, ['id'])
      if (isInQuery) await resolve(request, 'querystring', query, ['hostId'])
    }
    run().then(() => done(), done)
  })

  app.decorateRequest('resolveNames', async function (this: FastifyRequest, body: unknown) {
    await resolveAll(this, 'body', body)
  })

  app.addHook('onRoute', route => {
    // Whether a name exists is not public.
    if (route.config?.permission === 'public') return
    const places = (['params', 'querystring', 'body'] as const).filter(place =>
      place === 'params' ? /:\w+Id\b/.test(route.url) : hasIds(route.schema?.[place]),
    )
    if (places.length === 0) return
    const hook: preValidationAsyncHookHandler = async request => {
      for (const place of places) await resolveAll(request, place, request[place === 'querystring' ? 'query' : place])
    }
    route.preValidation = [hook, route.preValidation ?? []].flat()
  })
}
