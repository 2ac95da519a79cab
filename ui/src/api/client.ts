import { isNameTyped } from '../stores/typed-name.ts'
import { visitedSite } from '../util/visited-site.ts'
import { withProject } from './chosen-project.ts'
import { failureOf, networkFailure, toFailure } from './errors.ts'
import { acceptance, lossesIn } from './losses.ts'
import type {
  ItemOf,
  Last,
  Method,
  Options,
  PagedPath,
  Path,
  PathWith,
  ResponseOf,
  TaggedPath,
  UrlParts,
} from './operations.ts'
import { intercept } from './recording.ts'

/** The options of any operation. */
type AnyOptions = {
  params?: Record<string, string>
  query?: Record<string, unknown>
  /** Sent as JSON; a file is sent unchanged. */
  body?: unknown
  /** The ETag of the version that the user saw when deciding on the change. */
  ifMatch?: string
  /** Makes it safe to repeat a creation. One key per intention, kept over retries. */
  idempotencyKey?: string
  signal?: AbortSignal
  /** Also during a visit to another site. */
  atHome?: boolean
}

/** A resource together with the ETag it was read with. */
export type Tagged<T> = T & { readonly etag: string }

const BASE = '/api/v1'
/** The login, the account and the description of the API are always those of the site that serves this page. */
const AT_HOME = /^\/(session|setup|account(?!\/permissions)|openapi\.json)(\/|$)/
type UrlOptions = Pick<AnyOptions, 'params' | 'query' | 'atHome'>
let csrfToken: string | undefined
let onUnauthenticated: () => void = () => {}

/** Sets the token that is sent with every change; it comes with the session. */
export function setCsrfToken(token: string | undefined): void {
  csrfToken = token
}

/** The headers that prove that this page sent a change. */
export function csrfHeaders(): Record<string, string> {
  return csrfToken === undefined ? {} : { 'X-CSRF-Token': csrfToken }
}

/** Sets the handler for an expired session; called on every 401 outside of login. */
export function setUnauthenticatedHandler(handler: () => void): void {
  onUnauthenticated = handler
}

/** Fills in the parameters of a path, and appends the query. */
export function urlOf(path: string, { params = {}, query = {}, atHome = AT_HOME.test(path) }: UrlOptions = {}): string {
  const filled = path.replace(/\{(\w+)\}/g, (_, name: string) => encodeURIComponent(params[name] ?? ''))
  const search = new URLSearchParams()
  for (const [name, values] of Object.entries(query)) {
    for (const value of [values].flat()) if (value !== undefined) search.append(name, String(value))
  }
  const text = search.toString()
  const site = visitedSite === undefined || atHome ? '' : `/sites/${visitedSite}/api`
  return `${BASE}${site}${filled}${text ? `?${text}` : ''}`
}

/** The URL for a link, an image, an event stream or a WebSocket. */
export const apiUrl = <P extends Path<'GET'>>(path: P, ...[parts]: Last<UrlParts<'GET', P>>): string =>
  urlOf(path, parts)

async function sendOnce(method: Method, path: string, given: AnyOptions): Promise<Response> {
  const options = withProject(method, path, given)
  const { body } = options
  const intercepted = intercept({ method, path: urlOf(path, { ...options, atHome: true }), body })
  if (intercepted) return intercepted
  const isFile = body instanceof Blob
  const headers: Record<string, string> = { Accept: 'application/json', ...(method === 'GET' ? {} : csrfHeaders()) }
  if (body !== undefined) headers['Content-Type'] = isFile ? 'application/octet-stream' : 'application/json'
  if (options.ifMatch !== undefined) headers['If-Match'] = options.ifMatch
  if (options.idempotencyKey !== undefined) headers['Idempotency-Key'] = options.idempotencyKey
  const response = await fetch(urlOf(path, options), {
    method,
    headers,
    credentials: 'same-origin',
    ...(body === undefined ? {} : { body: isFile ? body : JSON.stringify(body) }),
    ...(options.signal ? { signal: options.signal } : {}),
  }).catch((error: unknown) => {
    if (error instanceof DOMException && error.name === 'AbortError') throw error
    throw networkFailure()
  })
  if (response.ok) return response
  const failure = await failureOf(response)
  failure.sent = body
  // By the status, because another site can put any code into a body.
  if (response.status === 401 && ['unauthenticated', 'second_factor_required'].includes(failure.code))
    onUnauthenticated()
  throw failure
}

/** A request that would lose something is repeated with the ticket of its refusal, once the user has accepted that. */
async function send(method: Method, path: string, options: AnyOptions = {}): Promise<Response> {
  let wasNameTyped = isNameTyped()
  for (let query = options.query ?? {}; ;) {
    try {
      return await sendOnce(method, path, { ...options, query })
    } catch (error) {
      const refusal = lossesIn(toFailure(error))
      if (refusal === undefined || refusal.ticket === query.acceptLoss || query.dryRun) throw error
      await acceptance(refusal, wasNameTyped)
      wasNameTyped ||= refusal.losses.some(({ kind }) => kind === 'data')
      query = { ...query, acceptLoss: refusal.ticket }
    }
  }
}

/** The body of a response; undefined if it has none. The service is tested against the types, so they are not checked. */
async function bodyOf<T>(response: Response): Promise<T> {
  const text = await response.text()
  return (text === '' ? undefined : JSON.parse(text)) as T
}

/** One request to the API. @throws ApiFailure */
export const api = async <M extends Method, P extends Path<M>>(
  method: M,
  path: P,
  ...[options]: Options<M, P>
): Promise<ResponseOf<M, P>> => await bodyOf(await send(method, path, options))

/** A request whose response is a file. @throws ApiFailure */
export const fetchBlob = async <M extends Method, P extends PathWith<M, { response: Blob }>>(
  method: M,
  path: P,
  ...[options]: Options<M, P>
): Promise<Blob> => await (await send(method, path, options)).blob()

/** Reads one resource with the ETag that a later change requires. @throws ApiFailure */
export async function getTagged<P extends TaggedPath>(
  path: P,
  ...[options]: Options<'GET', P>
): Promise<Tagged<ResponseOf<'GET', P>>> {
  const response = await send('GET', path, options)
  return { ...(await response.json()), etag: response.headers.get('ETag') ?? '*' }
}

export type Page<T> = { items: T[]; total: number; nextPage?: string | undefined }

/** Enough to fill a screen, and the whole list in most installations. */
const FIRST_PAGE = 100
const NEXT_PAGES = 1000

/** What `listAll` and the query `list` share. `onFirst` gets the first page while there are more. */
export async function readPages<T>(path: string, options: AnyOptions = {}, onFirst?: (first: Page<T>) => void) {
  const items: T[] = []
  let pageToken: string | undefined
  do {
    const query = { ...options.query, limit: pageToken === undefined ? FIRST_PAGE : NEXT_PAGES, pageToken }
    const page = await bodyOf<Page<T>>(await send('GET', path, { ...options, query }))
    if (pageToken === undefined && page.nextPage !== undefined) onFirst?.(page)
    items.push(...page.items)
    pageToken = page.nextPage
  } while (pageToken !== undefined)
  return items
}

/** Reads a whole list, page by page. @throws ApiFailure */
export const listAll = <P extends PagedPath>(path: P, ...[options]: Options<'GET', P>): Promise<ItemOf<P>[]> =>
  readPages(path, options)
