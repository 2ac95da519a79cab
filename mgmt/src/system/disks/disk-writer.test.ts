import { randomBytes } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeEach, expect, it } from 'vitest'
import { exec } from '../exec.ts'
import { withDiskWriter } from './disk-writer.ts'

const SIZE = 16 * 1024 ** 2
const directory = await mkdtemp(join(tmpdir(), 'lqx-writer-'))
const disk = { path: join(directory, 'disk.qcow2'), format: 'qcow2' } as const
const options = { signal: new AbortController().signal }

beforeEach(() => exec('qemu-img', ['create', '-f', 'qcow2', disk.path, `${SIZE}`]))
afterAll(() => rm(directory, { recursive: true }))

it('stores large, adjacent and scattered writes as qemu-img reads them', async () => {
  const expected = Buffer.alloc(SIZE)
  const ranges = [
    [SIZE - 512, 512],
    [512, 13_312_000],
    [13_312_512, 1024],
    [14_336_000, 512],
  ] as const
  await withDiskWriter(disk, options, async writer => {
    for (const [offset, length] of ranges) {
      const data = randomBytes(length)
      data.copy(expected, offset)
      await writer.write(offset, data)
      data.fill(0)
    }
  })
  await writeFile(join(directory, 'expected'), expected)
  expect((await exec('qemu-img', ['compare', disk.path, join(directory, 'expected')])).stdout).toMatch(/identical/)
})

it('fails when its last write is refused', async () => {
  await expect(withDiskWriter(disk, options, writer => writer.write(SIZE, randomBytes(512)))).rejects.toThrow(
    /NBD error/,
  )
})
