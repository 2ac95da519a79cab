import type { ClientRequest, IncomingMessage, OutgoingHttpHeaders } from 'node:http'
import { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { PeerStream } from '../cluster.port.ts'

/** The name of the protocol in the upgrade: from then on, the connection carries the bytes of another one. */
export const STREAM = 'lqx-stream'
const ACCEPTED = `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${STREAM}\r\n\r\n`
/** Delay until the kernel checks whether the other side still exists. */
const SILENT_MS = 10_000

const prepared = (socket: Duplex, head: Buffer): Duplex => {
  // Users of the stream get its `close` event; an unhandled error would end the process.
  socket.on('error', () => socket.destroy())
  if (socket instanceof Socket) socket.setNoDelay(true).setKeepAlive(true, SILENT_MS)
  if (head.length > 0) socket.unshift(head)
  return socket
}

export function acceptStream(socket: Duplex, head: Buffer): Duplex {
  socket.write(ACCEPTED)
  return prepared(socket, head)
}

type Serve = (stream: Duplex, from: PeerStream) => void

/**
 * Holds streams until there is a handler for them. A host that has just started counts as online, and is chosen for
 * migrations, before it has recovered its VMs.
 */
export function streamServer(): { accept: Serve; use(serve: Serve, prefix?: string): void } {
  const waiting = new Map<Duplex, PeerStream>()
  const byPrefix = new Map<string, Serve>()
  let handler: Serve | undefined
  const serverOf = ({ path }: PeerStream) => [...byPrefix].find(([prefix]) => path.startsWith(prefix))?.[1] ?? handler
  return {
    accept(stream, from) {
      const serve = serverOf(from)
      if (serve !== undefined) return serve(stream, from)
      waiting.set(stream, from)
      stream.once('close', () => waiting.delete(stream))
    },
    use(serve, prefix) {
      if (prefix === undefined) handler = serve
      else byPrefix.set(prefix, serve)
      for (const [stream, from] of waiting)
        if (serverOf(from) === serve && waiting.delete(stream) && !stream.destroyed) serve(stream, from)
    },
  }
}

/** Opens one with the request that `open` makes. It ends when `signal` is aborted. */
export async function openStream(
  open: (headers: OutgoingHttpHeaders) => ClientRequest,
  signal: AbortSignal,
): Promise<Duplex> {
  signal.throwIfAborted()
  const request = open({ connection: 'Upgrade', upgrade: STREAM })
  const end = () => void request.destroy()
  signal.addEventListener('abort', end, { once: true })
  try {
    const stream = await new Promise<Duplex>((resolve, reject) => {
      request.once('upgrade', (_response: IncomingMessage, socket: Duplex, head: Buffer) =>
        resolve(prepared(socket, head)),
      )
      request.once('response', response => {
        response.resume()
        reject(new Error(`it was refused with the status ${response.statusCode}`))
      })
      request.on('error', reject)
      request.end()
    })
    const endStream = () => void stream.destroy()
    signal.addEventListener('abort', endStream, { once: true })
    stream.once('close', () => signal.removeEventListener('abort', endStream))
    if (signal.aborted) endStream()
    return stream
  } finally {
    signal.removeEventListener('abort', end)
  }
}
