import type { FastifyRequest } from 'fastify'
import type { CallerAccess } from '../../core/api/access.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Principal } from '../../core/api/http.ts'
import { UnresolvedNameError } from '../../core/http/names.ts'
import { describeLosses } from '../../core/loss/acceptance.ts'
import { LossDetails } from '../../core/loss/loss.schema.ts'
import { reachOf } from '../grants/rights.rules.ts'
import { type CheckContext, callOf } from './context.ts'
import { redacted, redactedDetails, redactedText, type Sight } from './redaction.rules.ts'
import { sightOf } from './sight.ts'
import { fieldsOf } from './subject.ts'
import * as shown from './views.rules.ts'

/** What members of projects receive: responses, lists, events and errors. */

const sentIn = (request: FastifyRequest) => () => JSON.stringify([request.params, request.query, fieldsOf(request)])

const UNREADABLE_TARGET = 'Some backups cannot be listed. Ask an administrator.'

export function shownResponse(context: CheckContext, request: FastifyRequest, payload: object): object {
  const { caller, operation, isMember } = callOf(context, request)
  if (!isMember) return payload
  const view = (item: object) => operation?.view?.(item, caller) ?? item
  const { items, problems } = payload as { items?: object[]; problems?: string[] }
  const viewed = items
    ? { ...payload, items: items.map(view), ...(problems?.length && { problems: [UNREADABLE_TARGET] }) }
    : view(payload)
  return redacted(viewed, sightOf(context, caller, sentIn(request)))
}

/** The losses of others are only counted. */
function shownLosses(all: LossDetails, sight: Sight): ApiError {
  const own = all.losses.filter(({ resource }) => sight.seesRef(resource))
  const details = { ...all, losses: redacted(own, sight) }
  return new ApiError('would_lose', describeLosses(details), { details })
}

const NO_CAPACITY = 'No host can run this VM. Reduce its size, or ask an administrator.'

export const accessOf = (context: CheckContext, request: FastifyRequest): CallerAccess => ({
  has: permission => callOf(context, request).caller.has(permission),
  isMember: () => callOf(context, request).isMember,
  consumer: () => context.consumers.of(request.principal as Principal),
  reach: () => reachOf(context.policy.rightsOf(request.principal as Principal)),

  listFilter() {
    const { caller, operation, permission, isMember } = callOf(context, request)
    return isMember ? item => operation?.lists?.(item, caller, permission) ?? false : undefined
  },

  resourceIds() {
    const { inventory } = context
    const { caller, permission, isMember } = callOf(context, request)
    if (!isMember) return undefined
    const all = [...inventory.existing(), ...inventory.deleted()]
    return all.filter(item => caller.allows(permission, inventory.pathOf(item))).map(({ id }) => id)
  },

  shownEvent(event) {
    const { caller } = callOf(context, request)
    if (event.type === 'resource') return caller.seesRef(event) ? event : undefined
    if (caller.has('tasks:read')) return event
    if (!caller.allows('tasks:read', caller.pathOfTask(event.task))) return undefined
    return { ...event, task: redacted(shown.task(event.task), sightOf(context, caller)) }
  },

  shownError(error) {
    const { caller, isMember, isAdmitted } = callOf(context, request)
    if (!isMember || !isAdmitted) return error
    const { code, message, details } = error
    if (details?.refusals !== undefined && !caller.has('hosts:read')) return new ApiError(code, NO_CAPACITY)
    // It only repeats the request, whose body may not have been parsed on this host.
    if (error instanceof UnresolvedNameError) return error
    const sight = sightOf(context, caller, sentIn(request))
    if (code === 'would_lose') return shownLosses(LossDetails.parse(details), sight)
    return new ApiError(code, redactedText(message, sight), details && { details: redactedDetails(details, sight) })
  },
})
