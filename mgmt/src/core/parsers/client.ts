import { ApiError } from '../api/errors.ts'
import type { Channel } from './channel.ts'
import { createFairQueue } from './fair-queue.ts'
import type { ParseOptions, Parser, ParserGroup, Parsers } from './parser.ts'
import { Reply, type Request } from './protocol.ts'

/** Several of the largest descriptors. */
const MAX_WAITING_BYTES = 32 * 1024 ** 2

const failed = (cause: unknown) =>
  new ApiError(
    'unavailable',
    'The input could not be read: its parser failed or took too long. Try again, and check the host log if it recurs.',
    { cause },
  )

/** The parsers of one group. Their channel is opened on demand, and closed when it has failed or been idle. */
function createGroup(open: () => Channel, idleMs: number): Parsers {
  const inTurn = createFairQueue(MAX_WAITING_BYTES)
  let channel: Channel | undefined
  let idle: NodeJS.Timeout | undefined
  let running = 0
  let lastId = 0

  const close = () => {
    channel?.close()
    channel = undefined
  }

  const send = (caller: string, request: Request): Promise<Reply> => {
    const line = JSON.stringify(request)
    return inTurn(caller, line.length, async () => {
      try {
        channel ??= open()
        return Reply.parse(JSON.parse(await channel.exchange(line)))
      } catch (cause) {
        close()
        throw failed(cause)
      }
    })
  }

  const converse = async (parser: string, input: unknown, { caller, read }: ParseOptions) => {
    const id = ++lastId
    let reply = await send(caller, { type: 'parse', id, parser, input })
    while (reply.type === 'read') {
      if (read === undefined) throw failed(new Error(`the parser "${parser}" has no file to read`))
      const bytes = await read(reply.position, reply.length).catch(async (error: unknown) => {
        await send(caller, { type: 'cancel', id }).catch(() => {})
        throw error
      })
      reply = await send(caller, { type: 'bytes', id, base64: Buffer.from(bytes).toString('base64') })
    }
    return reply
  }

  return {
    async run<Input, Result>({ name, result }: Parser<Input, Result>, input: Input, options: ParseOptions) {
      clearTimeout(idle)
      running++
      try {
        const reply = await converse(name, input, options)
        if (reply.type === 'fault') throw failed(new Error(reply.message))
        if (reply.type === 'refusal')
          throw new ApiError(reply.code, reply.message, reply.details && { details: reply.details })
        const checked = result.safeParse(reply.value)
        if (!checked.success) throw failed(checked.error)
        return checked.data
      } finally {
        if (--running === 0) idle = setTimeout(close, idleMs).unref()
      }
    },
  }
}

export function createParsers(open: () => Channel, idleMs: number): Parsers {
  const groups: Record<ParserGroup, Parsers> = {
    documents: createGroup(open, idleMs),
    files: createGroup(open, idleMs),
    logins: createGroup(open, idleMs),
    passwords: createGroup(open, idleMs),
  }
  return { run: (parser, input, options) => groups[parser.group].run(parser, input, options) }
}
