import { linesOf } from '../../system/lines.ts'
import type { Parser } from './parser.ts'
import { createResponder, MAX_LINE_BYTES } from './protocol.ts'

/** Replies to the requests on standard input, until that ends. */
export async function serveParsers(parsers: readonly Parser<never, unknown>[]): Promise<void> {
  const respond = createResponder(name => parsers.find(parser => parser.name === name))
  process.stdout.write('ready\n')
  for await (const line of linesOf(process.stdin, MAX_LINE_BYTES)) process.stdout.write(`${await respond(line)}\n`)
}
