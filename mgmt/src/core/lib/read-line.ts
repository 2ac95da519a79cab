import type { Duplex } from 'node:stream'

const MAX_LENGTH = 1024 ** 2

/** The next line of a stream. What follows stays in the stream. Rejects when it ends before. */
export function readLine(stream: Duplex, signal?: AbortSignal, onRead?: (bytes: number) => void): Promise<string> {
  return new Promise((resolve, reject) => {
    const pieces: Buffer[] = []
    let length = 0
    const finish = (settle: () => void) => {
      stream.off('readable', read).off('close', ended).off('end', ended).off('error', ended)
      signal?.removeEventListener('abort', aborted)
      settle()
    }
    const ended = () => finish(() => reject(new Error('the connection ended')))
    const aborted = () => finish(() => reject(signal?.reason))
    const read = () => {
      for (let piece: Buffer | null = stream.read(); piece !== null; piece = stream.read()) {
        const end = piece.indexOf('\n')
        pieces.push(end < 0 ? piece : piece.subarray(0, end))
        length += piece.length
        onRead?.(end < 0 ? piece.length : end)
        if (end < 0 && length <= MAX_LENGTH) continue
        if (end < 0) return finish(() => reject(new Error('the line is too long')))
        const rest = piece.subarray(end + 1)
        finish(() => resolve(Buffer.concat(pieces).toString()))
        if (rest.length > 0) stream.unshift(rest)
        return
      }
    }
    if (stream.destroyed) return ended()
    if (signal?.aborted) return aborted()
    signal?.addEventListener('abort', aborted, { once: true })
    stream.on('readable', read).once('close', ended).once('end', ended).once('error', ended)
    read()
  })
}
