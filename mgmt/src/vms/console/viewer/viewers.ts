import { randomBytes, timingSafeEqual } from 'node:crypto'
import { createServer, type Server, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import type { Logger } from 'pino'
import { ACCESS_CHECK_MS } from '../../../core/api/access.ts'
import { ApiError } from '../../../core/api/errors.ts'
import { limitConnections, markAuthenticated } from '../../../core/http/limits.ts'
import { repeatEvery } from '../../../core/lib/repeat.ts'
import { type Consumer, SYSTEM } from '../../../core/shares/share.rules.ts'
import { createShares, type Release } from '../../../core/shares/shares.ts'
import type { IdentityPort } from '../../../host/certificate/certificate.port.ts'
import { enterScreen, shareScreen } from './rfb.ts'
import { readLogin, sendResult } from './vencrypt.ts'

/** The usual port of VNC. */
export const VIEWER_PORT = 5900
/** Time within which the file has to be opened. */
const TICKET_MS = 120_000
const LOGIN_MS = 20_000
/** Connection files that have not been used yet. Beyond these, the oldest of whoever has most expire early. */
export const TICKETS = { total: 320, reserve: 64, perProject: 64, perUser: 32 }
/** Connections that have logged in also count as consoles, so these are more than those. */
const CONNECTIONS = { max: 512, perAddress: 256 }

type OpenScreen = (signal: AbortSignal) => Promise<Duplex>

interface Ticket {
  open: OpenScreen
  password: Buffer
  stillAllowed: () => boolean
  release: Release
}

export interface ViewerAccess {
  port: number
  username: string
  password: string
}

/** Native VNC clients. The port is open only while a connection is expected or in use. */
export interface Viewers {
  /** Admits one connection to the screen of a VM, for as long as `stillAllowed`. `open` is for one on another host. */
  admit(vmId: string, stillAllowed: () => boolean, consumer?: Consumer, open?: OpenScreen): Promise<ViewerAccess>
  close(): void
}

export function createViewers(
  openScreen: (vmId: string, signal: AbortSignal, consumer: Consumer) => Promise<Duplex>,
  log: Logger,
  port = VIEWER_PORT,
  identity: IdentityPort['trustedContext'] = () => undefined,
): Viewers {
  const tickets = new Map<string, Ticket>()
  const shares = createShares(TICKETS)
  const closing = new AbortController()
  let listening: Promise<Server> | undefined

  const listen = (): Promise<Server> => {
    const { promise, resolve, reject } = Promise.withResolvers<Server>()
    const server = createServer(socket => void serve(socket, server))
    limitConnections(server, CONNECTIONS)
    server.once('error', reject)
    server.listen({ port }, () => resolve(server))
    return promise
  }

  const forget = (username: string) => {
    tickets.get(username)?.release()
    tickets.delete(username)
    if (tickets.size > 0) return
    // Open connections continue.
    void listening?.then(server => server.close()).catch(() => {})
    listening = undefined
  }

  const redeem = (username: string, password: string): Ticket | undefined => {
    const ticket = tickets.get(username)
    const given = Buffer.from(password)
    if (ticket?.password.length !== given.length || !timingSafeEqual(ticket.password, given)) return undefined
    forget(username)
    return ticket.stillAllowed() ? ticket : undefined
  }

  const connect = async (socket: Socket, server: Server, signal: AbortSignal) => {
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(LOGIN_MS)])
    const { secured, username, password } = await readLogin(socket, deadline, identity())
    const ticket = redeem(username, password)
    if (ticket === undefined)
      return sendResult(secured, 'This connection file has expired or was already used. Download a new one.')
    markAuthenticated(server, socket)
    let screen: Duplex
    try {
      screen = await ticket.open(signal)
    } catch (error) {
      return sendResult(secured, error instanceof ApiError ? error.message : 'The console could not be opened.')
    }
    using _check = repeatEvery(ACCESS_CHECK_MS, () => ticket.stillAllowed() || socket.destroy())
    try {
      await enterScreen(screen, deadline)
      sendResult(secured)
      await shareScreen(secured, screen, deadline)
      await pipeline(secured, screen, secured)
    } finally {
      screen.destroy()
    }
  }

  const serve = async (socket: Socket, server: Server) => {
    const closed = new AbortController()
    socket.on('error', () => {}).once('close', () => closed.abort())
    try {
      await connect(socket, server, AbortSignal.any([closed.signal, closing.signal]))
    } catch (error) {
      log.debug({ err: error }, 'a VNC client disconnected')
      socket.destroy()
    }
  }

  return {
    async admit(vmId, stillAllowed, consumer = SYSTEM, open = signal => openScreen(vmId, signal, consumer)) {
      const username = randomBytes(8).toString('hex')
      const password = randomBytes(24).toString('base64url')
      const expire = () => {
        if (tickets.has(username)) forget(username)
      }
      const release = shares.add(consumer, { evict: expire })
      tickets.set(username, { open, password: Buffer.from(password), stillAllowed, release })
      setTimeout(expire, TICKET_MS).unref()
      try {
        listening ??= listen()
        const address = (await listening).address()
        return { port: typeof address === 'object' && address !== null ? address.port : port, username, password }
      } catch (cause) {
        forget(username)
        throw new ApiError('unavailable', `The host cannot listen on port ${port}. Try again in a moment.`, { cause })
      }
    },
    close() {
      closing.abort()
      tickets.clear()
      forget('')
    },
  }
}
