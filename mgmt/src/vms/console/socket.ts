import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { ApiError } from '../../core/api/errors.ts'

const CONNECT_MS = 5_000

/** Connects to a console's Unix socket. Throws `unavailable` when nothing is listening. */
export async function connectConsole(path: string, signal: AbortSignal): Promise<Socket> {
  const socket = connect({ path })
  try {
    await once(socket, 'connect', { signal: AbortSignal.any([signal, AbortSignal.timeout(CONNECT_MS)]) })
  } catch (cause) {
    socket.destroy()
    throw new ApiError('unavailable', 'The console of this VM is not responding. Try again in a moment.', { cause })
  }
  // The listener is removed with the socket, because the signal may live as long as the service.
  const end = () => void socket.destroy()
  signal.addEventListener('abort', end, { once: true })
  socket.once('close', () => signal.removeEventListener('abort', end))
  // An unhandled error would end the process; users of the stream get its `close` event.
  socket.on('error', () => {})
  return socket
}
