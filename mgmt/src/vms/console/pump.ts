import type { Duplex } from 'node:stream'
import type { WebSocket } from 'ws'
import { ACCESS_CHECK_MS } from '../../core/api/access.ts'
import { repeatEvery } from '../../core/lib/repeat.ts'

/** Maximum amount of buffered data for a slow client before the guest's side is paused. */
const HIGH_WATER = 256 * 1024
/** How often the client is checked with a ping, in milliseconds. */
const CHECK_MS = 10_000
/** Consecutive checks without a response after which a client counts as disconnected. */
const MAX_SILENT_CHECKS = 4
/** Maximum length of the reason in a close frame. */
const MAX_REASON = 123

/** Close codes of consoles: 4000 plus the corresponding HTTP status. */
export const CLOSE = { ended: 1000, failed: 1011, loggedOut: 4401 } as const

/** Truncates a text for a close frame, because a longer one would throw. */
export function closeReason(text: string): string {
  let reason = text
  while (Buffer.byteLength(reason) > MAX_REASON) reason = reason.slice(0, -1)
  return reason
}

/**
 * Connects a WebSocket with a console: unchanged bytes in binary frames, in both directions. A slow side pauses the
 * other. Ends when either side ends, when the client does not respond, or when `allowed` returns false.
 */
export function pump(socket: WebSocket, stream: Duplex, allowed: () => boolean, checkMs = CHECK_MS): void {
  let silent = 0
  const access = repeatEvery(ACCESS_CHECK_MS, () => allowed() || end(CLOSE.loggedOut, 'Log in again.'))
  const check = repeatEvery(checkMs, () => {
    // While the guest reads nothing, responses of the client are not read either.
    silent = socket.isPaused ? 0 : silent + 1
    if (silent > MAX_SILENT_CHECKS) socket.terminate()
    else socket.ping()
  })
  const heard = () => {
    silent = 0
  }
  socket.on('pong', heard)

  const end = (code: number, reason: string) => {
    access.stop()
    check.stop()
    stream.destroy()
    if (socket.readyState === socket.OPEN) socket.close(code, reason)
  }

  socket.on('message', (data: Buffer | ArrayBuffer | Buffer[]) => {
    heard()
    const bytes = Array.isArray(data) ? Buffer.concat(data) : Buffer.isBuffer(data) ? data : Buffer.from(data)
    if (stream.destroyed || stream.write(bytes)) return
    socket.pause()
    stream.once('drain', () => socket.resume())
  })
  socket.on('close', () => end(CLOSE.ended, ''))
  socket.on('error', () => end(CLOSE.failed, 'The connection was lost.'))

  stream.on('data', (bytes: Buffer) => {
    socket.send(bytes, { binary: true }, () => {
      if (socket.bufferedAmount < HIGH_WATER) stream.resume()
    })
    if (socket.bufferedAmount >= HIGH_WATER) stream.pause()
  })
  stream.on('error', () => end(CLOSE.failed, 'The console connection failed. Try again.'))
  stream.on('close', () => end(CLOSE.ended, 'The VM closed its console.'))
  stream.on('end', () => end(CLOSE.ended, 'The VM closed its console.'))
}
