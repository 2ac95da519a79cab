import { appendFile, mkdtemp, rm, truncate, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { newId } from '../../../core/lib/id.ts'
import { openSqliteStore } from '../../../core/store/sqlite.ts'
import type { Store } from '../../../core/store/store.ts'
import type { LogicalVolume } from '../../../system/disks/lvm.parse.ts'
import { renameBase } from '../../../system/disks/qemu-img.layers.ts'
import { readQcow2 } from '../../../system/disks/qemu-img.ts'
import { exec } from '../../../system/exec.ts'
import { recordKey } from '../../../testing/keys.ts'
import { volumeContract } from '../../driver/pool.contract.ts'
import { createDevicePool } from '../lvm-thin/lvm-thin.pool.ts'
import { sharedGroup } from './shared-disk.group.ts'
import { baseIn, firstTags, ownerIn } from './shared-disk.rules.ts'
import { sharedVolumes } from './shared-disk.volumes.ts'

/**
 * The real driver and the real qemu-img on two hosts. LVM provides files instead of devices, filled with data of deleted
 * volumes; each host has its own active ones.
 */
const disk = vi.hoisted(() => ({
  root: '',
  host: '',
  tags: [] as string[],
  freeBytes: 0,
  stuckHost: '',
  refreshed: [] as string[],
  volumes: new Map<string, { sizeBytes: number; tags: string[] }>(),
  active: new Map<string, Set<string>>(),
}))

vi.mock('../../../system/systemd/run-outside.ts', async () => {
  const { exec } = await import('../../../system/exec.ts')
  return { runOutside: exec }
})
vi.mock('../../../system/disks/dmsetup.ts', () => ({
  mappedVolumes: async () => [...(disk.active.get(disk.host) ?? [])],
  unmapVolume: async (_group: string, name: string) => void disk.active.get(disk.host)?.delete(name),
}))
vi.mock('../../../system/disks/lvm.ts', () => {
  const path = (name: string) => join(disk.root, name)
  const activeHere = () => disk.active.get(disk.host) ?? new Set<string>()
  const needed = (name: string) => disk.volumes.get(name) ?? expect.fail(`there is no ${name}`)
  const retag = (tags: string[], { add, remove }: { add: readonly string[]; remove: readonly string[] }) => [
    ...tags.filter(tag => !remove.includes(tag)),
    ...add,
  ]
  return {
    devicePath: (_group: string, name: string) => path(name),
    async readGroups() {
      const volumes = [...disk.volumes].map(
        ([name, { sizeBytes, tags }]): LogicalVolume => ({
          name,
          sizeBytes,
          tags: [...tags],
          pool: undefined,
          isThinPool: false,
          dataPercent: undefined,

          metadataPercent: undefined,
          metadataBytes: 0,
          isOpen: false,
          health: '',
          isActive: activeHere().has(name),
        }),
      )
      const { freeBytes, tags } = disk
      return [
        {
          name: 'san',
          sizeBytes: 2 ** 40,
          freeBytes,
          extentBytes: 4096,
          tags: [...tags],
          missingDisks: 0,
          disks: [],
          volumes,
        },
      ]
    },
    async createThickVolume(_group: string, name: string, sizeBytes: number, tags: string[]) {
      await writeFile(path(name), Buffer.alloc(2 ** 20, 7))
      await truncate(path(name), sizeBytes)
      disk.volumes.set(name, { sizeBytes, tags })
      activeHere().add(name)
    },
    async growVolume(_group: string, name: string, sizeBytes: number) {
      expect(activeHere().has(name)).toBe(true)
      needed(name).sizeBytes = sizeBytes
      await truncate(path(name), sizeBytes)
    },
    async removeVolume(_group: string, name: string) {
      disk.volumes.delete(name)
      await rm(path(name))
    },
    async changeTags(_group: string, change: { add: string[]; remove: string[] }, names?: string[]) {
      if (names === undefined) disk.tags = retag(disk.tags, change)
      for (const name of names ?? []) needed(name).tags = retag(needed(name).tags, change)
    },
    activateVolumes: async (_group: string, names: string[]) => void names.map(name => activeHere().add(name)),
    deactivateVolumes: async (_group: string, names: string[]) => void names.map(name => activeHere().delete(name)),
    refreshVolumes: async (_group: string, names: string[]) => void disk.refreshed.push(...names),
    async reduceVolume(_group: string, name: string, sizeBytes: number) {
      needed(name).sizeBytes = sizeBytes
      await truncate(path(name), sizeBytes)
    },
    changingUntil: (_deadline: number, work: () => Promise<unknown>) => work(),
    isAtWork: async () => disk.host === disk.stuckHost,
    hasNoMetadataSpace: () => false,
    isInUse: () => false,
  }
})

const MIB = 1024 ** 2
const never = new AbortController().signal
const ignore = () => {}
const [ALPHA, BRAVO, POOL] = [newId(), newId(), newId()]
let store: Store

/** Works on one of the hosts from now on, with what it knows. */
function on(hostId: string, known = store) {
  disk.host = hostId
  const group = sharedGroup('san', POOL, {
    hostId,
    store: known,
    hostName: id => (id === ALPHA ? 'alpha' : 'bravo'),
    generation: () => 1,
  })
  const volumes = sharedVolumes(group, hostId)
  return { group, volumes, pool: createDevicePool(volumes) }
}
/** The record of a volume, which decides whose it is. */
const belongs = async (id: string, hostId: string) =>
  void (await store.commit([{ op: 'put', key: recordKey('volumes', id), value: { hostId } }]))
const remove = async (hostId: string) =>
  void (await store.commit([{ op: 'delete', key: recordKey('members', hostId) }]))

beforeEach(async () => {
  store = openSqliteStore(':memory:')
  await store.commit([ALPHA, BRAVO].map(id => ({ op: 'put' as const, key: recordKey('members', id), value: {} })))
  Object.assign(disk, {
    root: await mkdtemp(join(tmpdir(), 'lqx-san-')),
    freeBytes: 2 ** 40,
    stuckHost: '',
    refreshed: [],
  })
  disk.tags = firstTags(POOL, ALPHA, 'alpha')
  disk.volumes.clear()
  disk.active = new Map([ALPHA, BRAVO].map(id => [id, new Set()]))
  await on(ALPHA).group.reconcile()
})
afterEach(async () => {
  await store.close()
  await rm(disk.root, { recursive: true, force: true })
})

describe('a pool on a shared disk', () => {
  volumeContract(async () => on(ALPHA).pool)
})

test('a new volume does not contain data of a deleted one', async () => {
  const [id, copy, path] = [newId(), newId(), join(disk.root, 'image.img')]
  const { pool } = on(ALPHA)
  await pool.createVolume(id, 4 * MIB, never)
  const { path: made } = pool.currentFile({ id })
  // A device is not emptied, as a file is.
  await appendFile(made, Buffer.alloc(2 * MIB, 7))
  expect((await readQcow2(made, MIB, 512, never)).every(byte => byte === 0)).toBe(true)
  await writeFile(path, Buffer.concat([Buffer.alloc(MIB, 9), Buffer.alloc(MIB)]))
  const image = { path, format: 'raw', virtualSizeBytes: 2 * MIB } as const
  await pool.copyToVolume(image, copy, 4 * MIB, ignore, never)
  const bytes = [0, MIB, 3 * MIB].map(async at => (await readQcow2(pool.volumePath(copy), at, 1, never))[0])
  expect(await Promise.all(bytes)).toEqual([9, 0, 0])
})

test('a volume is refused when it does not fit, before anything is written', async () => {
  disk.freeBytes = 64 * 1024 * MIB
  await expect(on(ALPHA).pool.createVolume(newId(), 2 ** 40, never)).rejects.toMatchObject({ code: 'no_space' })
  expect(disk.volumes.size).toBe(0)
})

test('a volume moves to another host with its record, and the former one cannot change it any more', async () => {
  const id = newId()
  await belongs(id, ALPHA)
  await on(ALPHA).pool.createVolume(id, 4 * MIB, never)
  const theirs = { code: 'illegal_state', message: expect.stringContaining('belongs to another host') }
  await expect(on(BRAVO).pool.layers.ensurePermanentName({ id })).rejects.toMatchObject(theirs)
  await expect(on(BRAVO).pool.deleteVolume({ id })).rejects.toMatchObject(theirs)

  await belongs(id, BRAVO)
  await on(BRAVO).pool.layers.ensurePermanentName({ id })
  expect([...disk.volumes.values()].map(({ tags }) => ownerIn(tags))).toEqual([BRAVO])
  await on(BRAVO).pool.growVolume({ id }, 8 * MIB)
  await expect(on(ALPHA).pool.growVolume({ id }, 16 * MIB)).rejects.toMatchObject(theirs)
  await on(ALPHA).volumes.reconcile()
  expect(disk.active.get(ALPHA)?.size).toBe(0)
})

test('a linked clone on another host protects the volume that it is built on', async () => {
  const [id, clone] = [newId(), newId()]
  await belongs(id, ALPHA)
  await belongs(clone, ALPHA)
  const { pool } = on(ALPHA)
  await pool.createVolume(id, 4 * MIB, never)
  const file = await pool.layers.nextFile(clone)
  await pool.layers.add(pool.currentFile({ id }), file)
  await belongs(clone, BRAVO)
  await on(BRAVO).pool.layers.ensurePermanentName({ id: clone, config: { file } })
  // For reading: its owner is still the first host.
  expect(disk.active.get(BRAVO)?.size).toBe(2)
  await on(ALPHA).volumes.reconcile()
  const seen = (await on(ALPHA).pool.layers.list()).find(({ volumeId }) => volumeId === clone)
  expect(seen?.base).toEqual(pool.currentFile({ id }))
})

test('other hosts know what a volume is built on after a running VM has merged a file below it', async () => {
  const id = newId()
  await belongs(id, ALPHA)
  const { pool } = on(ALPHA)
  await pool.createVolume(id, 4 * MIB, never)
  const first = pool.currentFile({ id })
  const second = await pool.layers.nextFile(id)
  await pool.layers.add(first, second)
  const third = await pool.layers.nextFile(id)
  await pool.layers.add(second, third)
  await pool.layers.merge(second, first, ignore, never)
  // As QEMU does it.
  await renameBase(third.path, first)
  await pool.layers.remove(second)
  const { tags = [] } = disk.volumes.get(third.path.slice(third.path.lastIndexOf('/') + 1)) ?? {}
  expect(baseIn(tags)).toBe(`${id}.1.qcow2`)
})

test('a host that was declared gone finds its volumes closed when it returns', async () => {
  const id = newId()
  await belongs(id, BRAVO)
  await on(BRAVO).pool.createVolume(id, 4 * MIB, never)
  await remove(BRAVO)
  await on(ALPHA).group.reconcile()
  const alone = openSqliteStore(':memory:')
  const { group, pool } = on(BRAVO, alone)
  await expect(group.requireNamed(await group.read())).rejects.toThrow('belongs to other hosts: "alpha"')
  await expect(pool.createVolume(newId(), MIB, never)).rejects.toThrow('belongs to other hosts')
  await alone.close()
  await belongs(id, ALPHA)
  await on(ALPHA).pool.layers.ensurePermanentName({ id })
})

test('the device of a disk that discards have fragmented is enlarged when its end is reached, and only then', async () => {
  const id = newId()
  const { pool } = on(ALPHA)
  await pool.createVolume(id, 32 * MIB, never)
  const file = pool.currentFile({ id })
  const deviceBytes = () => disk.volumes.get(`${id}.1.qcow2`)?.sizeBytes ?? 0
  const first = deviceBytes()
  await pool.layers.extendIfFull?.(file)
  expect(deviceBytes()).toBe(first)

  // Little data is left, but the disk still ends where it did.
  const commands = ['write 0 32M', 'discard 0 30M'].flatMap(command => ['-c', command])
  await exec('qemu-io', ['-f', 'qcow2', '-d', 'unmap', '-t', 'unsafe', ...commands, file.path])
  disk.freeBytes = MIB
  await expect(pool.layers.extendIfFull?.(file)).rejects.toMatchObject({ code: 'no_space' })
  disk.freeBytes = 2 ** 40
  for (let again = 0; again < 2; again++) {
    await pool.layers.extendIfFull?.(file)
    expect(Math.floor((deviceBytes() - first) / MIB)).toBe(256)
  }
})

const owners = () => [...disk.volumes.values()].map(({ tags }) => ownerIn(tags))
async function volumeOfAlpha(sizeBytes = 4 * MIB) {
  const id = newId()
  await belongs(id, ALPHA)
  const { pool } = on(ALPHA)
  await pool.createVolume(id, sizeBytes, never)
  return { id, file: pool.currentFile({ id }) }
}

test('the target of a live migration has a refreshed device while the migration lasts, and changes nothing', async () => {
  const { id, file } = await volumeOfAlpha()
  disk.active.get(BRAVO)?.add(`${id}.1.qcow2`)
  const { pool, volumes } = on(BRAVO)
  const migration = new AbortController()
  pool.admit?.(id, migration.signal)
  await pool.connect?.(file)
  await volumes.reconcile()
  expect([disk.active.get(BRAVO)?.size, disk.refreshed, owners()]).toEqual([1, [`${id}.1.qcow2`], [ALPHA]])
  await expect(pool.growVolume({ id }, 64 * MIB)).rejects.toThrow('belongs to another host')
  migration.abort()
  await volumes.reconcile()
  expect(disk.active.get(BRAVO)?.size).toBe(0)
  await expect(pool.connect?.(file)).rejects.toThrow('belongs to another host')
})

test('a VM starts on another host while the failed one holds the lock, and the tag follows later', async () => {
  disk.stuckHost = ALPHA
  const { id } = await volumeOfAlpha()
  await belongs(id, BRAVO)
  await on(BRAVO).pool.layers.ensurePermanentName({ id })
  await on(BRAVO).volumes.reconcile()
  expect([disk.active.get(BRAVO)?.size, owners()]).toEqual([1, [ALPHA]])
  disk.stuckHost = ''
  await on(ALPHA).group.reconcile()
  await on(BRAVO).volumes.reconcile()
  expect(owners()).toEqual([BRAVO])
})

test('a host without quorum does not take over a volume, whatever its record says', async () => {
  const { id } = await volumeOfAlpha()
  await belongs(id, BRAVO)
  const cutOff = { ...store, commit: () => Promise.reject(new Error('no quorum')) }
  await expect(on(BRAVO, cutOff).pool.layers.ensurePermanentName({ id })).rejects.toThrow('no quorum')
  expect(disk.active.get(BRAVO)?.size).toBe(0)
})

test('the device of a volume that another host has deleted is removed', async () => {
  const { id } = await volumeOfAlpha()
  await belongs(id, BRAVO)
  await on(BRAVO).pool.deleteVolume({ id })
  await on(ALPHA).volumes.reconcile()
  expect(disk.active.get(ALPHA)?.size).toBe(0)
})

test('a snapshot keeps the space of its data, and gets its full size before it is written to', async () => {
  const { id, file } = await volumeOfAlpha(256 * MIB)
  const { layers } = on(ALPHA).pool
  const sizes = () => [...disk.volumes.values()].map(({ sizeBytes }) => Math.floor(sizeBytes / MIB))
  await exec('qemu-io', ['-f', 'qcow2', '-t', 'unsafe', '-c', 'write -P 5 200M 20M', file.path])
  const upper = await layers.nextFile(id)
  await layers.add(file, upper)
  for (const each of [file, upper]) await layers.shrink?.(each)
  expect(sizes()).toEqual([36, 16])
  await exec('qemu-io', ['-f', 'qcow2', '-r', '-c', 'read -P 5 200M 20M', upper.path])
  await layers.fit(upper, file)
  await layers.rebase(upper, undefined, ignore, never)
  expect(sizes()).toEqual([272, 272])
})
