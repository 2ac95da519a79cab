import { randomBytes } from 'node:crypto'
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { exec } from '../../../system/exec.ts'
import { serveClosedDisk } from './closed-disk.ts'
import { dirtyRanges } from './dirty-ranges.ts'

// `qemu-img create -o data_file=VOLUME`, the usual way to give a raw volume bitmaps, erases it.
it('serves a raw volume as it is and leaves it untouched, even if it looks like a qcow2 with a data_file', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'lqx-raw-'))
  const at = (name: string) => join(directory.path, name)
  const file = { path: at('volume'), format: 'raw' } as const
  await exec('qemu-img', ['create', '-f', 'qcow2', '-o', `data_file=${at('data')}`, file.path, '1M'])
  const content = Buffer.concat([await readFile(file.path), randomBytes(2 ** 20)], 2 ** 20)
  await writeFile(file.path, content)

  const source = { name: 'vda', exportName: 'vda', socket: at('socket'), sizeBytes: content.length }
  const server = await serveClosedDisk(file, source, { changed: [], checkpoint: 'next' })
  try {
    await exec('qemu-img', ['convert', '-f', 'raw', `nbd+unix:///vda?socket=${source.socket}`, at('copy')])
    await expect(dirtyRanges({ ...source, bitmap: 'next' })).rejects.toThrow('lacks the bitmap')
  } finally {
    await server.stop()
  }
  for (const name of ['volume', 'copy']) expect((await readFile(at(name))).equals(content), name).toBe(true)
})
