import { randomBytes } from 'node:crypto'
import { expect, it, vi } from 'vitest'
import { withReadAhead } from './read-ahead.ts'
import { readRange } from './transfer.ts'

const MIB = 1024 ** 2
const content = randomBytes(5 * MIB + 512)
const source = () => vi.fn(async (offset: number, length: number) => content.subarray(offset, offset + length))

it('returns any range, and fetches each block once', async () => {
  const fetch = source()
  const disk = withReadAhead(content.length, fetch)
  for (let offset = 0; offset < content.length; offset += 700_001) {
    const expected = content.subarray(offset, offset + 1_500_000)
    expect((await readRange(disk, offset, expected.length)).equals(expected)).toBe(true)
  }
  expect(fetch.mock.calls.reduce((sum, [, length]) => sum + length, 0)).toBe(content.length)
})

it('reads ahead only of a reader that goes forward, and does not keep a failure', async () => {
  const fetch = source().mockRejectedValueOnce(new Error('no response'))
  const disk = withReadAhead(content.length, fetch)
  await expect(readRange(disk, 0, 512)).rejects.toThrow('no response')
  for (const offset of [0, MIB]) await readRange(disk, offset, 512)
  expect(fetch.mock.calls.map(([offset]) => offset / MIB)).toEqual([0, 0, 1, 2])
})

it('needs one request for every 8 MiB of a long copy', async () => {
  const fetch = vi.fn(async (_offset: number, length: number) => Buffer.alloc(length))
  const disk = withReadAhead(256 * MIB, fetch)
  for (let offset = 0; offset < disk.sizeBytes; offset += MIB / 2) await readRange(disk, offset, 512)
  expect(fetch.mock.calls.length).toBeLessThanOrEqual(256 / 8 + 4)
})
