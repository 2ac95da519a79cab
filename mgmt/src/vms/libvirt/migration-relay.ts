import { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { z } from 'zod'
import { inTurns } from '../../core/lib/in-turn.ts'
import { readLine } from '../../core/lib/read-line.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import { acceptRelay, connectRelay } from '../../system/network/socat.ts'
import { oneTimeCertificate } from '../../system/openssl.ts'

/**
 * Memory and disks bypass the services (ADR 150). For each connection of QEMU, the source host opens a stream to the
 * target host. That stream only carries the offer of a relay between the same two addresses, and the relay ends with it.
 */

const PORT = 2383

const Offer = z.object({ port: z.number().int(), key: z.string() })

function addressesOf(stream: Duplex) {
  if (!(stream instanceof Socket) || !stream.localAddress || !stream.remoteAddress)
    throw new Error('the connection ended')
  const unmapped = (address: string) => address.replace(/^::ffff:(?=\d+\.)/, '')
  return { localAddress: unmapped(stream.localAddress), remoteAddress: unmapped(stream.remoteAddress) }
}

function whenClosed(stream: Duplex): AbortSignal {
  const closed = new AbortController()
  if (stream.destroyed) closed.abort()
  for (const event of ['end', 'close']) stream.once(event, () => closed.abort())
  stream.resume()
  return closed.signal
}

export function migrationRelays(virsh: Pick<Virsh, 'withFile'>) {
  /** All relays listen on the same port, each only until its connection has arrived. */
  const inTurn = inTurns()
  return {
    /** On the target host, where QEMU listens on `path`. */
    async offer(stream: Duplex, path: string): Promise<void> {
      const signal = whenClosed(stream)
      const key = await oneTimeCertificate()
      const send = () => void stream.write(`${JSON.stringify({ port: PORT, key })}\n`)
      await virsh.withFile(key, keyFile =>
        inTurn(() => acceptRelay({ ...addressesOf(stream), port: PORT, keyFile }, path, send, signal)),
      )
    },

    /** On the source host. After a rejection, QEMU's `socket` can still be used. */
    async accept(stream: Duplex, socket: Socket): Promise<void> {
      try {
        const { port, key } = Offer.parse(JSON.parse(await readLine(stream)))
        const { ended } = await virsh.withFile(key, keyFile =>
          connectRelay({ ...addressesOf(stream), port, keyFile }, socket, whenClosed(stream)),
        )
        socket.destroy()
        void ended.then(() => stream.destroy())
      } catch (error) {
        stream.destroy()
        throw error
      }
    },
  }
}
export type MigrationRelays = ReturnType<typeof migrationRelays>
