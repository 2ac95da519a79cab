import { createHash } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import aws4 from 'aws4'
import type { ByteRange } from '../../../core/lib/block-map.ts'
import { explainConnection, isCertificateError } from '../../../system/network/connection-error.ts'
import { type HttpResponse, httpExchanges } from '../../../system/network/http-exchange.ts'
import { hostOf, ProxyError, portOf } from '../../../system/network/http-get.ts'
import type { S3Location } from '../engine.driver.ts'
import { failure, failureOf } from '../failure.rules.ts'
import { atPace, lengthOf, MAX_FILE_BYTES, type Traffic } from './backend.ts'
import { fieldOf, s3Failure } from './s3.parse.ts'

/** A wrong address is reported quickly; a server that has responded before gets two minutes to come back. */
const PATIENCE = { first: { attempts: 2, idleMs: 15_000 }, later: { attempts: 10, idleMs: 60_000 } }
const FIRST_PAUSE_MS = 250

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

/** Signs requests, and repeats them after temporary failures. */
export function s3Client(location: S3Location, traffic: Traffic): S3Client {
  const { accessKeyId, secretAccessKey, caCertificate: ca, proxy } = location
  if (accessKeyId === '' || secretAccessKey === '') throw failure('refused', 'enter an access key and a secret key')
  const origin = new URL(location.endpoint)
  const scope = { service: 's3', region: location.region || 'us-east-1', host: origin.host }
  const exchange = httpExchanges(origin, { ca, proxy: proxy && { ...proxy, url: new URL(proxy.url) } })
  let patience = PATIENCE.first

  const attempt: S3Client = async (method, request) => {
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
    const limits = { signal, idleMs: patience.idleMs, maxResponseBytes: Math.max(MAX_FILE_BYTES, range?.length ?? 0) }
    const response = await exchange({ method, path, headers, body: atPace(body, traffic), ...limits }).catch(error => {
      signal.throwIfAborted()
      if (error instanceof ProxyError) throw failure(error.status === 407 ? 'refused' : 'unreachable', error.message)
      const { message } = explainConnection(error, { server: hostOf(origin), port: portOf(origin) })
      throw failure(isCertificateError(error) ? 'refused' : 'unreachable', message)
    })
    if (response.status >= 300) {
      const text = response.body.toString()
      if (!request.tolerate?.includes(response.status) || fieldOf(text, 'Code') === 'NoSuchBucket')
        throw s3Failure(response.status, text)
    }
    patience = PATIENCE.later
    await traffic.pace(response.body.length)
    return response
  }

  return async (method, request) => {
    for (let failed = 0; ; failed++) {
      try {
        return await attempt(method, request)
      } catch (error) {
        if (failureOf(error) !== 'unreachable' || failed + 1 >= patience.attempts) throw error
      }
      await delay(FIRST_PAUSE_MS * 2 ** failed, undefined, { signal: request.signal ?? traffic.signal })
    }
  }
}
