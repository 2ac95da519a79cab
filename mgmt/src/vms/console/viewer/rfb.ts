import { once } from 'node:events'
import type { Duplex } from 'node:stream'

export const VERSION = 'RFB 003.008\n'
const NO_PASSWORD = 1
const SHARED = 1

export const u32 = (value: number): Buffer => {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}

async function readableOrEnded(stream: Duplex, deadline: AbortSignal): Promise<void> {
  const done = new AbortController()
  const signal = AbortSignal.any([deadline, done.signal])
  await Promise.race(['readable', 'end', 'close'].map(event => once(stream, event, { signal }))).finally(() =>
    done.abort(),
  )
}

/** The next `count` bytes. Throws when the connection ends before. */
export async function take(stream: Duplex, count: number, signal: AbortSignal): Promise<Buffer> {
  let bytes = Buffer.alloc(0)
  while (bytes.length < count) {
    // A part must not stay in the stream: it would be `readable` again at once, and the event loop would never run.
    const part: Buffer | null = stream.read(Math.min(count - bytes.length, stream.readableLength || 1))
    if (part !== null) bytes = Buffer.concat([bytes, part])
    else if (stream.readableEnded || stream.destroyed) throw new Error('the connection ended')
    else await readableOrEnded(stream, signal)
  }
  return bytes
}

export async function expectBytes(stream: Duplex, wanted: Buffer, signal: AbortSignal): Promise<void> {
  if (!(await take(stream, wanted.length, signal)).equals(wanted)) throw new Error('not the protocol of this server')
}

/** Acts as a VNC client of the VM until its security handshake is complete. */
export async function enterScreen(screen: Duplex, signal: AbortSignal): Promise<void> {
  await expectBytes(screen, Buffer.from(VERSION), signal)
  screen.write(VERSION)
  const [count = 0] = await take(screen, 1, signal)
  const types = count === 0 ? Buffer.alloc(0) : await take(screen, count, signal)
  if (!types.includes(NO_PASSWORD)) throw new Error('the screen asks for a password')
  screen.write(Buffer.from([NO_PASSWORD]))
  await expectBytes(screen, u32(0), signal)
}

/** Replaces a viewer's first message after its login. Most ask for exclusive access, for which QEMU disconnects them. */
export async function shareScreen(viewer: Duplex, screen: Duplex, signal: AbortSignal): Promise<void> {
  await take(viewer, 1, signal)
  screen.write(Buffer.from([SHARED]))
}
