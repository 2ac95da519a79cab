export interface Problem {
  code: string
  message: string
  requestId?: string
  details?: Record<string, unknown>
}

/**
 * An error response, a failed task, or a failure of the client. The last two have the status 0. The client's own codes
 * are `invalid_settings`, `untrusted`, `unreachable` (nothing was sent), `connection_lost` (the request may have taken
 * effect) and `bad_response`.
 */
export class ApiFailure extends Error {
  readonly status: number
  readonly code: string
  readonly requestId: string | undefined
  readonly details: Record<string, unknown>
  /** An earlier attempt may have taken effect, and may be the cause of this error: a 412, for example. */
  afterLostResponse = false

  constructor(status: number, problem: Problem) {
    super(problem.message)
    this.name = 'ApiFailure'
    this.status = status
    this.code = problem.code
    this.requestId = problem.requestId
    this.details = problem.details ?? {}
  }
}

export const failure = (code: string, message: string) => new ApiFailure(0, { code, message })

export const hasCode = (error: unknown, ...codes: string[]): error is ApiFailure =>
  error instanceof ApiFailure && codes.includes(error.code)

/** The error that a response stands for. It may come from a proxy instead of a host. */
export function failureOf(status: number, text: string): ApiFailure {
  try {
    const problem = JSON.parse(text) as Problem
    if (typeof problem.code === 'string' && typeof problem.message === 'string') return new ApiFailure(status, problem)
  } catch {
    // Described by its status below.
  }
  const codes: Record<number, string> = {
    413: 'too_large',
    502: 'connection_lost',
    503: 'unavailable',
    504: 'connection_lost',
  }
  const message = `The response (HTTP ${status}) is not from LimiQuantix. Check the address and any proxy in between.`
  return new ApiFailure(status, { code: codes[status] ?? 'bad_response', message })
}
