import { isSandboxOn, startInSandbox } from '../../system/systemd/sandbox.ts'
import { type Channel, openProcess } from './channel.ts'
import { createParsers } from './client.ts'
import type { Parser, Parsers } from './parser.ts'
import { createResponder } from './protocol.ts'

/** The largest OVF takes about two seconds on a server; an emulated or overloaded host needs many times as long. */
const DEADLINES = { startMs: 120_000, replyMs: 30_000 }
/** Long enough for the next preview of the same import. */
const IDLE_MS = 20_000

const inSandbox = (): Channel =>
  openProcess(signal => startInSandbox('/usr/lib/limiquantix/limiquantixd', ['parsers'], signal), DEADLINES)

/** Without the sandbox, the parsers run in this process: with the same protocol and checks, but without a deadline. */
const used = new Map<string, Parser<never, unknown>>()
const inThisProcess = (): Channel => ({ exchange: createResponder(name => used.get(name)), close() {} })

const groups = createParsers(() => (isSandboxOn() ? inSandbox() : inThisProcess()), IDLE_MS)

/** The parser processes of this host. Services reach them as `core.parsers`. */
export const parsers: Parsers = {
  run(parser, input, options) {
    used.set(parser.name, parser)
    return groups.run(parser, input, options)
  },
}
