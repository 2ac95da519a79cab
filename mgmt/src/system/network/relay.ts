import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import { z } from 'zod'
import { inTurns } from '../../core/lib/in-turn.ts'
import { readLine } from '../../core/lib/read-line.ts'
import { oneTimeCertificate } from '../openssl.ts'
import type { ReadLimit } from '../process-io.ts'
import { acceptRelay, connectRelay } from './socat.ts'

/**
 * Memory and disks bypass the services (ADR 39). For each connection of QEMU or its tools, the source host opens a stream
 * to the target host. That only carries the offer of a relay between the same two addresses, and the relay ends with it.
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

async function withKeyFile<T>(key: string, use: (keyFile: string) => Promise<T>): Promise<T> {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'limiquantix-relay-'))
  const keyFile = join(directory.path, 'key')
  await writeFile(keyFile, key, { mode: 0o600 })
  return await use(keyFile)
}

/** All relays listen on the same port, each only until its connection has arrived. */
const inTurn = inTurns()

/** On the target host, where a program listens on the Unix socket `path`. */
export async function offerRelay(stream: Duplex, path: string): Promise<void> {
  const signal = whenClosed(stream)
  const ends = { ...addressesOf(stream), port: PORT }
  const key = await oneTimeCertificate()
  const send = () => void stream.write(`${JSON.stringify({ port: PORT, key })}\n`)
  await withKeyFile(key, keyFile => inTurn(() => acceptRelay({ ...ends, keyFile }, path, send, signal)))
}

/** On the source host. After a rejection, the program's `socket` can still be used. */
export async function joinRelay(stream: Duplex, socket: Socket, limit?: ReadLimit): Promise<void> {
  try {
    const { port, key } = Offer.parse(JSON.parse(await readLine(stream)))
    const { ended } = await withKeyFile(key, keyFile =>
      connectRelay({ ...addressesOf(stream), port, keyFile }, socket, whenClosed(stream), limit),
    )
    socket.destroy()
    void ended.then(() => stream.destroy())
  } catch (error) {
    stream.destroy()
    throw error
  }
}

/** The line in the log of a task after `joinRelay` has failed. */
export const withoutRelay = ({ message }: Error): string =>
  `No direct connection to the target host (${message}). Using the slower cluster connection`
