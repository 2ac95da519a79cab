import { expect, test } from 'vitest'
import { volumeCache } from './volume.cache.ts'

const info = { virtualSizeBytes: 1, allocatedBytes: 1, files: [], missing: undefined }

test('a pool that stops responding does not delay requests for volumes', async () => {
  const seen = volumeCache(10)
  expect(await seen.read('a', '/a', () => new Promise(() => {}))).toBeUndefined()
  expect(await seen.read('a', '/a', async () => info)).toEqual({ info })
  expect(await seen.read('a', '/a', () => new Promise(() => {}))).toEqual({ info })
  await expect(seen.read('a', '/a', () => Promise.reject(new Error('offline')))).rejects.toThrow('offline')
})

test('a volume that has moved to a slow pool is not shown with its former file', async () => {
  const seen = volumeCache(10)
  await seen.read('a', '/a', async () => info)
  expect(await seen.read('a', '/dev/a', () => new Promise(() => {}))).toBeUndefined()
})
