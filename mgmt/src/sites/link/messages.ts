import type { Duplex } from 'node:stream'
import { z } from 'zod'
import { ErrorBody } from '../../core/api/error-body.ts'
import { ApiError, ERROR_STATUS } from '../../core/api/errors.ts'
import { tryParseStored } from '../../core/lib/parse-stored.ts'
import { readLine } from '../../core/lib/read-line.ts'

/** Each channel begins with one line of JSON in each direction. */

const MAX_MESSAGE = 2_000

const Reply = z.object({
  result: z.unknown().optional(),
  error: z
    .object({ code: ErrorBody.shape.code.catch('unavailable'), message: z.string(), details: ErrorBody.shape.details })
    .optional(),
})

/** Makes any stream behave like a socket: errors only close it, and it is never half open. */
export const asChannel = (stream: Duplex): Duplex =>
  stream.on('error', () => stream.destroy()).once('end', () => stream.end())

export const send = (channel: Duplex, message: object): void => void channel.write(`${JSON.stringify(message)}\n`)

export const sendError = (channel: Duplex, { code, message, details }: ApiError): void =>
  send(channel, { error: { code, message, details } })

const invalid = () => new Error('It sent a message that this version does not understand.')

/** Fields that only a newer version knows are left out. */
function validated<T>(schema: z.ZodType<T>, value: unknown): T {
  const parsed = tryParseStored(schema, value)
  if (parsed === undefined && !schema.safeParse(value).success) throw invalid()
  return parsed as T
}

/** Rejects with a sentence about the other side. */
export async function receive<T>(
  channel: Duplex,
  schema: z.ZodType<T>,
  timeoutMs: number,
  onRead?: (bytes: number) => void,
): Promise<T> {
  const late = new AbortController()
  const timer = setTimeout(() => late.abort(), timeoutMs)
  try {
    return validated(schema, JSON.parse(await readLine(channel, late.signal, onRead)))
  } catch (cause) {
    if (late.signal.aborted) throw new Error(`It sent no response within ${timeoutMs / 1000} seconds.`)
    throw channel.readable ? invalid() : new Error('The connection was closed.', { cause })
  } finally {
    clearTimeout(timer)
  }
}

/** Also rejects with the `ApiError` of the other side, but never with one that would log a user out here. */
export async function receiveResult<T>(channel: Duplex, schema: z.ZodType<T>, timeoutMs: number): Promise<T> {
  const { result, error } = await receive(channel, Reply, timeoutMs)
  if (error === undefined) return validated(schema, result)
  const { code, message, details } = error
  const isAboutLogin = ERROR_STATUS[code] === 401 || code === 'setup_required' || code === 'csrf_failed'
  throw new ApiError(isAboutLogin ? 'unavailable' : code, message.slice(0, MAX_MESSAGE), details && { details })
}
