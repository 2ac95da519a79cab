import { connect } from 'node:net'
import { linesOf } from '../lines.ts'
import { explainConnection } from './connection-error.ts'

/** A client of Network UPS Tools (RFC 9271). It only reads, and logs in as a secondary. */

const TIMEOUT_MS = 5_000
const MAX_LINE = 4096
const MAX_LINES = 5_000

const REASONS: Record<string, string> = {
  'UNKNOWN-UPS': 'The server has no UPS with this name',
  'ACCESS-DENIED': 'The server has denied access',
  'DATA-STALE': 'The server has lost contact with the UPS',
  'DRIVER-NOT-CONNECTED': 'The driver of the UPS is not running on the server',
}

class Refusal extends Error {}

const quoted = (text: string) => `"${text.replace(/["\\#]/g, '\\$&')}"`

export interface NutTarget {
  name: string
  host: string
  port: number
  /** Empty to read without logging in. */
  user: string
  password: string
}

export interface NutClient {
  /** Connects if necessary. A refused login is no error, because the variables can be read without one. */
  read(): Promise<{ variables: Map<string, string>; loginProblem: string | undefined }>
  close(): void
}

function openSession({ name, host, port, user, password }: NutTarget) {
  const socket = connect({ host, port }).on('error', () => {})
  const lines = linesOf(socket, MAX_LINE)
  /** The steps of the login that have not succeeded yet. */
  const login = user === '' ? [] : [`USERNAME ${quoted(user)}`, `PASSWORD ${quoted(password)}`, `LOGIN ${name}`]

  const nextLine = async (): Promise<string> => {
    const { done, value } = await lines.next()
    if (done) throw new Error('the server closed it.')
    return value.trimEnd()
  }
  const request = async (command: string, expected: string) => {
    socket.write(`${command}\n`)
    const line = await nextLine()
    const [, code] = /^ERR ([A-Z-]{1,40})/.exec(line) ?? []
    if (code !== undefined) throw new Refusal(`${REASONS[code] ?? 'The server has refused the request'} (${code}).`)
    if (!line.startsWith(expected)) throw new Error('this is not a NUT server.')
  }

  const listVariables = async () => {
    await request(`LIST VAR ${name}`, 'BEGIN LIST')
    const variables = new Map<string, string>()
    for (let count = 0; count < MAX_LINES; count++) {
      const line = await nextLine()
      if (line.startsWith('END LIST')) return variables
      const [, key, value = ''] = /^VAR \S+ (\S+) "(.*)"$/.exec(line) ?? []
      if (key !== undefined) variables.set(key, value.replace(/\\(.)/g, '$1').trim())
    }
    throw new Error('the response is too long.')
  }

  const logIn = async (): Promise<string | undefined> => {
    try {
      for (; login[0] !== undefined; login.shift()) await request(login[0], 'OK')
      return undefined
    } catch (error) {
      if (error instanceof Refusal) return error.message
      throw error
    }
  }

  return { socket, listVariables, logIn }
}

/** The connection stays open: before the primary cuts the power, it waits for the clients that are logged in. */
export function nutClient(target: NutTarget): NutClient {
  let session: ReturnType<typeof openSession> | undefined
  const close = () => {
    session?.socket.destroy()
    session = undefined
  }
  return {
    close,
    async read() {
      session ??= openSession(target)
      const { socket, listVariables, logIn } = session
      const timer = setTimeout(() => socket.destroy(new Error('the server does not respond.')), TIMEOUT_MS)
      try {
        return { variables: await listVariables(), loginProblem: await logIn() }
      } catch (error) {
        if (error instanceof Refusal) throw error
        close()
        throw explainConnection(error, { server: target.host, port: target.port })
      } finally {
        clearTimeout(timer)
      }
    },
  }
}
