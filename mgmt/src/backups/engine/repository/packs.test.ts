import { expect, it, vi } from 'vitest'
import type { Backend } from '../backends/backend.ts'
import { failure, packsOf } from '../failure.rules.ts'
import { openTree } from './blob-reader.ts'
import { compress, openBlob, seal, sha256 } from './crypto.ts'
import { isPackIntact, readHeader } from './packs.ts'
import type { OpenRepository } from './repository.ts'

const bytes = Buffer.from('a pack')
const id = sha256([bytes])
const readWith = (get: Backend['get']) => isPackIntact({ get } as Backend, id, bytes.length)
const failing = () => Promise.reject(failure('io_error'))

it('an I/O error that passes is no damage', async () => {
  const get = vi.fn<Backend['get']>(async () => Buffer.from(bytes)).mockImplementationOnce(failing)
  expect(await readWith(get)).toBe(true)
})

it('an I/O error names the pack only if the rest of the disk can be read', async () => {
  expect(await readWith(async name => (name === 'config' ? bytes : await failing())).catch(packsOf)).toEqual([id])
  expect(await readWith(failing).catch(packsOf)).toEqual([])
})

const KEY = Buffer.alloc(64, 3)

it.for([
  ['a truncated entry', Buffer.alloc(40)],
  ['an unknown type', Buffer.alloc(41, 4).fill(0, 1)],
  ['a blob that is longer than the pack', Buffer.alloc(37).fill(0xff, 1, 5)],
] as const)('an authentic header with %s lists no blobs', async ([, plain]) => {
  const pack = Buffer.concat([...seal(KEY, plain), Buffer.of(plain.length + 32, 0, 0, 0)])
  const get: Backend['get'] = async (_, range) => pack.subarray(range?.offset).subarray(0, range?.length)
  expect(await readHeader({ key: KEY, backend: { get } } as OpenRepository, id, pack.length)).toEqual([])
})

it('an authentic blob that cannot be decompressed counts as damaged', async () => {
  expect(openBlob(KEY, id, seal(KEY, bytes), bytes.length)).toBeUndefined()
  expect(openBlob(KEY, id, seal(KEY, await compress(bytes)), bytes.length - 1)).toBeUndefined()
  expect(await openTree(KEY, id, seal(KEY, bytes), bytes.length, new Map())).toBe(false)
})
