import { expect, it, vi } from 'vitest'
import type { Backend } from '../backends/backend.ts'
import { PackReads } from './pack-reads.ts'

function setUp() {
  const get = vi.fn<Backend['get']>(async (name, { offset, length } = { offset: 0, length: 0 }) =>
    name === 'missing' ? undefined : Buffer.from(name).subarray(offset, offset + length),
  )
  const reads = new PackReads({ get })
  const read = (name: string, offset: number, use: (bytes: Buffer) => string = String) =>
    reads.read(name, { offset, length: 2 }, use)
  return { get, read }
}

it('joins the adjacent blobs of one pack, in any order, and passes on what a truncated or missing pack has', async () => {
  const { get, read } = setUp()
  const all = [read('abcdefg', 2), read('ABCDEF', 4), read('abcdefg', 0), read('abcdefg', 6), read('missing', 0)]
  expect(await Promise.all(all)).toEqual(['cd', 'EF', 'ab', 'g', undefined])
  expect(get.mock.calls.map(([, range]) => range?.length)).toEqual([4, 2, 2, 2])
})

it('fails all blobs of a failed request, but not the neighbours of a damaged blob', async () => {
  const { get, read } = setUp()
  const statuses = async () =>
    (await Promise.allSettled([read('abcd', 0, () => expect.fail()), read('abcd', 2)])).map(({ status }) => status)
  expect(await statuses()).toEqual(['rejected', 'fulfilled'])
  get.mockRejectedValueOnce(new Error('unreachable'))
  expect(await statuses()).toEqual(['rejected', 'rejected'])
})
