import { once } from 'node:events'
import { request } from 'node:http'
import { type AddressInfo, connect, createServer } from 'node:net'
import { expect, it } from 'vitest'
import { forFirstRequest } from './first-request.ts'

it('a request is sent on a new connection on which bytes are waiting', async () => {
  await using server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1')
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(socket, 'connect')])
  // They stand in for session tickets, whose arrival a test cannot control.
  accepted.on('error', () => {})
  accepted.resume().end('HTTP/1.1 204 No Content\r\n\r\n')
  const [response] = await once(request({ createConnection: () => forFirstRequest(socket) }).end(), 'response')
  expect(response.resume().statusCode).toBe(204)
})
