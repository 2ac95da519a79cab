import type { Duplex } from 'node:stream'
import type { WebSocket } from 'ws'
import { ACCESS_CHECK_MS } from '../api/access.ts'
import { ApiError } from '../api/errors.ts'
import { repeatEvery } from '../lib/repeat.ts'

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

/** Tells the client what it can correct, and `otherwise` for any other error. */
export function closeWithError(socket: WebSocket, error: unknown, otherwise: string): void {
  if (error instanceof ApiError) socket.close(4000 + error.status, closeReason(error.message))
  else socket.close(CLOSE.failed, otherwise)
}

interface PumpOptions {
  checkMs?: number
  /** The reason that the client gets when the stream ends. */
  ended?: string
  /** Takes the text frames, which are otherwise input too. */
  onText?(text: string): void
}

/**
 * Connects a WebSocket with a console: unchanged bytes in binary frames, in both directions. A slow side pauses the
 * other. Ends when either side ends, when the client does not respond, or when `allowed` returns false.
 */
export function pump(socket: WebSocket, stream: Duplex, allowed: () => boolean, options: PumpOptions = {}): void {
  const { checkMs = CHECK_MS, ended = 'The VM closed its console.', onText } = options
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
    if (socket.readyState === socket.OPEN) socket.close(code, reason)
    stream.destroy()
  }

  socket.on('message', (data: Buffer | ArrayBuffer | Buffer[], isBinary: boolean) => {
    heard()
    const bytes = Array.isArray(data) ? Buffer.concat(data) : Buffer.isBuffer(data) ? data : Buffer.from(data)
    if (onText && !isBinary) return onText(String(bytes))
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
  stream.on('error', error => {
    closeWithError(socket, error, 'The console connection failed. Try again.')
    end(CLOSE.failed, '')
  })
  stream.on('close', () => end(CLOSE.ended, ended))
  stream.on('end', () => end(CLOSE.ended, ended))
}
