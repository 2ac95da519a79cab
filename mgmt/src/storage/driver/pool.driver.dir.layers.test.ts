import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { exec } from '../../system/exec.ts'
import type { DiskFile, Layer } from '../storage.driver.ts'
import { body } from './pool.contract.ts'
import { createDirPool } from './pool.driver.dir.ts'

const hasQemuImg = await exec('qemu-img', ['--version']).then(
  () => true,
  () => false,
)
const MIB = 1024 * 1024
const never = new AbortController().signal

async function makeRoot(): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), 'lqx-dir-pool-'))
  onTestFinished(() => rm(root, { recursive: true }))
  return root
}

it.runIf(hasQemuImg)('layers are copied with their zeros, and without the data below them', async () => {
  const [root, otherRoot, volumeId] = [await makeRoot(), await makeRoot(), newId()]
  const [pool, other] = [
    createDirPool({ root, requireMount: false }),
    createDirPool({ root: otherRoot, requireMount: false }),
  ]
  await Promise.all([pool.space(), other.space()])
  // The first layer of a volume in an LVM-thin pool is raw.
  const first = { path: join(root, 'first.raw'), format: 'raw' } as const
  await writeFile(first.path, Buffer.alloc(4 * MIB, 1))
  const second = await pool.layers.nextFile(volumeId)
  await pool.layers.add(first, second, 8 * MIB)
  await exec('qemu-io', [
    '-f',
    'qcow2',
    '-c',
    'write -z 0 1M',
    '-c',
    'write -P 0 1M 64k',
    '-c',
    'write -P 2 6M 4k',
    second.path,
  ])

  const options = { freeSpace: { sizeBytes: 9 * MIB, writtenBytes: 9 * MIB }, progress: () => {}, signal: never }
  const copy = async (layer: Layer, base?: DiskFile) => {
    const [id, file] = [newId(), await other.layers.nextFile(volumeId)]
    await pool.packLayer(layer, id, options)
    await other.appendUpload(id, 0, 9 * MIB, body([await readFile(join(root, 'uploads', `${id}.part`))]))
    await other.unpackLayer(id, { file, base }, never)
    return file
  }
  const top = await copy({ file: second, base: first }, await copy({ file: first }))
  await exec('qemu-img', ['compare', '-f', 'qcow2', '-F', 'qcow2', second.path, top.path])
  expect((await stat(top.path)).size).toBeLessThan(MIB)
  await rm(first.path)
  expect(await other.volumeInfo({ id: volumeId, config: { file: top } })).toMatchObject({ missing: undefined })

  const referring = newId()
  await other.appendUpload(referring, 0, MIB, body([await readFile(second.path)]))
  const refused = other.unpackLayer(referring, { file: await other.layers.nextFile(volumeId) }, never)
  await expect(refused).rejects.toMatchObject({ code: 'verification_failed' })
})
