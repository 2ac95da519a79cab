import { expect, it, vi } from 'vitest'
import type { Backend } from '../backends/backend.ts'
import { seal, sha256 } from './crypto.ts'
import { openRunWith, PackReads } from './pack-reads.ts'

const KEY = Buffer.alloc(64, 3)
/** One letter, its IV and its tag. */
const LENGTH = 33

const packOf = (letters: string) => Buffer.concat([...letters].flatMap(letter => seal(KEY, Buffer.from(letter))))

function setUp(packs: Record<string, Buffer>) {
  const get = vi.fn<Backend['get']>(async (name, range) =>
    packs[name]?.subarray(range?.offset).subarray(0, range?.length),
  )
  const reads = new PackReads(openRunWith({ key: KEY, backend: { get, put: vi.fn() } }))
  const read = async (name: string, position: number, letter: string) => {
    const id = sha256([Buffer.from(letter)])
    return (await reads.read(name, { id, offset: position * LENGTH, length: LENGTH, plainLength: 0 }))?.toString()
  }
  return { get, read }
}

it('joins the adjacent blobs of one pack, in any order, and passes on what a truncated or missing pack has', async () => {
  const { get, read } = setUp({ short: packOf('abcd').subarray(0, -1), other: packOf('ABC') })
  const all = [read('short', 1, 'b'), read('other', 2, 'C'), read('short', 0, 'a'), read('short', 3, 'd')]
  expect(await Promise.all([...all, read('missing', 0, 'a')])).toEqual(['b', 'C', 'a', undefined, undefined])
  expect(get.mock.calls.map(([, range]) => (range?.length ?? 0) / LENGTH)).toEqual([2, 1, 1, 1])
})

it('fails all blobs of a failed request, but not the neighbours of a damaged blob', async () => {
  const { get, read } = setUp({ pack: packOf('xb') })
  const both = () => [read('pack', 0, 'a'), read('pack', 1, 'b')]
  expect(await Promise.all(both())).toEqual([undefined, 'b'])
  get.mockRejectedValueOnce(new Error('unreachable'))
  expect((await Promise.allSettled(both())).map(({ status }) => status)).toEqual(['rejected', 'rejected'])
})
