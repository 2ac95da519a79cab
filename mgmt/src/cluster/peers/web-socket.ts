import { once } from 'node:events'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
// @fastify/websocket, which serves the other side, is based on it.
import WebSocket, { createWebSocketStream } from 'ws'

const OPEN_MS = 10_000

/** Opens a WebSocket on a new connection, as a stream of bytes. Rejects when it cannot be opened. */
export async function openWebSocket(
  url: string,
  { open, headers, signal }: { open: () => Socket; headers: Record<string, string>; signal: AbortSignal },
): Promise<Duplex> {
  signal.throwIfAborted()
  const socket = new WebSocket(url, {
    headers,
    createConnection: open,
    handshakeTimeout: OPEN_MS,
    // Screens are compressed already.
    perMessageDeflate: false,
  })
  // Registered before it is open, so that no message is lost.
  const stream = createWebSocketStream(socket)
  // An unhandled error would end the process; users of the stream get its `close` event.
  stream.on('error', () => {})
  const end = () => void stream.destroy()
  signal.addEventListener('abort', end, { once: true })
  stream.once('close', () => signal.removeEventListener('abort', end))
  await once(socket, 'open', { signal })
  return stream
}
