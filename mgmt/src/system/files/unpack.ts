import { once } from 'node:events'
import { pipeline } from 'node:stream/promises'
import { startInSandbox } from '../systemd/sandbox.ts'

/**
 * Decompresses a stream, whatever tool compressed it (bsdcat(1) knows gzip, xz, zstd, bzip2, lz4 and lzip). The data is
 * untrusted, so the tool runs in the sandbox, with nothing but streams.
 */

/** xz needs 65 MiB for its highest level, zstd 128 MiB. */
const LIMITS = ['--as=1073741824', '--nofile=16', '--fsize=0']

/** The compressed data is damaged or truncated. */
export class DamagedData extends Error {}

/** Throws `DamagedData`, the error of `packed`, or another error when the tool fails. */
export async function* unpack(packed: AsyncIterable<Uint8Array>, signal: AbortSignal): AsyncGenerator<Buffer> {
  const stop = new AbortController()
  const either = AbortSignal.any([signal, stop.signal])
  const child = startInSandbox('prlimit', [...LIMITS, 'bsdcat'], either)
  const ended = once(child, 'close').catch(() => [null])
  let messages = ''
  child.stderr.on('data', chunk => {
    messages = `${messages}${chunk}`.slice(-2000)
  })
  async function* input() {
    try {
      yield* packed
    } catch (error) {
      stop.abort(error)
    }
  }
  // The tool may exit before it has read everything; its exit code tells why.
  pipeline(input, child.stdin).catch(() => {})
  try {
    yield* child.stdout as AsyncIterable<Buffer>
    const [exitCode] = await ended
    either.throwIfAborted()
    if (exitCode === 0) return
    // Any other failure, including lack of memory or of a sandbox, is not the file's fault.
    if (exitCode === 1 && /^bsdcat: /m.test(messages) && !/memory|allocate/i.test(messages))
      throw new DamagedData(messages)
    throw new Error(`bsdcat failed (${exitCode ?? 'by a signal'}): ${messages}`)
  } finally {
    stop.abort()
    await ended
  }
}
