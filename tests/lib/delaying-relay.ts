import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

/** A TCP relay on the loopback interface that adds to each round trip. It limits no bandwidth, and loses no packets. */
export async function startDelayingRelay(to: { host: string; port: number }, roundTripMs: number) {
  const sockets = new Set<Socket>()
  // Timers of the same length fire in order.
  const later = (action: () => unknown) => setTimeout(action, roundTripMs / 2)
  const forward = (from: Socket, into: Socket) => {
    sockets.add(from)
    from.on('error', () => {}).once('close', () => later(() => into.end()))
    from.on('data', data => {
      later(() => into.write(data))
    })
  }
  const server = createServer({ noDelay: true }, near => {
    const far = connect({ ...to, noDelay: true })
    forward(near, far)
    forward(far, near)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.dispose]() {
      server.close()
      for (const socket of sockets) socket.destroy()
    },
  }
}
