import type { FastifyInstance, FastifyRequest, HookHandlerDoneFunction } from 'fastify'
import type { Principal } from '../../core/api/http.ts'
import { may, type Permission } from '../../core/api/permissions.ts'
import { checkBody } from './body.ts'
import { accessOf, shownResponse } from './caller-access.ts'
import { type Call, type CheckContext, callOf, lacks } from './context.ts'
import { collectionOf, type Fields, isInPath, paramsOf, projectOfNew, refusalFor, requireHeld } from './subject.ts'

declare module 'fastify' {
  interface FastifyRequest {
    /** False when the caller's role has the route's permission: no grant matters then, and none is looked up again. */
    mayBeMember: boolean
  }
}

/**
 * Enforces grants and projects for all routes (adr/0095). The host that receives a request checks it, and the one
 * that it is forwarded to checks it again.
 */
export function createAccessChecks(context: CheckContext) {
  const { inventory, policy } = context
  const hasProjects = () => policy.projects.size > 1

  /** A callback hook, so that the requests that it does not apply to cost no promise. */
  const hook =
    (applies: (request: FastifyRequest) => boolean, check: (request: FastifyRequest, call: Call) => Promise<void>) =>
    (request: FastifyRequest, _reply: unknown, done: HookHandlerDoneFunction) => {
      if (!applies(request)) return done()
      inventory
        .load()
        .then(() => check(request, callOf(context, request)))
        .then(() => done(), done)
    }
  const isOfMember = (request: FastifyRequest) => request.mayBeMember && callOf(context, request).isMember

  const requireResource = async (request: FastifyRequest, call: Call) => {
    const refusal = refusalFor(context, request, call, await inventory.read(paramsOf(request).id))
    if (refusal !== undefined) throw refusal
  }
  /** Only its host has the record of an upload. */
  const isStoredEverywhere = (request: FastifyRequest) => collectionOf(request) !== 'uploads'

  const isStillAllowed = (request: FastifyRequest) => {
    const call = callOf(context, request)
    if (!call.isMember || !call.isAdmitted || !isInPath(call) || !isStoredEverywhere(request)) return call.isAdmitted
    return refusalFor(context, request, call, inventory.find(paramsOf(request).id)) === undefined
  }

  return {
    admit(request: FastifyRequest, { role }: Principal, permission: Permission): boolean {
      if (role === 'administrator') return true
      request.access = accessOf(context, request)
      const isAlive = request.stillAllowed
      request.stillAllowed = () => isAlive() && isStillAllowed(request)
      const { isMember, isAdmitted } = callOf(context, request)
      request.mayBeMember = isMember || !may(role, permission)
      return isAdmitted
    },

    /** After names are resolved. */
    beforeForwarding(app: FastifyInstance): void {
      app.decorateRequest('access', undefined)
      app.decorateRequest('mayBeMember', false)
      app.decorateRequest('assignProject', async function (this: FastifyRequest, body: unknown) {
        const call = callOf(context, this)
        if (!hasProjects() || call.operation?.on !== 'new' || typeof body !== 'object' || body === null) return
        await inventory.load()
        Object.assign(body, { projectId: projectOfNew(context, call, body as Fields) })
      })
      app.addHook(
        'onRequest',
        hook(isOfMember, async (request, call) => {
          if ('hostId' in (request.query as object) && !call.caller.has('hosts:read'))
            throw lacks('hosts:read', 'for hostId')
          if (isInPath(call) && isStoredEverywhere(request)) await requireResource(request, call)
        }),
      )
    },

    afterForwarding(app: FastifyInstance): void {
      const isChange = ({ method, principal }: FastifyRequest) => method !== 'GET' && principal !== undefined
      // Not earlier: the body decides which host serves a restore.
      app.addHook(
        'preValidation',
        hook(isOfMember, async (request, call) => {
          if (isInPath(call) && !isStoredEverywhere(request)) await requireResource(request, call)
          await requireHeld(context, request, call)
        }),
      )
      app.addHook(
        'preHandler',
        hook(
          request => (hasProjects() && isChange(request)) || isOfMember(request),
          async (request, call) => {
            if (call.operation !== undefined) await checkBody(context, request, call)
          },
        ),
      )
      app.addHook('preSerialization', (request, reply, payload, done) => {
        const isWhole =
          !request.mayBeMember || reply.statusCode >= 400 || typeof payload !== 'object' || payload === null
        done(null, isWhole ? payload : shownResponse(context, request, payload))
      })
    },
  }
}
