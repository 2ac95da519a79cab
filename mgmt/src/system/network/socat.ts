import { isIPv6, type Socket } from 'node:net'
import { start } from '../exec.ts'
import { linesOf } from '../lines.ts'
import { ONE_TIME_NAME } from '../openssl.ts'
import { type ReadLimit, throttle } from '../process-io.ts'

/** Relays one connection between two hosts over TLS, in a process at each end. */

const BUFFER_BYTES = 256 * 1024
const CONNECT_SECONDS = 3
const HANDSHAKE_MS = 20_000

export interface RelayEnds {
  localAddress: string
  remoteAddress: string
  /** Of the end that listens. */
  port: number
  /** Has the result of `oneTimeCertificate`. Both ends present it, and trust nothing else. */
  keyFile: string
}

export interface Relay {
  /** Resolves when its process has ended. */
  ended: Promise<void>
}

const hostOf = (address: string) => (isIPv6(address) ? `[${address}]` : address)

const tlsOptions = ({ localAddress, keyFile }: RelayEnds) => [
  `pf=${isIPv6(localAddress) ? 'ip6' : 'ip4'}`,
  `bind=${hostOf(localAddress)}`,
  ...[`cert=${keyFile}`, `cafile=${keyFile}`, `commonname=${ONE_TIME_NAME}`, 'verify=1', 'min-version=TLS1.3'],
  'nodelay',
]

interface RunOptions {
  signal: AbortSignal
  socket?: Socket
  onListening?: () => void
  limit?: ReadLimit | undefined
}

/** Resolves when both addresses are open. Otherwise it rejects after socat has ended, without having read from either. */
async function run(addresses: readonly string[], { onListening, limit, ...options }: RunOptions): Promise<Relay> {
  const child = start('socat', ['-d2', `-b${BUFFER_BYTES}`, ...addresses], options)
  let reason = 'the other host did not connect'
  child.once('error', error => {
    reason = error.message
  })
  const ended = new Promise<void>(resolve => child.once('close', () => resolve()))
  // After SIGTERM, it would wait to say goodbye over a link that may be down.
  const kill = () => void child.kill('SIGKILL')
  options.signal.addEventListener('abort', kill, { once: true })
  void ended.then(() => options.signal.removeEventListener('abort', kill))
  const deadline = setTimeout(kill, HANDSHAKE_MS)
  try {
    for await (const line of linesOf(child.stderr.iterator({ destroyOnReturn: false }))) {
      if (line.includes(' N starting data transfer loop')) {
        if (limit !== undefined) void throttle(child, limit)
        return { ended }
      }
      if (line.includes(' N listening on')) onListening?.()
      reason = /\] E (.*)/.exec(line)?.[1] ?? reason
    }
  } finally {
    clearTimeout(deadline)
    child.stderr.resume()
  }
  await ended
  throw new Error(reason)
}

/** Accepts one connection from the other end, and leads it to a Unix socket. The port is free again when this settles. */
export function acceptRelay(ends: RelayEnds, path: string, onListening: () => void, signal: AbortSignal) {
  const { port, remoteAddress } = ends
  const range = `range=${hostOf(remoteAddress)}/${isIPv6(remoteAddress) ? 128 : 32}`
  const listen = [`OPENSSL-LISTEN:${port}`, ...tlsOptions(ends), range, 'reuseaddr']
  return run([listen.join(), `UNIX-CONNECT:${path}`], { signal, onListening })
}

/** Leads `socket`, from which nothing was read yet, to the other end. */
export function connectRelay(ends: RelayEnds, socket: Socket, signal: AbortSignal, limit?: ReadLimit) {
  const server = `OPENSSL:${hostOf(ends.remoteAddress)}:${ends.port}`
  return run(['FD:3', [server, ...tlsOptions(ends), `connect-timeout=${CONNECT_SECONDS}`].join()], {
    signal,
    socket,
    limit,
  })
}
