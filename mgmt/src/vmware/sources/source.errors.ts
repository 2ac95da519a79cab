import { ApiError, type ErrorCode } from '../../core/api/errors.ts'

const CODES = {
  /** No response, a 503 that lasts, a broken stream or an expired lease. */
  unavailable: 'unavailable',
  /** Another task or a running VM holds what is needed. */
  busy: 'illegal_state',
  certificate: 'verification_failed',
  login: 'verification_failed',
  privilege: 'illegal_state',
  /** The free licence of ESXi allows no changes and no exports. */
  licence: 'illegal_state',
  /** The VM, snapshot, device or file does not exist. */
  missing: 'not_found',
  /** The guest cannot be shut down, because VMware Tools are not running. */
  'no-tools': 'illegal_state',
  /** The disk cannot be read in this way, or its changes are not known. */
  unsupported: 'illegal_state',
  /** The response is not what vSphere sends. */
  malformed: 'verification_failed',
  refused: 'illegal_state',
} as const satisfies Record<string, ErrorCode>

export type SourceFailure = keyof typeof CODES

/** What a VMware server has refused or failed to do. The message is for users, and quotes the server. */
export class SourceError extends ApiError {
  readonly reason: SourceFailure

  constructor(reason: SourceFailure, message: string, cause?: unknown) {
    super(CODES[reason], message, { details: { reason }, cause })
    this.reason = reason
  }
}

export const failedWith = (error: unknown, ...reasons: SourceFailure[]): error is SourceError =>
  error instanceof SourceError && reasons.includes(error.reason)

/** Whether the same request can succeed later, without a change by an administrator. */
export const isTemporary = (error: unknown): boolean => failedWith(error, 'unavailable', 'busy')
