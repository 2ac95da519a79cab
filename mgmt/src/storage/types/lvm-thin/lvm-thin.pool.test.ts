import { mkdtemp, readFile, rm, truncate, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { newId } from '../../../core/lib/id.ts'
import * as files from '../../../system/files/files.ts'
import { createLvmPool } from './lvm-thin.pool.ts'

/** The real driver and the real qemu-img; LVM provides files instead of devices. */
const fake = vi.hoisted(() => ({
  root: '',
  sizes: new Map<string, number>(),
  metadataPercent: 50,
  skipsZeroing: false,
}))

vi.mock('../../../system/systemd/run-outside.ts', async () => {
  const { exec } = await import('../../../system/exec.ts')
  return { runOutside: exec }
})
vi.mock('../../../system/files/files.ts', { spy: true })
vi.mock('../../../system/disks/lvm.ts', () => {
  const path = (name: string) => join(fake.root, name)
  const resize = async (name: string, sizeBytes: number) => {
    fake.sizes.set(name, sizeBytes)
    await truncate(path(name), sizeBytes)
  }
  return {
    devicePath: (_group: string, name: string) => path(name),
    async readGroups() {
      const pool = {
        name: 'pool',
        isThinPool: true,
        sizeBytes: 1024 ** 4,
        dataPercent: 25,
        metadataPercent: fake.metadataPercent,
        health: '',
        skipsZeroing: fake.skipsZeroing,
      }
      const disks = [...fake.sizes].map(([name, sizeBytes]) => ({ name, sizeBytes, pool: 'pool', dataPercent: 50 }))
      return [{ name: 'vmdata', missingDisks: 0, volumes: [pool, ...disks] }]
    },
    async createVolume(_group: string, _pool: string, name: string, sizeBytes: number) {
      await writeFile(path(name), fake.skipsZeroing ? 'data of a deleted volume' : '')
      await resize(name, sizeBytes)
    },
    growVolume: (_group: string, name: string, sizeBytes: number) => resize(name, sizeBytes),
    async removeVolume(_group: string, name: string) {
      fake.sizes.delete(name)
      await rm(path(name))
    },
    async enableZeroing() {
      fake.skipsZeroing = false
    },
    isInUse: () => false,
    hasNoSpace: () => false,
  }
})

const MIB = 1024 ** 2
const never = new AbortController().signal
const ignore = () => {}
const pool = createLvmPool({ group: 'vmdata', thinPool: 'pool' })
const contentAt = async (path: string, position: number) => (await readFile(path))[position]

beforeEach(async () => {
  fake.root = await mkdtemp(join(tmpdir(), 'lqx-lvm-'))
})
afterEach(async () => {
  fake.sizes.clear()
  await rm(fake.root, { recursive: true, force: true })
})

test('volumes are created, measured, enlarged, listed and deleted', async () => {
  const id = newId()
  await pool.createVolume(id, 8 * MIB, never)
  expect(pool.currentFile({ id })).toEqual({ path: pool.volumePath(id), format: 'raw' })
  expect(await pool.volumeInfo({ id })).toEqual({
    virtualSizeBytes: 8 * MIB,
    allocatedBytes: 4 * MIB,
    missing: undefined,
    files: [pool.volumePath(id)],
  })
  await pool.growVolume({ id }, 16 * MIB)
  expect((await pool.volumeInfo({ id }))?.virtualSizeBytes).toBe(16 * MIB)
  expect(await pool.listVolumeIds()).toEqual([id])
  await pool.deleteVolume({ id })
  expect(await pool.volumeInfo({ id })).toBeUndefined()
  await pool.deleteVolume({ id })
  expect(fake.sizes.size).toBe(0)
})

test('free space is that of the data, or of the metadata when that is nearly full', async () => {
  expect(await pool.space()).toEqual({ capacityBytes: 1024 ** 4, availableBytes: (1024 ** 4 * 3) / 4 })
  fake.metadataPercent = 87.5
  expect(await pool.space()).toEqual({ capacityBytes: 1024 ** 4, availableBytes: 1024 ** 4 / 8 })
})

test('a volume is a copy of a disk, and a failed copy leaves nothing behind', async () => {
  const [id, path] = [newId(), join(fake.root, 'image.img')]
  await writeFile(path, Buffer.alloc(2 * MIB, 7))
  const image = { path, format: 'raw', virtualSizeBytes: 2 * MIB } as const
  await pool.copyToVolume(image, id, 4 * MIB, ignore, never)
  expect(await contentAt(pool.volumePath(id), MIB)).toBe(7)
  // On the disk, not only in the cache.
  expect(files.sync).toHaveBeenCalledWith(pool.volumePath(id))
  expect((await pool.volumeInfo({ id }))?.virtualSizeBytes).toBe(4 * MIB)
  await expect(pool.copyToVolume({ ...image, path: '/none' }, newId(), MIB, ignore, never)).rejects.toThrow()
  await expect(pool.createVolume(newId(), MIB, AbortSignal.abort())).rejects.toThrow()
  expect(await pool.listVolumeIds()).toEqual([id])
})

describe('layers', () => {
  test('a snapshot is a qcow2 disk on top of the one below, and merging writes it back', async () => {
    const id = newId()
    await pool.createVolume(id, 4 * MIB, never)
    const first = await pool.layers.ensurePermanentName({ id })
    const next = await pool.layers.nextFile(id)
    expect(next).toEqual({ path: join(fake.root, `${id}.2.qcow2`), format: 'qcow2' })
    for (let times = 0; times < 2; times++) await pool.layers.add(first, next)
    const volume = { id, config: { file: next } }
    expect(await pool.volumeInfo(volume)).toMatchObject({ virtualSizeBytes: 4 * MIB, files: [next.path, first.path] })
    expect((await pool.layers.list()).map(({ path, base }) => [path, base])).toEqual([
      [first.path, undefined],
      [next.path, first],
    ])
    expect(await pool.findVolumes()).toEqual([volume])
    // The lower one is enlarged first: a device does not grow automatically.
    await pool.growVolume(volume, 8 * MIB)
    await pool.layers.merge(next, first, ignore, never)
    await pool.layers.remove(next)
    expect((await pool.volumeInfo({ id }))?.virtualSizeBytes).toBe(8 * MIB)
  })

  test('a linked clone is the first file of its volume, and is deleted alone', async () => {
    const [id, clone] = [newId(), newId()]
    await pool.createVolume(id, 4 * MIB, never)
    const file = await pool.layers.nextFile(clone)
    await pool.layers.add(pool.currentFile({ id }), file)
    expect(file.path.endsWith(`${clone}.1.qcow2`)).toBe(true)
    await pool.deleteVolume({ id: clone })
    expect(await pool.listVolumeIds()).toEqual([id])
  })
})

test.each(['../../../etc/passwd', '', 'a/b', `${newId()}/..`])('makes no path of the id %j', async id => {
  expect(() => pool.volumePath(id)).toThrow()
  await expect(pool.deleteVolume({ id })).rejects.toThrow()
  await expect(pool.createVolume(id, MIB, never)).rejects.toThrow()
  await expect(pool.layers.remove({ path: join(fake.root, id), format: 'raw' })).rejects.toThrow()
})

test('a thin pool of another tool is made to zero its chunks before a volume is created in it', async () => {
  fake.skipsZeroing = true
  const id = newId()
  await pool.createVolume(id, MIB, never)
  expect(await contentAt(pool.volumePath(id), 0)).toBe(0)
})
