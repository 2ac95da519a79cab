import { createHash } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import aws4 from 'aws4'
import type { ByteRange } from '../../../core/lib/block-map.ts'
import { explainConnection, isCertificateError } from '../../../system/network/connection-error.ts'
import { type HttpResponse, hostOf, ProxyError, portOf } from '../../../system/network/http-client.ts'
import { httpExchanges } from '../../../system/network/http-exchange.ts'
import type { S3Location } from '../engine.driver.ts'
import { failure } from '../failure.rules.ts'
import { atPace, lengthOf, MAX_FILE_BYTES, type Traffic } from './backend.ts'
import {
  codeOf,
  isError,
  isWebPage,
  type Persistence,
  persistenceOf,
  requestedPauseMs,
  s3Failure,
} from './s3-errors.rules.ts'

/**
 * How often a request is sent. With the pauses below, 5 attempts take 4 seconds, 10 take 92 seconds, and 17 take 5
 * minutes. `probe` applies while a user waits for the test of a location, and `known` once the server has responded.
 */
const ATTEMPTS = {
  probe: { unreachable: 2, temporary: 5, unknown: 2, permanent: 1 },
  first: { unreachable: 10, temporary: 10, unknown: 5, permanent: 1 },
  known: { unreachable: 17, temporary: 17, unknown: 5, permanent: 1 },
}
const PAUSE_MS = { first: 250, longest: 30_000, requested: 120_000 }
const IDLE_MS = { probe: 15_000, other: 60_000 }

interface FailedAttempt {
  kind: Persistence | 'unreachable'
  error: unknown
  pauseMs?: number
}

interface S3Request {
  /** Below the prefix. Without it, the request is for the bucket. */
  name?: string
  query?: Record<string, string>
  headers?: Record<string, string>
  range?: ByteRange | undefined
  body?: Buffer[]
  sha256?: string
  /** Statuses that are returned instead of thrown. */
  tolerate?: number[]
  /** Throws when a successful response is not what was asked for. */
  validate?(response: HttpResponse): void
  signal?: AbortSignal
}

export type S3Client = (method: 'GET' | 'PUT' | 'DELETE', request: S3Request) => Promise<HttpResponse>

const encode = (text: string) =>
  encodeURIComponent(text).replace(/[!'()*]/g, each => `%${each.charCodeAt(0).toString(16).toUpperCase()}`)
const digest = (algorithm: string, parts: Buffer[]) =>
  parts.reduce((hash, part) => hash.update(part), createHash(algorithm)).digest()

export const keyOf = ({ prefix }: S3Location, name: string): string => (prefix === '' ? name : `${prefix}/${name}`)

export const pathOf = (location: S3Location, name?: string): string =>
  ['', location.bucket, ...(name === undefined ? [] : keyOf(location, name).split('/'))].map(encode).join('/')

function failureIn(response: HttpResponse, request: S3Request, isLastAttempt: boolean): FailedAttempt | undefined {
  if (!isError(response)) {
    try {
      return void request.validate?.(response)
    } catch (error) {
      return { kind: 'unknown', error }
    }
  }
  const kind = persistenceOf(response)
  const isExpected = request.tolerate?.includes(response.status) && codeOf(response) !== 'NoSuchBucket'
  // The page "404 Not Found" of a proxy says nothing about the object, unless the proxy sends it for all that are missing.
  if (isExpected && kind !== 'temporary' && (isLastAttempt || !isWebPage(response))) return undefined
  return { kind, error: s3Failure(response), pauseMs: requestedPauseMs(response, Date.now()) }
}

/** Signs requests, and repeats them after temporary failures. */
export function s3Client(location: S3Location, traffic: Traffic): S3Client {
  const { accessKeyId, secretAccessKey, caCertificate: ca, proxy } = location
  if (accessKeyId === '' || secretAccessKey === '') throw failure('refused', 'enter an access key and a secret key')
  const origin = new URL(location.endpoint)
  const scope = { service: 's3', region: location.region || 'us-east-1', host: origin.host }
  const exchange = httpExchanges(origin, { ca, proxy: proxy && { ...proxy, url: new URL(proxy.url) } })
  let attempts = traffic.isProbe ? ATTEMPTS.probe : ATTEMPTS[traffic.isKnown ? 'known' : 'first']

  const send: S3Client = (method, request) => {
    const { body = [], range, signal = traffic.signal } = request
    const query = Object.entries(request.query ?? {}).map(([name, value]) => `${name}=${encode(value)}`)
    const path = pathOf(location, request.name) + (query.length > 0 ? `?${query.join('&')}` : '')
    const unsigned = {
      ...request.headers,
      'X-Amz-Content-Sha256': request.sha256 ?? digest('sha256', body).toString('hex'),
      ...(range && { Range: `bytes=${range.offset}-${range.offset + range.length - 1}` }),
      // Object Lock requires a checksum, and this is the one that all servers know.
      ...(method === 'PUT' && {
        'Content-Length': lengthOf(body),
        'Content-MD5': digest('md5', body).toString('base64'),
      }),
    }
    const { headers = {} } = aws4.sign({ ...scope, method, path, headers: unsigned }, { accessKeyId, secretAccessKey })
    const idleMs = attempts === ATTEMPTS.probe ? IDLE_MS.probe : IDLE_MS.other
    const limits = { signal, idleMs, maxResponseBytes: Math.max(MAX_FILE_BYTES, range?.length ?? 0) }
    return exchange({ method, path, headers, body: atPace(body, traffic), ...limits })
  }

  const connectionFailure = (error: Error): FailedAttempt => {
    const isProxy = error instanceof ProxyError
    const { message } = isProxy ? error : explainConnection(error, { server: hostOf(origin), port: portOf(origin) })
    return (isProxy ? error.status === 407 : isCertificateError(error))
      ? { kind: 'permanent', error: failure('refused', message) }
      : { kind: 'unreachable', error: failure('unreachable', message) }
  }

  return async (method, request) => {
    const { signal = traffic.signal } = request
    const counts = { unreachable: 0, temporary: 0, unknown: 0, permanent: 0 }
    for (let round = 0; ; round++) {
      const outcome = await send(method, request).then(
        response => failureIn(response, request, counts.unknown + 1 >= attempts.unknown) ?? response,
        connectionFailure,
      )
      if ('status' in outcome) {
        attempts = ATTEMPTS.known
        await traffic.pace(outcome.body.length)
        return outcome
      }
      signal.throwIfAborted()
      if (++counts[outcome.kind] >= attempts[outcome.kind]) throw outcome.error
      const pauseMs = Math.max(
        Math.min(PAUSE_MS.first * 2 ** round, PAUSE_MS.longest),
        Math.min(outcome.pauseMs ?? 0, PAUSE_MS.requested),
      )
      await delay(pauseMs, undefined, { signal })
    }
  }
}
