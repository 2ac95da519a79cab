import { mkdir, mkdtemp, rm, stat, truncate, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { info, isSound } from '../../system/disks/qemu-img.ts'
import { exec } from '../../system/exec.ts'
import type { PoolDriver } from '../storage.driver.ts'
import { lengthFor } from './layer.length.ts'
import { createDirPool } from './pool.driver.dir.ts'

const [MIB, GIB, TIB] = [2 ** 20, 2 ** 30, 2 ** 40]
const never = new AbortController().signal

it('stays within 2 TiB of the data of a huge disk', () => {
  expect([0, 0.9, 1.5].map(tib => lengthFor(64 * TIB, tib * TIB) / TIB)).toEqual([2, 2, 3])
})

describe.skipIf(process.getuid?.() !== 0)('on XFS', () => {
  let home: string
  let pool: PoolDriver
  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'lqx-xfs-'))
    const [disk, root] = [join(home, 'disk'), join(home, 'pool')]
    await Promise.all([writeFile(disk, '').then(() => truncate(disk, GIB)), mkdir(root)])
    await exec('mkfs.xfs', ['-q', disk])
    await exec('mount', ['-o', 'loop', disk, root])
    pool = createDirPool({ root, requireMount: false })
  })
  afterAll(async () => {
    await exec('umount', ['--lazy', join(home, 'pool')])
    await rm(home, { recursive: true })
  })
  const io = (path: string, command: string) => exec('qemu-io', ['-f', 'qcow2', '-c', command, path])
  const expectLongAndThin = async (path: string, diskBytes: number) => {
    const { size, blocks } = await stat(path)
    expect([size > diskBytes, blocks * 512 < 4 * MIB, await isSound(path, never)]).toEqual([true, true, true])
  }

  it('new disks, their overlays, and disks that were short or have grown are long, and take no more space', async () => {
    const [fresh, old] = [newId(), newId()]
    for (const id of [fresh, old]) await pool.createVolume(id, 100 * GIB, never, 'thin')
    const base = await pool.layers.ensurePermanentName({ id: fresh }, { isNew: true })
    await expectLongAndThin(base.path, 100 * GIB)
    const overlay = await pool.layers.nextFile(fresh)
    await pool.layers.add(base, overlay, 100 * GIB)
    await expectLongAndThin(overlay.path, 100 * GIB)

    await io(pool.volumePath(old), 'write -P 7 50G 64k')
    await expectLongAndThin((await pool.layers.ensurePermanentName({ id: old })).path, 100 * GIB)
    await pool.growVolume({ id: old }, 200 * GIB)
    const { path } = await pool.layers.ensurePermanentName({ id: old })
    await expectLongAndThin(path, 200 * GIB)
    await io(path, 'read -P 7 50G 64k')
  })

  it('a thick volume grows with all its space, and also while it has an overlay', async () => {
    const volume = { id: newId(), config: { provisioning: 'thick' as const } }
    await pool.createVolume(volume.id, 32 * MIB, never, 'thick')
    const base = await pool.layers.ensurePermanentName(volume, { isNew: true })
    await pool.growVolume(volume, 64 * MIB)
    expect((await stat(base.path)).blocks * 512).toBeGreaterThan(64 * MIB)
    const overlay = await pool.layers.nextFile(volume.id)
    await pool.layers.add(base, overlay, 64 * MIB)
    await pool.layers.lead(volume.id, overlay)
    await pool.growVolume(volume, 65 * MIB)
    expect((await info(overlay.path, 'qcow2')).virtualSizeBytes).toBe(65 * MIB)
  })
})
