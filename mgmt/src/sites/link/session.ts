import { connect, type Http2Session, performServerHandshake } from 'node:http2'
import type { Duplex } from 'node:stream'
import type { TLSSocket } from 'node:tls'
import { repeatEvery } from '../../core/lib/repeat.ts'
import { asChannel } from './messages.ts'

/** Bulk data has its own connections: in the same one, it would queue in front of every keystroke. */
export type Lane = 'control' | 'bulk'

const MIB = 1024 ** 2
const PING_EVERY_MS = 5_000
/** A window of 4 MiB carries 80 MiB/s at 50 ms. Pings queue behind bulk data, so they get more time there. */
const LANES = {
  control: { initialWindowSize: MIB, maxConcurrentStreams: 256, missedPings: 4 },
  bulk: { initialWindowSize: 4 * MIB, maxConcurrentStreams: 128, missedPings: 24 },
}
const SESSION_WINDOW = 32 * MIB
/** By default, nghttp2 takes 33 cancelled streams a second for an attack. */
const LIMITS = { maxSessionMemory: 256, streamResetBurst: 100_000, streamResetRate: 10_000 }

/** One connection, on which one side opens channels and the other serves them. Each channel is a stream of HTTP/2. */
export interface Session {
  readonly lane: Lane
  readonly remoteAddress: string
  /** By `performance.now()`. */
  readonly connectedAtMs: number
  /** Only on the side that opens channels. */
  readonly open: (() => Duplex) | undefined
  /** Whether it takes new channels. */
  isUsable(): boolean
  /** False while a ping is overdue. */
  isResponding(): boolean
  /** Closes it when its channels have ended. */
  retire(): void
  destroy(): void
}

export interface SessionOptions {
  lane: Lane
  /** Without it, this side opens the channels. */
  serve: ((channel: Duplex, session: Session) => void) | undefined
  onRetired(): void
  /** Pings get no response. The session has to be destroyed. */
  onSilent(): void
  onClosed(): void
}

/**
 * When a batch of writes to a stream of HTTP/2 ends with an empty one, as that of an HTTP message can, Node 26 frees the
 * batch before it has been sent. The other side then gets other bytes, so empty writes are left out.
 */
function channelOn(stream: Duplex): Duplex {
  const writeBatch = stream._writev?.bind(stream)
  stream._writev = (batch, done) => {
    const filled = batch.filter(({ chunk }) => chunk.length > 0)
    if (filled.length === 0) done()
    else writeBatch?.(filled, done)
  }
  return asChannel(stream)
}

export function startSession(
  socket: TLSSocket,
  { lane, serve, onRetired, onSilent, onClosed }: SessionOptions,
): Session {
  const { missedPings, ...settings } = LANES[lane]
  const options = { ...LIMITS, settings: { ...settings, enablePush: false } }
  const { remoteAddress = '' } = socket
  const client = serve ? undefined : connect('https://site', { ...options, createConnection: () => socket })
  const http2: Http2Session =
    client ??
    performServerHandshake(socket, options).on('stream', stream => {
      const channel = channelOn(stream)
      if (stream.closed || stream.destroyed) return
      stream.respond()
      serve?.(channel, session)
    })
  const session: Session = {
    lane,
    remoteAddress,
    connectedAtMs: performance.now(),
    open: client && (() => channelOn(client.request({ ':method': 'POST' }))),
    isUsable: () => !http2.closed && !http2.destroyed,
    isResponding: () => waited <= 1,
    retire() {
      http2.close()
      onRetired()
    },
    destroy() {
      http2.destroy()
      socket.destroy()
    },
  }

  // Counted in ticks, so that a pause of this process is not held against the other side.
  let waited = 0
  const pings = repeatEvery(PING_EVERY_MS, () => {
    waited += 1
    if (waited > missedPings) onSilent()
    else if (waited === 1)
      http2.ping(() => {
        waited = 0
      })
  })
  http2.once('connect', () => http2.destroyed || http2.setLocalWindowSize(SESSION_WINDOW))
  http2.on('error', session.destroy).once('goaway', onRetired)
  socket.once('close', () => {
    pings.stop()
    onClosed()
  })
  return session
}
