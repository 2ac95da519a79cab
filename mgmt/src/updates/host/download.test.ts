import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it } from 'vitest'
import { download } from './download.ts'

it.each<[string, (response: ServerResponse, reader: AbortController) => void]>([
  ['breaks off', response => void response.destroy()],
  ['is cancelled', (_, reader) => reader.abort(new Error('cancelled'))],
])('a download that %s before it is read is an error for the reader alone', async (_, interrupt) => {
  const begun = Promise.withResolvers<ServerResponse>()
  const server = createServer((_, response) => {
    response.write('LQXUPDATE1')
    begun.resolve(response)
  })
  try {
    await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
    const reader = new AbortController()
    const stream = await download(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`, reader.signal)
    // Without an error listener, as long as nothing reads it.
    const closed = new Promise(resolve => stream.once('close', resolve))
    interrupt(await begun.promise, reader)
    await closed
    await expect(stream.toArray()).rejects.toThrow()
  } finally {
    server.closeAllConnections()
    server.close()
  }
})
