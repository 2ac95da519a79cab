import { once } from 'node:events'
import { connect } from 'node:net'

const CONNECT_MS = 5_000

/** Whether a machine responds at an address, even if only by refusing the connection. */
export async function isAddressAlive(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port })
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(CONNECT_MS) })
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ECONNREFUSED'
  } finally {
    socket.destroy()
  }
}
