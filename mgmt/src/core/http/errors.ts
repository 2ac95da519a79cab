import { STATUS_CODES } from 'node:http'
import type { FastifyError, FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { ErrorBody } from '../api/error-body.ts'
import { ApiError, type ErrorCode } from '../api/errors.ts'
import { ShareError } from '../shares/share.rules.ts'
import { diskFullError } from '../state/space.rules.ts'

/** Codes for client errors from fastify and its plugins, by status. */
const BY_STATUS: Record<number, [ErrorCode, string]> = {
  400: ['invalid_request', 'The request is malformed.'],
  404: ['not_found', 'Not found. Check the URL.'],
  405: ['method_not_allowed', 'Method not allowed.'],
  408: ['invalid_request', 'The request timed out.'],
  413: ['too_large', 'The request is too large.'],
  414: ['invalid_request', 'The URL is too long.'],
  415: ['unsupported_media_type', 'Send the body as application/json.'],
  429: ['rate_limited', 'Too many requests. Wait a moment and try again.'],
  431: ['too_large', 'The headers are too large.'],
}

/** The error to show to the client; undefined when it is internal. */
export function clientError(error: unknown): ApiError | undefined {
  if (error instanceof ApiError) return error
  if (!(error instanceof Error)) return undefined
  const known: Partial<FastifyError> = error
  if (known.code === 'FST_ERR_CTP_INVALID_JSON_BODY' || known.code === 'FST_ERR_CTP_EMPTY_JSON_BODY') {
    return new ApiError('invalid_request', 'The body is not valid JSON.', { cause: error })
  }
  const status = known.statusCode
  if (status === undefined || status < 400 || status >= 500) return diskFullError(error)
  const [code, message] = BY_STATUS[status] ?? ['invalid_request', STATUS_CODES[status] ?? 'The request is not valid.']
  return new ApiError(code, message, { cause: error })
}

/** A message may quote the request, and must not grow with it. Its end is kept, because that says what to do. */
const MAX_MESSAGE = 3000
const bounded = (message: string) =>
  message.length > MAX_MESSAGE ? `${message.slice(0, MAX_MESSAGE / 3)}…${message.slice(-MAX_MESSAGE / 6)}` : message

export function errorBody(error: ApiError, requestId: string): ErrorBody {
  const body = { code: error.code, message: bounded(error.message), requestId }
  return error.details === undefined ? body : { ...body, details: error.details }
}

const INTERNAL = new ApiError('internal', 'Internal error. For details, search the host log for this request id.')

/**
 * Responds to a failed request with an `ErrorBody`; unexpected errors are logged with their cause and reveal nothing.
 */
export function sendError(error: unknown, request: FastifyRequest, reply: FastifyReply): FastifyReply {
  const known = clientError(error)
  if (known === undefined) request.log.error({ err: error, reqId: request.id }, 'request failed')
  // A loop at a shared limit must not displace the warnings of the host.
  else if (known.status >= 500 && !(known instanceof ShareError))
    request.log.warn({ err: known, reqId: request.id }, 'request could not be served')
  const answer = known === undefined ? INTERNAL : (request.access?.shownError(known) ?? known)
  const retryAfter = answer.details?.retryAfterSeconds
  if (typeof retryAfter === 'number') reply.header('retry-after', String(retryAfter))
  else if (answer.status === 503) reply.header('retry-after', '5')
  if (answer.code === 'unauthenticated') reply.header('www-authenticate', 'Bearer')
  return reply
    .code(answer.status)
    .header('content-type', 'application/json; charset=utf-8')
    .header('cache-control', 'no-store')
    .serializer(JSON.stringify)
    .send(errorBody(answer, request.id))
}

/** Matches the paths of a route, whatever its parameters are. */
function patternOf(url: string): RegExp {
  const source = url.replace(/[.*+?^${}()|[\]\\]/g, '\\$&').replace(/:[A-Za-z]+/g, '[^/]+')
  return new RegExp(`^${source}/?$`)
}

/** Installs the error handler and the responses for unknown paths (404) and wrong methods (405). */
export function handleErrors(app: FastifyInstance): void {
  const methodsByUrl = new Map<string, string[]>()
  /** Compiled for the first request that has no route. */
  let patterns: { pattern: RegExp; methods: string[] }[] | undefined
  app.addHook('onRoute', ({ url, method }) => {
    // All other paths belong to the user interface.
    if (url.startsWith('/api/')) methodsByUrl.set(url, (methodsByUrl.get(url) ?? []).concat(method))
  })

  app.setErrorHandler(sendError)
  const refuse = (request: FastifyRequest, reply: FastifyReply) => {
    const path = request.url.split('?', 1)[0] ?? ''
    patterns ??= Array.from(methodsByUrl, ([url, methods]) => ({ pattern: patternOf(url), methods }))
    const methods = patterns.filter(({ pattern }) => pattern.test(path)).flatMap(entry => entry.methods)
    if (methods.length === 0) return sendError(new ApiError('not_found', 'Not found. Check the URL.'), request, reply)
    const allow = [...new Set(methods)].sort().join(', ')
    reply.header('allow', allow)
    return sendError(
      new ApiError('method_not_allowed', `Method not allowed. Allowed methods: ${allow}.`),
      request,
      reply,
    )
  }
  // Before the body is read, because these routes are public. The type lacks some of the hooks that fastify supports.
  const hooks: object = { onRequest: (request: FastifyRequest, reply: FastifyReply) => void refuse(request, reply) }
  app.setNotFoundHandler(hooks, refuse)
}
