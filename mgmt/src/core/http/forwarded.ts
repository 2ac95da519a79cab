import type { FastifyInstance } from 'fastify'
import { ApiError } from '../api/errors.ts'
import type { Principal } from '../api/http.ts'

/** A request that another member of the cluster forwards, with the member's information about it. */
export interface ForwardedBy {
  readonly principal: Principal
  /** Address of the client, for the audit log. */
  readonly address: string
  /** Both hosts log it under the same id. */
  readonly requestId: string
  /** Why this host was selected, if the request named no host. */
  readonly because?: string | undefined
  /** When the other member connected, by `performance.now()`. */
  readonly connectedAtMs: number
  /** False once the other member has ended the connection, which it does when the session has ended. */
  readonly isOpen: () => boolean
}

/** Carries `ForwardedBy` between members. */
export const CALLER_HEADER = 'x-lqx-caller'

/** Only the listener for members sets it; elsewhere the header is refused. */
const BY = Symbol('forwarded by')
type Noted = object & { [BY]?: ForwardedBy }

export const markForwarded = (raw: Noted, by: ForwardedBy): void => {
  raw[BY] = by
}

/** Undefined for a request that a client sent to this host. */
export const forwardedBy = (raw: Noted): ForwardedBy | undefined => raw[BY]

/** Refuses clients that claim to be a member. */
export function refuseForgedCallers(app: FastifyInstance): void {
  app.addHook('onRequest', (request, _reply, done) => {
    const isForged = request.headers[CALLER_HEADER] !== undefined && forwardedBy(request.raw) === undefined
    done(isForged ? new ApiError('forbidden', `Only members of the cluster may send ${CALLER_HEADER}.`) : undefined)
  })
}
