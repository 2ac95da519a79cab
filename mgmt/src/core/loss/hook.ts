import type { FastifyInstance, FastifyRequest } from 'fastify'
import { consumerOf } from '../api/access.ts'
import { isRelief } from '../shares/writes.rules.ts'
import { type Acceptance, parseAcceptance } from './acceptance.ts'
import { inScope, type Scope } from './check-loss.ts'
import type { Judge } from './judge.ts'

/** Carries `acceptLoss` to other hosts and sites. Those of an earlier version ignore it, but would refuse the parameter. */
const HEADER = 'x-lqx-accept-loss'

declare module 'fastify' {
  interface FastifyRequest {
    /** Set for each request that changes something. */
    acceptance: Acceptance | undefined
  }
}

const isChange = ({ method, is404 }: FastifyRequest) => method !== 'GET' && method !== 'HEAD' && !is404

/** No route knows the parameter, and it is no part of what an `Idempotency-Key` stands for. */
function moveToHeader({ query, raw, url }: FastifyRequest): void {
  const values = query as Record<string, string | string[] | undefined>
  if (values.acceptLoss === undefined) return
  raw.headers[HEADER] = [values.acceptLoss].flat().filter(Boolean).join(',')
  delete values.acceptLoss
  const start = url.indexOf('?')
  const others = new URLSearchParams(url.slice(start))
  others.delete('acceptLoss')
  raw.url = url.slice(0, start) + (others.size > 0 ? `?${others}` : '')
}

/** Gives every operation that changes something the parameter `acceptLoss`. To be registered before forwarding. */
export function judgeRequests(app: FastifyInstance, judge: Judge): void {
  const scopes = new WeakMap<FastifyRequest, Scope>()
  app.decorateRequest('acceptance', undefined)
  app.addHook('onRequest', (request, _reply, done) => {
    if (!isChange(request)) return done()
    moveToHeader(request)
    request.acceptance = parseAcceptance(String(request.headers[HEADER] ?? ''))
    done()
  })
  app.addHook('preHandler', (request, _reply, done) => {
    const { acceptance, principal, routeOptions, body } = request
    if (acceptance === undefined) return done()
    // What another host requests for itself is a step of a task that was judged there, or its own work.
    if (principal?.name === 'system' && principal.via === 'token') return inScope(undefined, done)
    const [, , , collection = ''] = (routeOptions.url ?? '').split('/', 4)
    const writer = principal && {
      name: principal.name,
      consumer: consumerOf(request),
      isRelief: isRelief(request.method, routeOptions.schema?.operationId),
      largestBytes: 0,
    }
    const scope = { judge, acceptance, named: judge.namedBy(collection, body), writer, isOver: false }
    scopes.set(request, scope)
    inScope(scope, done)
  })
  // Not when the connection closes: the handler continues after a client has left.
  app.addHook('onSend', (request, _reply, payload, done) => {
    const scope = request.acceptance && scopes.get(request)
    if (scope !== undefined) scope.isOver = true
    done(null, payload)
  })
}
