import { PassThrough } from 'node:stream'
import { expect, it } from 'vitest'
import { take } from './rfb.ts'

it('waits for the rest of a message without blocking the event loop', async () => {
  const stream = new PassThrough()
  stream.write('RFB')
  setImmediate(() => stream.write(' 003.008\nnext'))
  expect(String(await take(stream, 12, AbortSignal.timeout(60_000)))).toBe('RFB 003.008\n')
  expect(String(stream.read())).toBe('next')
})

it('fails when the connection ends within a message', async () => {
  const stream = new PassThrough()
  stream.write('RFB')
  setImmediate(() => stream.end())
  await expect(take(stream, 12, AbortSignal.timeout(60_000))).rejects.toThrow('the connection ended')
})
