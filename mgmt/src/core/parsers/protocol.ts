import { z } from 'zod'
import { ApiError } from '../api/errors.ts'
import type { Parser, Reading } from './parser.ts'

/** Each request is one line of JSON, and so is its reply. A parser that reads a file takes a request for each part. */

/** The largest table of a disk image fits, and so does a line with it in Base64. */
const MAX_READ_BYTES = 32 * 1024 ** 2
export const MAX_LINE_BYTES = 2 * MAX_READ_BYTES

export type Request =
  | { type: 'parse'; id: number; parser: string; input: unknown }
  | { type: 'bytes'; id: number; base64: string }
  | { type: 'cancel'; id: number }

export const Reply = z.discriminatedUnion('type', [
  z.strictObject({ type: z.literal('result'), value: z.unknown().optional() }),
  z.strictObject({
    type: z.literal('read'),
    position: z.int().nonnegative(),
    length: z.int().nonnegative().max(MAX_READ_BYTES),
  }),
  z.strictObject({
    type: z.literal('refusal'),
    code: z.enum(['invalid_request', 'verification_failed', 'forbidden']),
    message: z.string(),
    details: z.strictObject({ field: z.string() }).optional(),
  }),
  z.strictObject({ type: z.literal('fault'), message: z.string() }),
])
export type Reply = z.infer<typeof Reply>

const isReading = (value: unknown): value is Reading<unknown> => value instanceof Iterator

function failureOf(error: unknown): object {
  if (error instanceof ApiError)
    return { type: 'refusal', code: error.code, message: error.message, details: error.details }
  return { type: 'fault', message: error instanceof Error ? (error.stack ?? error.message) : String(error) }
}

/** The side of the protocol that runs the parsers. It never rejects. */
export function createResponder(find: (name: string) => Parser<never, unknown> | undefined) {
  const readings = new Map<number, Reading<unknown>>()

  const advance = (id: number, reading: Reading<unknown>, bytes: Uint8Array): Reply => {
    const step = reading.next(bytes)
    if (step.done) return { type: 'result', value: step.value }
    readings.set(id, reading)
    return { type: 'read', position: step.value.position, length: step.value.length }
  }

  const handle = async (request: Request): Promise<Reply> => {
    const reading = readings.get(request.id)
    readings.delete(request.id)
    if (request.type === 'cancel') return { type: 'result' }
    if (request.type === 'bytes') {
      if (reading === undefined) throw new Error('the process was restarted while it read the file')
      return advance(request.id, reading, Buffer.from(request.base64, 'base64'))
    }
    const parser = find(request.parser)
    if (parser === undefined) throw new Error(`there is no parser "${request.parser}"`)
    const value = await parser.parse(request.input as never)
    return isReading(value) ? advance(request.id, value, new Uint8Array()) : { type: 'result', value }
  }

  return async (line: string): Promise<string> => JSON.stringify(await handle(JSON.parse(line)).catch(failureOf))
}
