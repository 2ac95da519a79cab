import { once } from 'node:events'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { ApiError } from '../../core/api/errors.ts'

export interface Listener {
  readonly port: number
  /** Also ends its connections. */
  close(): void
}

/** Accepts connections on a further port of `server`, which serves them with its certificate and within its limits. */
export async function listenBeside(server: Server, port: number): Promise<Listener> {
  const sockets = new Set<Socket>()
  const listener = createServer({ noDelay: true }, socket => {
    sockets.add(socket)
    socket.once('close', () => sockets.delete(socket))
    server.emit('connection', socket)
  })
  listener.listen({ host: (server.address() as AddressInfo).address, port })
  await once(listener, 'listening').catch((cause: NodeJS.ErrnoException) => {
    const reason = cause.code === 'EADDRINUSE' ? 'It is in use. Choose another port.' : cause.message
    throw new ApiError('illegal_state', `This host cannot listen on port ${port}. ${reason}`, { cause })
  })
  // A connection that fails while it is accepted must not end the service.
  listener.on('error', () => {})
  return {
    port,
    close() {
      listener.close()
      for (const socket of sockets) socket.destroy()
    },
  }
}
