import type { Readable } from 'node:stream'
import { ApiError } from '../../core/api/errors.ts'
import { NO_PROXY, type ProxyPort } from '../../core/web/proxy.port.ts'
import { webGet } from '../../core/web/web-get.ts'

/** A server that sends nothing for this long has stalled. */
const SILENCE_MS = 300_000

/** Downloads a URL. Rejects with `unavailable` and a readable reason. */
export async function download(url: string, signal: AbortSignal, proxies: ProxyPort = NO_PROXY): Promise<Readable> {
  const { response, sender } = await webGet(url, { proxies, signal, mayDowngrade: true }).catch((error: unknown) => {
    if (!(error instanceof ApiError)) throw error
    throw new ApiError('unavailable', `The host cannot reach this URL: ${error.message}`, { cause: error })
  })
  // The reader gets the error too; an early one must not end the process.
  response.on('error', () => {})
  if (response.statusCode !== 200) {
    response.destroy()
    throw new ApiError('unavailable', `${sender} responded with ${response.statusCode} ${response.statusMessage}.`)
  }
  return response.setTimeout(SILENCE_MS, () => response.destroy(new Error('the server has stopped sending')))
}
