import { createSocket } from 'node:dgram'
import { afterEach, expect, it } from 'vitest'
import { ntpResponse } from '../../../../tests/lib/ntp.ts'
import { queryTimeServer } from './ntp.ts'

const sockets: ReturnType<typeof createSocket>[] = []
afterEach(() => {
  for (const socket of sockets.splice(0)) socket.close()
})

/** A time server on a free port of the loopback interface; `change` modifies its response. */
async function serve(change: (response: Buffer) => Buffer | undefined): Promise<number> {
  const socket = createSocket('udp4')
  sockets.push(socket)
  socket.on('message', (request, { port, address }) => {
    const response = change(ntpResponse(request, Date.now()))
    if (response !== undefined) socket.send(response, port, address)
  })
  await new Promise<void>(resolve => socket.bind(0, '127.0.0.1', resolve))
  return socket.address().port
}
const ask = async (port: number, timeoutMs = 30_000) => await queryTimeServer('127.0.0.1', { port, timeoutMs })

it('reads the maximum error of a server, as a Windows domain controller reports it', async () => {
  const port = await serve(response => {
    response.writeUInt32BE(0.03 * 65_536, 4)
    response.writeUInt32BE(10.5 * 65_536, 8)
    return response
  })
  expect(await ask(port)).toEqual({ synchronised: true, rootDistance: expect.closeTo(10.515, 3) })
})

it('detects a server that is not synchronised', async () => {
  const port = await serve(response => {
    response[1] = 16
    return response
  })
  expect(await ask(port)).toMatchObject({ synchronised: false })
})

it('does not wait forever', async () => {
  expect(await ask(await serve(() => undefined), 100)).toBe('silent')
  expect(await ask(await serve(response => response.subarray(0, 20)), 300)).toBe('silent')
})
