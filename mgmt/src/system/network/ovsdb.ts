import { connect } from 'node:net'
import { z } from 'zod'

/**
 * Transactions on OVSDB servers (RFC 7047, section 4.1.3), over their sockets. ovsdb-client(1) takes a transaction as one
 * argument, which the kernel limits to 128 KiB: about 250 switch ports.
 */

/** The server is on this host. */
const TIMEOUT_MS = 30_000

const Row = z.record(z.string(), z.unknown())
export type OvsdbRow = z.infer<typeof Row>

/** The rows that a column refers to. A set of one is written as its element. */
export function uuidsIn(column: unknown): string[] {
  const [type, value] = Array.isArray(column) ? column : []
  return type === 'uuid' ? [String(value)] : Array.isArray(value) ? value.flatMap(uuidsIn) : []
}

const Failure = z.looseObject({ error: z.string().optional(), details: z.string().optional() })
const Response = z.looseObject({
  /** One result per operation. After a failure, an error follows them, and the others are null. */
  result: z.array(Failure.extend({ rows: z.array(Row).optional() }).nullable()).nullish(),
  error: z.union([z.string().transform(error => ({ error, details: undefined })), Failure]).nullish(),
})

/** Runs operations as one transaction. Gives the rows that each of them has read. */
export type Transact = (database: string, operations: readonly object[]) => Promise<OvsdbRow[][]>

class OvsdbError extends Error {
  readonly reason: string | undefined
  constructor(database: string, { error, details = '' }: z.infer<typeof Failure>) {
    super(`${database}: ${error}: ${details}`)
    this.reason = error
  }
}

/** The first JSON object of a stream: messages have neither a length nor a delimiter. */
export async function firstObject(parts: AsyncIterable<string> | Iterable<string>): Promise<unknown> {
  let text = ''
  let depth = 0
  let isInString = false
  let isEscaped = false
  for await (const part of parts) {
    for (let index = 0; index < part.length; index++) {
      const char = part[index]
      if (isEscaped) isEscaped = false
      else if (char === '\\') isEscaped = true
      else if (char === '"') isInString = !isInString
      else if (!isInString && char === '{') depth += 1
      else if (!isInString && char === '}' && --depth === 0) return JSON.parse(text + part.slice(0, index + 1))
    }
    text += part
  }
  throw new Error('the database server closed the connection')
}

/** Transactions on the server that listens on `path`. */
export const databasesAt =
  (path: string): Transact =>
  async (database, operations) => {
    const socket = connect(path).setEncoding('utf8')
    socket.setTimeout(TIMEOUT_MS, () => socket.destroy(new Error(`${database} does not respond`)))
    socket.write(JSON.stringify({ id: 0, method: 'transact', params: [database, ...operations] }))
    const { result, error } = Response.parse(await firstObject(socket).finally(() => socket.destroy()))
    const failed = error ?? result?.find(each => each?.error !== undefined)
    if (failed) throw new OvsdbError(database, failed)
    return (result ?? []).map(each => each?.rows ?? [])
  }

/** Resolves with true as soon as a row meets the conditions, and with false when none does within `timeoutMs`. */
export async function awaitRow(
  transact: Transact,
  { database, table, where }: { database: string; table: string; where: readonly unknown[] },
  timeoutMs: number,
): Promise<boolean> {
  try {
    await transact(database, [
      { op: 'wait', table, where, columns: ['_uuid'], until: '!=', rows: [], timeout: timeoutMs },
    ])
    return true
  } catch (error) {
    if (error instanceof OvsdbError && error.reason === 'timed out') return false
    throw error
  }
}
