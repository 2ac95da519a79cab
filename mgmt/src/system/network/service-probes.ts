import { createSocket } from 'node:dgram'
import { get } from 'node:http'
import { connect } from 'node:net'

/** Health checks of services. None of them rejects. */

interface Target {
  /** The local address. */
  readonly from: string
  readonly address: string
  readonly port: number
  readonly timeoutMs: number
}

/** `begin` returns what ends the attempt. */
async function attempt(timeoutMs: number, ifSilent: boolean, begin: (end: (result: boolean) => void) => () => void) {
  const { promise, resolve } = Promise.withResolvers<boolean>()
  // After a stall of this process, timers fire before the responses that arrived meanwhile are read.
  const timer = setTimeout(() => setImmediate(resolve, ifSilent), timeoutMs)
  const release = begin(resolve)
  const result = await promise
  clearTimeout(timer)
  release()
  return result
}

export const acceptsTcp = ({ from, address, port, timeoutMs }: Target): Promise<boolean> =>
  attempt(timeoutMs, false, end => {
    const socket = connect({ localAddress: from, host: address, port }, () => end(true)).on('error', () => end(false))
    return () => socket.destroy()
  })

/** A service need not respond to an empty datagram, so only "port unreachable" fails it. */
export const acceptsUdp = ({ from, address, port, timeoutMs }: Target): Promise<boolean> =>
  attempt(timeoutMs, true, end => {
    const socket = createSocket('udp4', () => end(true)).on('error', () => end(false))
    // Linux limits ICMP errors to one a second, so a single datagram could come just too early.
    let again: NodeJS.Timeout | undefined
    socket.on('connect', () => {
      socket.send('')
      again = setTimeout(() => socket.send(''), timeoutMs / 2)
    })
    socket.bind({ address: from }, () => socket.connect(port, address))
    return () => {
      clearTimeout(again)
      socket.close()
    }
  })

/** Redirects count as healthy and are not followed; the body is not read. */
export const servesHttp = ({ from, address, port, timeoutMs }: Target, path: string): Promise<boolean> =>
  attempt(timeoutMs, false, end => {
    const request = get({ localAddress: from, host: address, port, path, agent: false }, ({ statusCode = 0 }) =>
      end(statusCode >= 200 && statusCode < 400),
    ).on('error', () => end(false))
    return () => request.destroy()
  })
