import type { ErrorBody } from '../../../mgmt/api-types.ts'
import { asSentence } from '../../../mgmt/src/core/api/field-words.rules.ts'

/**
 * `network`: no response; `unexpected`: not a response of the API; `file_changed`: a selected local file has changed;
 * `declined`: the user has not accepted what the request would lose.
 */
export type FailureCode = ErrorBody['code'] | 'network' | 'unexpected' | 'file_changed' | 'declined'

/** A failed request with the API's error. */
export class ApiFailure extends Error {
  override readonly name = 'ApiFailure'
  readonly status: number
  readonly code: FailureCode
  readonly requestId: string | undefined
  readonly details: Record<string, unknown> | undefined
  /** The body of the request, by which a form recognises a refused value. */
  sent: unknown

  constructor(
    status: number,
    body: { code: FailureCode; message: string } & Partial<Omit<ErrorBody, 'code' | 'message'>>,
  ) {
    super(body.message)
    this.status = status
    this.code = body.code
    this.requestId = body.requestId
    this.details = body.details
  }
}

function isErrorBody(value: unknown): value is ErrorBody {
  return typeof value === 'object' && value !== null && 'code' in value && 'message' in value && 'requestId' in value
}

const NO_HOST = 'A proxy between this computer and the host gets no response from it'
/** Errors that the service never sends without a body, so they come from a proxy. */
const FROM_A_PROXY: Record<number, string> = {
  413: 'A proxy between this computer and the host refuses requests of this size (413). Raise its limit, in nginx "client_max_body_size".',
  502: `${NO_HOST} (502). Check that the host is on.`,
  503: `${NO_HOST} (503). Check that the host is on.`,
  504: `${NO_HOST} in time (504). Try again, or raise the proxy's timeout.`,
}

/** Converts an error response. */
export function failureFrom(status: number, text: string): ApiFailure {
  try {
    const body: unknown = JSON.parse(text)
    if (isErrorBody(body)) return new ApiFailure(status, body)
  } catch {
    // A page for users: from a proxy, or from another service at this address.
  }
  const unexplained = `The service returned status ${status} without a message. Reload the page. If that does not help, check the host's logs.`
  return new ApiFailure(status, { code: 'unexpected', message: FROM_A_PROXY[status] ?? unexplained })
}

export const failureOf = async (response: Response): Promise<ApiFailure> =>
  failureFrom(response.status, await response.text().catch(() => ''))

/** True when a proxy limits the size of requests. The service's own limits have an error body. */
export const isProxyLimit = (error: unknown): boolean =>
  error instanceof ApiFailure && error.status === 413 && error.code === 'unexpected'

/** The user's own decision, which needs no message. */
export const isDeclined = (error: unknown): boolean => error instanceof ApiFailure && error.code === 'declined'

/** The error for a request without response. */
export function networkFailure(): ApiFailure {
  return new ApiFailure(0, {
    code: 'network',
    message: 'The host does not respond. Check that it is running and that this computer can reach it.',
  })
}

/** Converts any thrown value, to show it. */
export function toFailure(error: unknown): ApiFailure {
  if (error instanceof ApiFailure) return error
  return new ApiFailure(0, { code: 'unexpected', message: error instanceof Error ? error.message : String(error) })
}

/** Messages per field, from the details of `invalid_request`. */
export function fieldErrors(error: unknown): Record<string, string> {
  if (!(error instanceof ApiFailure)) return {}
  const issues = error.details?.issues
  if (!Array.isArray(issues)) return {}
  return Object.fromEntries(
    issues.flatMap((issue: { path?: unknown; message?: unknown }) =>
      typeof issue.message === 'string' && issue.path !== undefined
        ? [[Array.isArray(issue.path) ? issue.path.join('.') : String(issue.path), asSentence(issue.message)]]
        : [],
    ),
  )
}
