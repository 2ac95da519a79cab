import { setImmediate as settled } from 'node:timers/promises'
import { expect, it } from 'vitest'
import type { ChunkList } from '../repository/tree.ts'
import { exportedDisk } from './exported-disk.ts'

const MIB = 2 ** 20
const list = { sizeBytes: 200 * MIB, chunkBytes: MIB, count: 200, idAt: String } as unknown as ChunkList

it.each([
  [false, 4],
  [true, 64],
])('with isCopied %s, reads %i MiB ahead, fetches each chunk once, and keeps few at the end', async (isCopied, mib) => {
  const fetched: Buffer[] = []
  const disk = exportedDisk(list, async () => fetched[fetched.push(Buffer.alloc(MIB)) - 1] as Buffer, { isCopied })
  for (let chunk = 0; chunk < list.count; chunk++) {
    using request = new DisposableStack()
    await disk.read(chunk * MIB, MIB, request)
    if (chunk === 99) expect(fetched).toHaveLength(100 + mib)
  }
  await settled()
  expect([fetched.length, fetched.filter(({ length }) => length > 0).length]).toEqual([200, 16])
})
