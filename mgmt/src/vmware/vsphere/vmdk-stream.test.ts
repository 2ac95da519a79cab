import { randomBytes } from 'node:crypto'
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { encodeVmdkStream, GRAIN_BYTES } from '../../../../tests/lib/vsphere/vmdk-stream.ts'
import { exec } from '../../system/exec.ts'
import { decodeVmdkStream } from './vmdk-stream.ts'

const SIZE = 40 * GRAIN_BYTES
const grain = (number: number, data: Buffer = randomBytes(GRAIN_BYTES)) => ({ offset: number * GRAIN_BYTES, data })
const GRAINS = [grain(0), grain(7, Buffer.alloc(GRAIN_BYTES, 'text')), grain(39)]
const RECORDS = [...encodeVmdkStream(SIZE, GRAINS)]
const shown = ({ offset, data }: ReturnType<typeof grain>) => `${offset} ${data.toString('base64')}`

async function* inPieces(records: Iterable<Buffer>) {
  for (const record of records) for (let at = 0; at < record.length; at += 4099) yield record.subarray(at, at + 4099)
}
const decode = async (records: Iterable<Buffer>) =>
  await Array.fromAsync(decodeVmdkStream(inPieces(records), SIZE), shown)

it('reads a stream, also after qemu-img has read and rewritten it', async () => {
  expect(await decode(RECORDS)).toEqual(GRAINS.map(shown))
  await using directory = await mkdtempDisposable(join(tmpdir(), 'lqx-vmdk-'))
  const [ours, theirs] = [join(directory.path, 'a.vmdk'), join(directory.path, 'b.vmdk')]
  await writeFile(ours, RECORDS)
  await exec('qemu-img', ['convert', '-f', 'vmdk', '-O', 'vmdk', '-o', 'subformat=streamOptimized', ours, theirs])
  // qemu-img writes no end marker.
  expect(await decode([await readFile(theirs), Buffer.alloc(512)])).toEqual(GRAINS.map(shown))
})

it('leaves out grains of zeros', async () => {
  expect(await decode(encodeVmdkStream(SIZE, [grain(3, Buffer.alloc(GRAIN_BYTES))]))).toEqual([])
})

it('takes no truncated stream for a disk', async () => {
  for (const count of RECORDS.keys())
    await expect(decode(RECORDS.slice(0, count))).rejects.toMatchObject({ reason: 'unavailable' })
})

it.each([
  ['an error page', [Buffer.alloc(600, '<html>')], /not a stream-optimised VMDK/],
  ['another disk', encodeVmdkStream(2 * SIZE, GRAINS), /bytes instead of/],
  ['changed data', [Buffer.concat(RECORDS).fill(7, 5000, 5020)], /at byte 0 cannot be decompressed/],
  ['zeros in place of a grain', RECORDS.with(2, Buffer.alloc(512)), /footer is missing/],
  ['a short grain', encodeVmdkStream(SIZE, [grain(1, randomBytes(512))]), /cannot be decompressed/],
  ['a long grain', encodeVmdkStream(SIZE, [grain(1, Buffer.alloc(SIZE))]), /cannot be decompressed/],
  ['a grain beyond the end', encodeVmdkStream(SIZE, [grain(40)]), /out of place/],
  ['a repeated grain', encodeVmdkStream(SIZE, [grain(1), grain(1)]), /out of place/],
])('refuses %s', async (_, records, message) => {
  await expect(decode(records)).rejects.toThrow(message)
})

it('does not read ahead, and closes the stream with its reader', async () => {
  let [produced, isClosed] = [0, false]
  function* endless() {
    try {
      for (;;) yield grain(produced++, Buffer.alloc(GRAIN_BYTES, 1))
    } finally {
      isClosed = true
    }
  }
  for await (const _chunk of decodeVmdkStream(inPieces(encodeVmdkStream(2 ** 40, endless())), 2 ** 40)) break
  expect(produced).toBe(1)
  expect(isClosed).toBe(true)
})
