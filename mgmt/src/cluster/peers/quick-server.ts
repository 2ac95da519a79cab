import { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { ForwardedBy } from '../../core/http/forwarded.ts'
import type { Read } from './reads.ts'

/** The name of the protocol in the upgrade of a connection: one line for each request, and one for each response. */
export const QUICK = 'lqx-read'
const ACCEPTED = `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${QUICK}\r\n\r\n`
/** Tells the other side to use HTTP. */
const REFUSED = '\n'

/** Longest response, and longest request. */
export const MAX_BYTES = 256 * 1024
const MAX_ASKED = 4 * 1024
/** Delay until the kernel checks whether the other side still exists. */
const SILENT_MS = 30_000

/** Serves `createQuickClient`. `admit` returns the user of a request; undefined when it is not from a member. */
export function serveQuickly(
  socket: Duplex,
  { admit, read }: { admit(caller: string, requestId: string): ForwardedBy | undefined; read: Read },
): void {
  const respond = async (line: string) => {
    const [path = '', requestId = '', caller = ''] = line.split(' ')
    const by = admit(caller, requestId)
    if (by === undefined) return void socket.destroy()
    const found = await read(path, by)
    // JSON has neither tabs nor line breaks between or in its values.
    const text = found === undefined ? REFUSED : `${JSON.stringify(found.headers)}\t${JSON.stringify(found.body)}\n`
    socket.write(Buffer.byteLength(text) > MAX_BYTES ? REFUSED : text)
  }
  let received = ''
  if (socket instanceof Socket) socket.setNoDelay(true).setKeepAlive(true, SILENT_MS)
  socket.on('error', () => socket.destroy())
  socket.on('data', (piece: Buffer) => {
    received += piece.toString('latin1')
    if (received.length > MAX_ASKED) return void socket.destroy()
    if (!received.endsWith('\n')) return
    const line = received.slice(0, -1)
    received = ''
    respond(line).catch(() => socket.destroy())
  })
  socket.write(ACCEPTED)
}
