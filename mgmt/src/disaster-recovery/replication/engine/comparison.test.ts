import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testLink } from '../../../testing/replication/link.ts'
import { type Disk, type DiskAccess, SPAN_BYTES } from './disks.ts'
import { createEngine } from './engine.ts'
import { CHUNK_BYTES } from './frames.ts'

const { signal } = new AbortController()

/** Has the chunks at these offsets, each filled with one value. */
function sparseDisk(sizeBytes: number, chunks: Map<number, number>): Disk {
  return {
    sizeBytes,
    hasContext: true,
    async *extents(from, to) {
      for (const offset of chunks.keys())
        if (offset >= from && offset < to) yield { offset, length: CHUNK_BYTES, flags: 0 }
    },
    read: async (offset, into) => void into.fill(chunks.get(offset) ?? 0),
    write: async (offset, data) => void chunks.set(offset, data[0] ?? 0),
    writeZeroes: async offset => void chunks.delete(offset),
    flush: async () => {},
    close() {},
  }
}

async function setUp(sizeBytes: number, guest: Map<number, number>, volume = new Map<number, number>()) {
  const directory = await mkdtempDisposable(join(tmpdir(), 'lqx-comparison-'))
  const access: DiskAccess = {
    openSource: async () => sparseDisk(sizeBytes, guest),
    openVolume: async () => ({ disk: sparseDisk(sizeBytes, volume), release: async () => {} }),
    poolsOf: async () => [],
  }
  const engine = createEngine(directory.path, access)
  const disk = { name: 'a', volumeId: 'a', exportName: 'a', socket: '', sizeBytes }
  const request = { replicaId: 'r', checkpoint: '1', capturedAt: '', base: null, disks: [disk], sources: [disk] }
  return {
    [Symbol.asyncDispose]: () => directory.remove(),
    send: (link: ReturnType<typeof testLink>) => engine.send(link.source, request, { signal, verify: async () => {} }),
    receive: (link: ReturnType<typeof testLink>) => engine.receive(link.target, request, signal),
  }
}

it('skips the holes of a huge disk, and finds what only one side has', async () => {
  const sizeBytes = 64 * SPAN_BYTES + CHUNK_BYTES
  const guest = new Map([
    [0, 1],
    [SPAN_BYTES - CHUNK_BYTES, 2],
    [sizeBytes - CHUNK_BYTES, 3],
  ])
  const volume = new Map([
    [0, 9],
    [7 * SPAN_BYTES, 9],
  ])
  await using site = await setUp(sizeBytes, guest, volume)
  let messages = 0
  const link = testLink(() => messages++)
  await Promise.all([site.send(link), site.receive(link)])
  expect(volume).toEqual(guest)
  expect(messages).toBeLessThan(200)
})
