import { hash, randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it, vi } from 'vitest'
import { digestOf } from './digest.ts'

const MIB = 2 ** 20
const { signal } = new AbortController()
const directory = mkdtempSync(join(tmpdir(), 'lqx-digest-'))
const path = join(directory, 'file')
const bytes = Buffer.alloc(33 * MIB + 7, randomBytes(4099))
writeFileSync(path, bytes)
afterAll(() => rmSync(directory, { recursive: true }))

it.each([
  ['a small part', { position: 5, sizeBytes: MIB + 1 }, 0],
  ['a large part', { position: 5, sizeBytes: 32 * MIB + 1 }, 1],
  ['a part that the file is too short for', { position: 32 * MIB, sizeBytes: 40 * MIB }, 1],
  ['a whole file', undefined, 1],
])('hashes %s, and reports its progress', async (_, part, threads) => {
  const [progress, started] = [vi.fn(), vi.fn()]
  const wanted = bytes.subarray(part?.position).subarray(0, part?.sizeBytes)
  process.on('worker', started)
  const digest = await digestOf(path, 'sha1', progress, signal, part).finally(() => process.off('worker', started))
  expect(digest).toBe(hash('sha1', wanted))
  expect(progress).toHaveBeenLastCalledWith(wanted.length, part?.sizeBytes ?? bytes.length)
  expect(started).toHaveBeenCalledTimes(threads)
})

it('stops its thread when it is cancelled', async () => {
  const cancel = new AbortController()
  const endless = { position: 0, sizeBytes: 2 ** 50 }
  const hashing = digestOf('/dev/zero', 'sha1', () => cancel.abort('cancelled'), cancel.signal, endless)
  await expect(hashing).rejects.toBe('cancelled')
})

it('passes on the error of a read on its thread', async () => {
  const hashing = digestOf(directory, 'sha1', () => {}, signal, { position: 0, sizeBytes: 32 * MIB })
  await expect(hashing).rejects.toMatchObject({ code: 'EISDIR' })
})
