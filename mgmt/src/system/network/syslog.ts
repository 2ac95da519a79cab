import { createSocket } from 'node:dgram'
import { lookup } from 'node:dns/promises'
import { once } from 'node:events'
import { createConnection, isIP, type Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { type ConnectionOptions, connect } from 'node:tls'
import { readUnacknowledged } from '../machine/proc.ts'
import { explainConnection } from './connection-error.ts'

export interface SyslogServer {
  server: string
  port: number
  protocol: 'tls' | 'tcp' | 'udp'
  /** Trusted CAs; the public ones by default. */
  trust: Pick<ConnectionOptions, 'ca' | 'allowPartialTrustChain'>
}

export interface SyslogConnection {
  send(frame: Uint8Array): Promise<void>
  confirmed(signal: AbortSignal): Promise<boolean>
  readonly lost: AbortSignal
  close(): void
}

const CONNECT_MS = 15_000
const KEEP_ALIVE_MS = 30_000
/** After this time without progress the connection counts as lost. */
const SEND_MS = 60_000
/** Milliseconds between checks for unacknowledged data. */
const CONFIRM_POLL_MS = 100
/** A datagram counts as delivered when no ICMP error has arrived within this time. */
const ICMP_MS = 500

function connectionOver(socket: Socket, target: SyslogServer): SyslogConnection {
  const lost = new AbortController()
  const end = (error: unknown) => {
    lost.abort(explainConnection(error, target))
    socket.destroy()
  }
  socket.setKeepAlive(true, KEEP_ALIVE_MS)
  socket.on('error', end)
  socket.on('close', () => end(Object.assign(new Error('closed'), { code: 'ECONNRESET' })))
  socket.on('end', () => end(Object.assign(new Error('closed'), { code: 'ECONNRESET' })))
  // Receivers send nothing.
  socket.resume()
  return {
    lost: lost.signal,
    close: () => socket.destroy(),
    send: frame =>
      new Promise((resolve, reject) => {
        if (lost.signal.aborted) return reject(lost.signal.reason)
        const alarm = setTimeout(() => end(new Error(`the server accepted no data for ${SEND_MS / 1000} s`)), SEND_MS)
        const finish = (done: () => void) => {
          clearTimeout(alarm)
          lost.signal.removeEventListener('abort', onLost)
          done()
        }
        const onLost = () => finish(() => reject(lost.signal.reason))
        lost.signal.addEventListener('abort', onLost)
        socket.write(frame, error => finish(() => (error ? reject(explainConnection(error, target)) : resolve())))
      }),
    async confirmed(signal) {
      const family = socket.remoteFamily === 'IPv6' ? 'tcp6' : 'tcp'
      const { localPort = 0, remotePort = 0 } = socket
      while (!lost.signal.aborted) {
        if ((await readUnacknowledged(family, localPort, remotePort)) === 0) return true
        if (signal.aborted) return false
        await delay(CONFIRM_POLL_MS, undefined, { signal }).catch(() => {})
      }
      return false
    },
  }
}

/** A connected socket learns through ICMP that nothing listens, which is the only feedback that UDP has. */
async function connectDatagrams(target: SyslogServer, signal: AbortSignal): Promise<SyslogConnection> {
  const { address, family } = await lookup(target.server)
  const closed = new AbortController()
  const socket = createSocket({ type: family === 6 ? 'udp6' : 'udp4', signal: closed.signal })
  const end = (error: unknown) => closed.abort(explainConnection(error, target))
  socket.on('error', end).connect(target.port, address)
  await once(socket, 'connect', { signal }).catch(error => {
    end(error)
    throw error
  })
  return {
    lost: closed.signal,
    close: () => closed.abort(),
    async send(frame) {
      closed.signal.throwIfAborted()
      const error = await new Promise(resolve => socket.send(frame, resolve))
      if (error) end(error)
      closed.signal.throwIfAborted()
    },
    confirmed: () => delay(ICMP_MS, true, { signal: closed.signal }).catch(() => false),
  }
}

/** With TLS, requires version 1.2 or later, and verifies the server's certificate and name. */
export async function connectSyslog(target: SyslogServer, signal: AbortSignal): Promise<SyslogConnection> {
  signal.throwIfAborted()
  const { server, port, protocol, trust } = target
  if (protocol === 'udp')
    return await connectDatagrams(target, signal).catch(error => Promise.reject(explainConnection(error, target)))
  const name = isIP(server) === 0 ? { servername: server } : {}
  return await new Promise((resolve, reject) => {
    const socket: Socket =
      protocol === 'tcp'
        ? createConnection(port, server)
        : connect({ host: server, port, minVersion: 'TLSv1.2', ...name, ...trust })
    const fail = (error: unknown) => {
      finish()
      socket.on('error', () => {})
      socket.destroy()
      reject(explainConnection(error, target))
    }
    const alarm = setTimeout(() => fail(new Error(`no response within ${CONNECT_MS / 1000} s`)), CONNECT_MS)
    const onAbort = () => fail(new Error('cancelled'))
    const finish = () => {
      clearTimeout(alarm)
      signal.removeEventListener('abort', onAbort)
      socket.off('error', fail)
    }
    signal.addEventListener('abort', onAbort)
    socket.on('error', fail)
    socket.once(protocol === 'tcp' ? 'connect' : 'secureConnect', () => {
      finish()
      resolve(connectionOver(socket, target))
    })
  })
}
