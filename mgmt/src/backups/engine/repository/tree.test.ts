import { hash } from 'node:crypto'
import { Readable } from 'node:stream'
import { expect, it } from 'vitest'
import { piecesOf } from '../backends/backend.ts'
import { chunkBytesFor } from './snapshot.rules.ts'
import { ChunkList, formatTree, parseTree } from './tree.ts'

const SIZES = { 'vdb.raw': 20_001, empty: 0, content: 1, 'vda.raw': 10_000 }
const emptyTree = () => new Map(Object.entries(SIZES).map(([name, size]) => [name, new ChunkList(size, 10)]))
const textOf = (tree: Map<string, ChunkList>) => [...formatTree(tree, '2026-01-01T00:00:00Z')].join('')

it.each([7, 66, 68, 1e6])('reads a tree that arrives in pieces of %i bytes', async bytes => {
  const [written, read] = [emptyTree(), emptyTree()]
  for (const [name, list] of written) for (let at = 0; at < list.count; at++) list.set(at, hash('sha256', name + at))
  const text = textOf(written)
  expect(JSON.parse(text).nodes.map(({ content }: { content: string[] }) => content.length)).toEqual([1, 0, 1000, 2001])
  await parseTree(Readable.from(piecesOf([Buffer.from(text)], bytes)), read)
  expect(textOf(read)).toBe(text)
})

it('gives larger disks larger chunks, and keeps their size while a disk grows moderately', () => {
  const kib = (gib: number, before?: number) => chunkBytesFor(gib * 2 ** 30, before) / 1024
  expect([kib(256), kib(257), kib(1025)]).toEqual([256, 1024, 4096])
  expect([kib(1024, 2 ** 18), kib(1025, 2 ** 18)]).toEqual([256, 4096])
})

it('refuses a long node without a name at once', async () => {
  const text = `{"nodes":[{${' '.repeat(2 ** 21)}"content":[]}]}`
  await expect(parseTree(Readable.from([Buffer.from(text)]), emptyTree())).rejects.toThrow('is incomplete')
})
