import type { IncomingMessage } from 'node:http'
import { pipeline, Transform } from 'node:stream'
import { ApiError } from '../../core/api/errors.ts'
import { NO_PROXY, type ProxyPort } from '../../core/web/proxy.port.ts'
import { TEMPORARY_STATUSES, type WebResponse, webGet } from '../../core/web/web-get.ts'
import type { DownloadClient, DownloadOptions } from './download.client.ts'
import { readText } from './download.text.ts'
import { publicServersOnly } from './public-servers.ts'

const refused = (message: string) => new ApiError('invalid_request', message)

function failure({ response, sender }: WebResponse): ApiError {
  response.destroy()
  const status = response.statusCode ?? 0
  if (TEMPORARY_STATUSES.includes(status))
    return new ApiError('unavailable', `${sender} returned ${status}. Try again later.`)
  if (status === 404 || status === 410) return refused('The server has no such file. Check the URL.')
  if (status === 401 || status === 403) return refused(`${sender} denied access to this file (${status}).`)
  return refused(`${sender} returned ${status} instead of the file.`)
}

/** A value that changes with the file; a weak tag does not guarantee equal bytes. */
function versionOf({ headers }: IncomingMessage): string | undefined {
  return headers.etag?.startsWith('"') ? headers.etag : headers['last-modified']
}

/** `bytes 100-199/200`: the first position, and the length of the file. */
function partOf(response: IncomingMessage): { position: number; sizeBytes: number | undefined } | undefined {
  const [, first, total] = /^bytes (\d+)-\d+\/(\d+|\*)$/.exec(response.headers['content-range'] ?? '') ?? []
  if (first === undefined) return undefined
  return { position: Number(first), sizeBytes: total === '*' ? undefined : Number(total) }
}

const lengthOf = ({ headers }: IncomingMessage): number | undefined =>
  headers['content-length'] === undefined ? undefined : Number(headers['content-length'])

export function createHttpDownloads(proxies: ProxyPort = NO_PROXY): DownloadClient {
  const get = (url: string, headers: Record<string, string>, { allowPrivate, signal }: DownloadOptions) =>
    webGet(url, { proxies, headers, signal, ...(!allowPrivate && { lookupFor: publicServersOnly() }) })
  return {
    async open(url, { from, version, onBytes, ...options }) {
      const range: Record<string, string> = from === 0 ? {} : { range: `bytes=${from}-` }
      let found = await get(url, version === undefined ? range : { ...range, 'if-range': version }, options)
      const status = found.response.statusCode
      const part = status === 206 ? partOf(found.response) : undefined
      if (status === 416 || (status === 206 && part?.position !== from)) {
        // The file became shorter, or the server does not support ranges.
        found.response.destroy()
        found = await get(url, {}, options)
      }
      const { response } = found
      if (response.statusCode !== 200 && response.statusCode !== 206) throw failure(found)
      const counted = new Transform({
        transform(chunk: Buffer, _, done) {
          onBytes(chunk.length)
          done(null, chunk)
        },
      })
      const isPart = response.statusCode === 206
      const { position, sizeBytes } = isPart && part ? part : { position: 0, sizeBytes: lengthOf(response) }
      const body = pipeline(response, counted, () => {})
      return { body, position, sizeBytes, version: versionOf(response) }
    },

    async text(url, options) {
      const found = await get(url, {}, options)
      const status = found.response.statusCode ?? 0
      if (status === 200) return await readText(found.response)
      const error = failure(found)
      if (status === 404 || status === 410) return undefined
      if (error.code === 'unavailable' || status >= 500) throw error
      throw new ApiError(error.code, error.message, { details: { isDenied: true } })
    },
  }
}
