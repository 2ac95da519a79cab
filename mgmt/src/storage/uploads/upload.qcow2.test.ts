import { randomBytes } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { exec } from '../../system/exec.ts'
import { upload } from '../../testing/imports.ts'
import { hasDiskTools } from '../../testing/real-imports.ts'
import { BY, testVms } from '../../testing/vms.ts'
import { createDirPool } from '../driver/pool.driver.dir.ts'

const dir = mkdtempSync(join(tmpdir(), 'lqx-qcow2-'))
afterAll(() => rmSync(dir, { recursive: true }))
const path = join(dir, 'disk.qcow2')

async function converted(...options: string[]): Promise<Buffer> {
  // Text that compresses to more than half of its size, in a disk of four clusters.
  writeFileSync(join(dir, 'raw'), randomBytes(3 * 65_536).toString('base64'))
  await exec('qemu-img', ['convert', '-f', 'raw', '-O', 'qcow2', ...options, join(dir, 'raw'), path])
  return readFileSync(path)
}

/** Uploads a file to a real pool, and returns the error, if any. */
async function errorOf(content: Buffer) {
  await using t = await testVms({ makePool: root => createDirPool({ root, requireMount: false }) })
  const { task } = await t.storage.uploads.complete(await upload(t, content), BY)
  return (await t.core.tasks.wait(task.id)).error
}

describe.runIf(hasDiskTools)('an uploaded qcow2 file', () => {
  it('becomes an image with the same data, and none of its metadata', async () => {
    await converted('-o', 'compat=0.10,cluster_size=4k')
    await exec('qemu-img', ['snapshot', '-c', 'of-the-user', path])
    await using t = await testVms({ makePool: root => createDirPool({ root, requireMount: false }) })
    const { task, imageId } = await t.storage.uploads.complete(await upload(t, readFileSync(path)), BY)
    expect((await t.core.tasks.wait(task.id)).error).toBeNull()
    const image = (await t.storage.imageForVm(imageId)).path
    await exec('qemu-img', ['compare', '-f', 'qcow2', '-F', 'raw', image, join(dir, 'raw')])
    const info = JSON.parse((await exec('qemu-img', ['info', '--output=json', image])).stdout)
    expect(info['cluster-size']).toBe(65_536)
    expect(info).not.toHaveProperty('snapshots')
  })

  it.each([[[]], [['-c']], [['-o', 'compat=0.10']], [['-c', '-o', 'cluster_size=32k,compression_type=zstd']]])(
    'is taken whole, and refused when it ends within its last cluster: %j',
    async options => {
      const whole = await converted(...options)
      expect(await errorOf(whole)).toBeNull()
      expect((await errorOf(whole.subarray(0, -1024)))?.message).toContain('truncated')
    },
  )

  it.each([
    ['cluster size', 20, 24],
    ['position of its L1 table', 40, 48],
    ['snapshot table', 60, 72],
  ])('with an invalid %s is damaged, which another attempt does not change', async (_, from, to) => {
    expect(await errorOf((await converted()).fill(1, from, to))).toMatchObject({
      code: 'verification_failed',
      message: expect.stringContaining('damaged'),
    })
  })
})
