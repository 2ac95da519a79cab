import { createServer, type IncomingMessage, type Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'

/** A client can have read a whole response before this process learns that it has been written. */
const FINISH_POLLS = 20
const POLL_MS = 10

/** True while the response to an earlier request uses this socket. */
function isBusy(request: IncomingMessage, socket: Socket): boolean {
  const probe = new ServerResponse(request)
  try {
    probe.assignSocket(socket)
    probe.detachSocket(socket)
    return false
  } catch {
    return true
  }
}

/** An upgrade during an earlier response is cut off: the plugin would log it with a stack trace and leave the connection open. */
export function passUpgrade(
  upgrades: Pick<Server, 'emit'>,
  request: IncomingMessage,
  socket: Socket,
  head: Buffer,
): void {
  // Node removes its error listener before it emits `upgrade`.
  socket.on('error', () => undefined)
  const pass = (pollsLeft: number) => {
    if (socket.destroyed) return
    if (!isBusy(request, socket)) upgrades.emit('upgrade', request, socket, head)
    else if (pollsLeft > 0) setTimeout(pass, POLL_MS, pollsLeft - 1)
    else socket.destroy()
  }
  pass(FINISH_POLLS)
}

type ServeProtocol = (request: IncomingMessage, socket: Socket) => void
const protocols = new WeakMap<Server, Map<string | undefined, ServeProtocol>>()

/** Takes the upgrades to another protocol than WebSocket. They pass no hook of the application. */
export function serveProtocol(server: Server, name: string, serve: ServeProtocol): void {
  protocols.set(server, new Map(protocols.get(server)).set(name, serve))
}

/** Gives `@fastify/websocket` the upgrade requests of `server`; the returned server never listens. */
export function webSocketUpgrades(server: Server): Server {
  const upgrades = createServer()
  server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) => {
    const serve = protocols.get(server)?.get(request.headers.upgrade)
    if (serve === undefined) return passUpgrade(upgrades, request, socket, head)
    socket.on('error', () => undefined)
    if (isBusy(request, socket)) socket.destroy()
    else serve(request, socket)
  })
  return upgrades
}
