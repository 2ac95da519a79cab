import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testLink } from '../../../testing/replication/link.ts'
import { openChannel } from './channel.ts'
import { type Disk, type DiskAccess, SPAN_BYTES, WINDOW_BYTES } from './disks.ts'
import { createEngine } from './engine.ts'
import { CHUNK_BYTES, FRAME, frameOf, jsonFrame } from './frames.ts'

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

it('asks a target of an earlier version for the hashes of each window', async () => {
  await using site = await setUp(3 * WINDOW_BYTES, new Map([[WINDOW_BYTES, 1]]))
  const link = testLink()
  const sent = site.send(link)
  using target = openChannel(link.target, signal, 'source')
  await target.read()
  await target.write(jsonFrame(FRAME.plan, { compared: ['a'] }))
  const types: number[] = []
  for (let frame = await target.read(); frame.type !== FRAME.end; frame = await target.read()) {
    types.push(frame.type)
    if (frame.type === FRAME.wantHashes) await target.write(jsonFrame(FRAME.hashes, []))
  }
  await target.finish(frameOf(FRAME.committed))
  await sent
  expect(types).toEqual([FRAME.wantHashes, FRAME.wantHashes, FRAME.wantHashes, FRAME.compressed])
})
