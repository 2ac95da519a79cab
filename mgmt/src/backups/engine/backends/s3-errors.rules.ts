import type { HttpResponse } from '../../../system/network/http-client.ts'
import { failure } from '../failure.rules.ts'
import { fieldOf } from './s3.parse.ts'

/**
 * `temporary` errors are expected to pass. Like restic, the client also repeats a request after any other error that is
 * not `permanent`: a proxy, or one node of a server, may have sent it.
 */
export type Persistence = 'temporary' | 'unknown' | 'permanent'

const TEMPORARY_STATUSES = new Set([408, 409, 425, 429, 499])
const TEMPORARY_CODES =
  /^(Request(Error|Timeout|LimitExceeded|Throttled)|Throttling|SlowDown|InternalError|ServiceUnavailable|ExpiredToken)/
const PERMANENT_CODES = new Set(['AccessDenied', 'InvalidRange', 'InvalidObjectState'])

const REASONS = new Map([
  ['InvalidAccessKeyId', 'the access key is unknown'],
  ['SignatureDoesNotMatch', 'the secret key is wrong'],
  ['NoSuchBucket', 'the bucket does not exist'],
  ['AccessDenied', 'access is denied'],
  ['RequestTimeTooSkewed', 'the clocks of this host and the server differ'],
  ['AuthorizationHeaderMalformed', 'the region is wrong'],
  ['PermanentRedirect', 'the bucket has another endpoint'],
  ['InvalidObjectState', 'the object is archived, possibly by a lifecycle rule'],
])

const textOf = ({ body }: HttpResponse) => body.toString('utf8', 0, 8192)

export const codeOf = (response: HttpResponse): string | undefined => fieldOf(textOf(response), 'Code')

/** Proxies send such pages, even with the status 200. */
export const isWebPage = ({ body }: HttpResponse): boolean =>
  /^\s*<(!doctype html|html)/i.test(body.toString('latin1', 0, 200))

/** S3 may send an error after it has sent the status 200. No file of a repository begins like one. */
export const isError = (response: HttpResponse): boolean =>
  response.status >= 300 ||
  isWebPage(response) ||
  /^\s*(<\?xml[^>]*>\s*)?<Error[ >]/.test(response.body.toString('latin1', 0, 200))

export function persistenceOf(response: HttpResponse): Persistence {
  const { status } = response
  const code = codeOf(response) ?? ''
  if (status === 507 || PERMANENT_CODES.has(code)) return 'permanent'
  const isTemporary = (status >= 500 && status !== 501) || TEMPORARY_STATUSES.has(status) || TEMPORARY_CODES.test(code)
  return isTemporary ? 'temporary' : 'unknown'
}

/** The pause that `Retry-After` asks for; 0 without that header. */
export function requestedPauseMs({ headers }: HttpResponse, now: number): number {
  const value = headers['retry-after'] ?? ''
  return (/^\d+$/.test(value) ? Number(value) * 1000 : Date.parse(value) - now) || 0
}

/** What the code means, followed by the server's own words. */
function reasonOf(response: HttpResponse): string {
  const text = textOf(response)
  const code = codeOf(response)
  const fallback = response.status < 300 ? 'this is not an S3 server' : `HTTP status ${response.status}`
  const meaning = code === undefined ? fallback : (REASONS.get(code) ?? code)
  const message = fieldOf(text, 'Message') ?? fieldOf(text, 'title') ?? /^[ -;=-~]{1,300}$/.exec(text.trim())?.[0]
  const words = [meaning, ...(message === undefined || /^Access Denied\.?$/i.test(message) ? [] : [message])].join(': ')
  const region = fieldOf(text, 'Region') ?? response.headers['x-amz-bucket-region']
  const place = fieldOf(text, 'Endpoint') ?? (region && `the region ${region}`)
  const isMisdirected = /Redirect|Region|Location|HeaderMalformed/.test(code ?? '') || response.status === 301
  return isMisdirected && place ? `${words}; the bucket is in ${place}` : words
}

export function s3Failure(response: HttpResponse): Error {
  const reason = reasonOf(response)
  if (persistenceOf(response) === 'temporary') return failure('unreachable', reason)
  const isFull = /Quota|StorageFull/.test(codeOf(response) ?? '') || /storage (cap|quota)/i.test(reason)
  return failure(isFull || response.status === 507 ? 'full' : 'refused', reason)
}
