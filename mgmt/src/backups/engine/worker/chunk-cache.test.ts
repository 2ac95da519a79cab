import { setImmediate as settled } from 'node:timers/promises'
import { expect, it, vi } from 'vitest'
import { ChunkCache } from './chunk-cache.ts'

const CHUNK = 256 * 1024

it('frees a chunk only when it was evicted and its last request has ended', async () => {
  const cache = new ChunkCache({ used: 1, ahead: 1 }, async () => Buffer.alloc(CHUNK))
  const [first, second] = [new DisposableStack(), new DisposableStack()]
  const [evicted] = await Promise.all([cache.get(0, first), cache.get(0, second)])
  const cached = await cache.get(1, first)
  const lengths = () => settled().then(() => [evicted.length, cached.length])
  first.dispose()
  expect(await lengths()).toEqual([CHUNK, CHUNK])
  second.dispose()
  expect(await lengths()).toEqual([0, CHUNK])
})

it('fetches a chunk again after a failure, and never frees the memory that small buffers share', async () => {
  const small = Buffer.from('small')
  const cache = new ChunkCache({ used: 1, ahead: 1 }, vi.fn(async () => small).mockRejectedValueOnce(new Error('lost')))
  const request = new DisposableStack()
  await expect(cache.get(0, request)).rejects.toThrow('lost')
  expect(await cache.get(0, request)).toBe(small)
  request.dispose()
  await cache.get(1, new DisposableStack())
  await settled()
  expect(small.toString()).toBe('small')
})
