import { once } from 'node:events'
import { type ClientRequest, type IncomingMessage, request } from 'node:http'
import type { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import type { z } from 'zod'

/** The service does not respond: it is stopped, starting, or stuck. */
export class ServiceDown extends Error {}

/** Milliseconds without data after which the service counts as stuck. */
const TIMEOUT_MS = 30_000
/** At the end of an upload the service flushes up to a gigabyte to disk. */
const SYNC_TIMEOUT_MS = 300_000

type ConsoleRequest = readonly ['GET' | 'POST', string]

const isOver = (error: unknown) => new ServiceDown('the management service is not responding', { cause: error })

function openRequest(socketPath: string, [method, path]: ConsoleRequest, timeout = TIMEOUT_MS): ClientRequest {
  // The connection stays open, because an early response would otherwise be lost with it.
  const sent = request({ socketPath, method, path, agent: false, timeout, headers: { connection: 'keep-alive' } })
  sent.on('timeout', () => sent.destroy(new Error('no response')))
  return sent
}

async function jsonOf(response: IncomingMessage): Promise<unknown> {
  let text = ''
  for await (const chunk of response.setEncoding('utf8')) text += String(chunk)
  return JSON.parse(text)
}

/** An error with the reason from the service. */
function refusal(body: unknown): Error {
  return new Error(typeof body === 'object' && body !== null && 'message' in body ? String(body.message) : '')
}

/** Sends a body and reads the response, which may arrive before the body is complete. */
async function exchange<T extends z.ZodType>(
  sent: ClientRequest,
  schema: T,
  send: () => Promise<void>,
): Promise<z.output<T>> {
  let status: number | undefined
  let body: unknown
  try {
    const responded = once(sent, 'response')
    // A failure to send shows in the response, or in its absence.
    send().catch(() => {})
    const [response] = await responded
    status = response.statusCode
    body = await jsonOf(response)
  } catch (error) {
    throw isOver(error)
  } finally {
    sent.destroy()
  }
  if (status === 200) return schema.parse(body)
  throw refusal(body)
}

/** Sends a request over the service's socket. Throws `ServiceDown`, or an error with the service's reason. */
export async function askService<T extends z.ZodType>(
  path: string,
  target: ConsoleRequest,
  schema: T,
  body?: object | Buffer,
): Promise<z.output<T>> {
  const sent = openRequest(path, target)
  return await exchange(sent, schema, async () => {
    sent.end(body === undefined || Buffer.isBuffer(body) ? body : JSON.stringify(body))
  })
}

/** Streams a file to the service. Throws like `askService`, and then stops reading `content`. */
export async function sendToService<T extends z.ZodType>(
  path: string,
  target: ConsoleRequest,
  schema: T,
  content: Readable,
): Promise<z.output<T>> {
  const sent = openRequest(path, target, SYNC_TIMEOUT_MS)
  let broken: unknown
  async function* pieces() {
    try {
      yield* content
    } catch (error) {
      broken = error
      throw error
    }
  }
  try {
    return await exchange(sent, schema, () => pipeline(pieces, sent))
  } catch (error) {
    throw broken ?? error
  } finally {
    content.destroy()
  }
}

/** Downloads a file from the service. */
export async function fetchFromService(
  path: string,
  url: string,
): Promise<{ content: Readable; sizeBytes: number; name: string }> {
  const sent = openRequest(path, ['GET', url])
  sent.end()
  let response: IncomingMessage
  try {
    ;[response] = await once(sent, 'response')
  } catch (error) {
    throw isOver(error)
  }
  if (response.statusCode !== 200) throw refusal(await jsonOf(response))
  const { 'content-length': length = '', 'content-disposition': disposition = '' } = response.headers
  return { content: response, sizeBytes: Number(length), name: /filename="([^"]*)"/.exec(disposition)?.[1] ?? '' }
}
