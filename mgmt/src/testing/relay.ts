import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

export type Relay = Awaited<ReturnType<typeof tcpRelay>>

/** A network in front of a port of the loopback interface, which can be cut, lose everything, or have latency. */
export async function tcpRelay(target: number, { roundTripMs = 0 } = {}) {
  const sockets = new Set<Socket>()
  let state: 'up' | 'cut' | 'silent' = 'up'
  const later = (work: () => unknown) => (roundTripMs === 0 ? work() : setTimeout(work, roundTripMs / 2))
  const carry = (from: Socket, to: Socket) => {
    sockets.add(from)
    to.on('drain', () => from.resume())
    from.on('data', data => state === 'up' && later(() => to.write(data) || to.destroyed || from.pause()))
    from.on('error', () => {})
    from.once('close', () => {
      sockets.delete(from)
      if (state !== 'silent') later(() => to.destroySoon())
    })
  }
  const server = createServer({ noDelay: true }, near => {
    if (state === 'cut') return void near.destroy()
    const far = connect({ host: '127.0.0.1', port: target, noDelay: true })
    carry(near, far)
    carry(far, near)
  })
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  const cut = () => {
    state = 'cut'
    for (const socket of sockets) socket.destroy()
  }
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    connections: () => Math.ceil(sockets.size / 2),
    cut,
    /** Connections stay open, and nothing arrives. */
    silence() {
      state = 'silent'
    },
    restore() {
      if (state === 'silent') cut()
      state = 'up'
    },
    close() {
      cut()
      server.close()
    },
  }
}
