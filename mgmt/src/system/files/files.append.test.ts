import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough, Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { finished } from 'node:stream/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeEach, expect, it, vi } from 'vitest'
import { appendStream } from './files.append.ts'

const MIB = 2 ** 20
/** Runs before each write, and may return how many of its bytes the disk takes. */
const beforeWrite = vi.hoisted(() => vi.fn<() => Promise<unknown>>())

vi.mock('node:fs/promises', async importOriginal => {
  const real = await importOriginal<typeof import('node:fs/promises')>()
  const open: typeof real.open = async (...args) => {
    const handle = await real.open(...args)
    const write = handle.write.bind(handle)
    const hindered = async (bytes: Buffer, from: number, length: number, position: number) =>
      await write(bytes, from, Number((await beforeWrite()) ?? length), position)
    return Object.assign(handle, { write: hindered })
  }
  return { ...real, open }
})

const directory = mkdtempSync(join(tmpdir(), 'lqx-append-'))
let path: string
beforeEach(({ task }) => {
  path = join(directory, task.id)
  beforeWrite.mockReset()
})
afterAll(() => rmSync(directory, { recursive: true }))

const append = (body: Readable, idleMs = 60_000) => appendStream(path, 0, body, { maxBytes: 100 * MIB, idleMs })
const chunksOf = (count: number, bytes: number) => Array.from({ length: count }, (_, at) => Buffer.alloc(bytes, at))
const errorOf = (code: string) => Object.assign(new Error(code), { code })

it('does not take a slow disk for a silent sender', async () => {
  beforeWrite.mockImplementation(() => delay(100))
  expect(await append(Readable.from(chunksOf(8, MIB)), 30)).toEqual({ offset: 8 * MIB, end: 'complete' })
})

it('keeps what a sender has sent before it falls silent', async () => {
  const body = new PassThrough()
  body.write('one')
  expect(await append(body, 30)).toEqual({ offset: 3, end: 'broken' })
  expect(readFileSync(path, 'utf8')).toBe('one')
})

it('writes the bytes of a slow sender without waiting for more', async () => {
  const body = new PassThrough()
  const appending = append(body)
  for (const [sent, stored] of [
    ['one', 'one'],
    ['two', 'onetwo'],
  ]) {
    body.write(sent)
    await expect.poll(() => readFileSync(path, 'utf8')).toBe(stored)
  }
  body.destroy()
  expect(await appending).toEqual({ offset: 6, end: 'broken' })
})

it('collects small chunks, and receives one batch while it writes another, but no more', async () => {
  const [chunks, disk] = [chunksOf(256, 16 * 1024), Promise.withResolvers<void>()]
  let sent = 0
  const body = new Readable({ highWaterMark: 0, read: () => void body.push(chunks[sent++] ?? null) })
  beforeWrite.mockReturnValue(disk.promise)
  const appending = append(body)
  await expect.poll(() => sent >= 128 && body.isPaused()).toBe(true)
  expect(sent).toBeLessThan(132)
  disk.resolve()
  expect(await appending).toEqual({ offset: 4 * MIB, end: 'complete' })
  expect(beforeWrite).toHaveBeenCalledTimes(4)
  expect(readFileSync(path).equals(Buffer.concat(chunks))).toBe(true)
})

it('stores the bytes of an HTTP request whose chunks do not fit the batches', async () => {
  const sent = randomBytes(5 * MIB + 3)
  await using server = createServer((body, response) => void append(body).then(({ end }) => response.end(end)))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const [response] = await once(request({ host: '127.0.0.1', port, method: 'PUT', agent: false }).end(sent), 'response')
  expect(await text(response)).toBe('complete')
  expect(readFileSync(path).equals(sent)).toBe(true)
})

it('divides a chunk that is larger than a batch, and leaves it to its owner', async () => {
  const sent = randomBytes(3 * MIB + 3)
  expect(await append(Readable.from([sent]))).toEqual({ offset: sent.length, end: 'complete' })
  expect(readFileSync(path).equals(sent)).toBe(true)
})

it('continues a short write', async () => {
  beforeWrite.mockResolvedValueOnce(4)
  expect(await append(Readable.from(['one', 'two', 'six']))).toEqual({ offset: 9, end: 'complete' })
  expect(readFileSync(path, 'utf8')).toBe('onetwosix')
})

it('reports only what is on a disk that has become full', async () => {
  beforeWrite.mockResolvedValueOnce(undefined).mockResolvedValueOnce(5).mockRejectedValue(errorOf('ENOSPC'))
  expect(await append(Readable.from(chunksOf(3, MIB)))).toEqual({ offset: MIB, end: 'no-space' })
  expect(readFileSync(path)).toHaveLength(MIB)
})

it('does not blame the sender for an error of the disk after the last byte', async () => {
  const body = Readable.from(['one'])
  beforeWrite.mockImplementation(() => finished(body).then(() => Promise.reject(errorOf('EIO'))))
  await expect(append(body)).rejects.toThrow('EIO')
})
