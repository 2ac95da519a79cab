import type { FastifyInstance } from 'fastify'
import { ApiError } from '../api/errors.ts'
import type { Principal } from '../api/http.ts'

/** A request that another member of the cluster forwards, with the member's information about it. */
export interface PassedOn {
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

/** Carries `PassedOn` between members. */
export const CALLER_HEADER = 'x-lqx-caller'

/** Only the listener for members sets it; elsewhere the header is refused. */
const BY = Symbol('passed on by')
type Noted = object & { [BY]?: PassedOn }

export const notePassedOn = (raw: Noted, by: PassedOn): void => {
  raw[BY] = by
}

/** Undefined for a request that a client sent to this host. */
export const passedOn = (raw: Noted): PassedOn | undefined => raw[BY]

/** Refuses clients that claim to be a member. */
export function refuseForgedCallers(app: FastifyInstance): void {
  app.addHook('onRequest', (request, _reply, done) => {
    const isForged = request.headers[CALLER_HEADER] !== undefined && passedOn(request.raw) === undefined
    done(isForged ? new ApiError('forbidden', `Only members of the cluster may send ${CALLER_HEADER}.`) : undefined)
  })
}
