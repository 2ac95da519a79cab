import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ApiError } from '../../../core/api/errors.ts'
import { readSimDisk, writeSimDisk } from '../../../storage/driver/layer.sim.ts'
import { createSimPool, type SimPool } from '../../../storage/driver/pool.driver.sim.ts'
import type { PoolDriver } from '../../../storage/storage.driver.ts'
import { testStorage } from '../../../testing/storage.ts'

const MIB = 1024 * 1024
const CONTENT = 7
const who = { name: 'tester' }

/** A host with a volume in its own pool, and a second pool. `change` wraps the driver of the second one. */
async function setUp(change: (pool: PoolDriver) => PoolDriver = pool => pool) {
  const made: { own?: SimPool; other?: SimPool } = {}
  let changed: PoolDriver | undefined
  const t = await testStorage({
    open: ({ config }) => {
      const pool = config.shared ? changed : made.own
      if (pool === undefined) throw new Error('opened too early')
      return pool
    },
    prepare: async ({ root, records, core }) => {
      made.own = createSimPool({ root })
      made.other = createSimPool({ root: join(root, 'other') })
      changed = change(made.other)
      const config = { type: 'directory', shared: true } as const
      await records.pools.create({ name: 'other', config, phase: 'ready', hostId: core.hostId })
    },
  })
  const { own, other } = made
  if (own === undefined || other === undefined) throw new Error('not prepared')
  const input = { name: 'data', sizeBytes: 8 * MIB, imageId: null, description: '' }
  const { task, volumeId } = await t.storage.volumes.create(input, who)
  await t.core.tasks.wait(task.id)
  const pathOf = async () => (await t.storage.volumeForVm(volumeId)).path
  await writeSimDisk(await pathOf(), CONTENT)
  const otherId = (await t.records.pools.findByName('other'))?.id ?? ''
  const move = async (poolId = otherId, how: { provisioning?: 'thin' | 'thick' } = {}) => {
    const { id } = await t.diskMoves.move(volumeId, { poolId, ...how }, who)
    return await t.core.tasks.wait(id)
  }
  return { t, own, other, otherId, volumeId, pathOf, move, [Symbol.asyncDispose]: () => t[Symbol.asyncDispose]() }
}

it('a volume moves with its content, there and back, and leaves nothing behind', async () => {
  await using s = await setUp()
  expect((await s.move()).error).toBeNull()
  expect(await s.pathOf()).toContain('/other/volumes/')
  expect(await readSimDisk(await s.pathOf())).toBe(CONTENT)
  expect([await s.own.listVolumeIds(), await s.other.listVolumeIds()]).toEqual([[], [s.volumeId]])
  const { config } = await s.t.records.volumes.require(s.volumeId)
  expect([config.poolId, 'leftIn' in config]).toEqual([s.otherId, false])
  // VMs are updated before the old files are deleted.
  expect(s.t.followed).toContain(s.volumeId)

  expect((await s.move(s.t.storage.pools.localId())).error).toBeNull()
  expect(await readSimDisk(await s.pathOf())).toBe(CONTENT)
  expect(await s.other.listVolumeIds()).toEqual([])
})

it('stays where it is when the copy fails', async () => {
  await using s = await setUp(pool => ({
    ...pool,
    async copyToVolume(...of) {
      await pool.copyToVolume(...of)
      throw new Error('the connection broke')
    },
  }))
  await expect(s.move(s.t.storage.pools.localId())).rejects.toThrow('already in this pool')
  expect((await s.move()).status).toBe('failed')
  expect(await readSimDisk(await s.pathOf())).toBe(CONTENT)
  expect([await s.own.listVolumeIds(), await s.other.listVolumeIds()]).toEqual([[s.volumeId], []])
})

it('never writes over its own file when two pools are the same directory', async () => {
  await using s = await setUp()
  await s.other.space()
  const there = s.other.volumePath(s.volumeId)
  await writeFile(there, 'the same file')
  expect((await s.move()).error?.message).toMatch('already has files of this volume')
  expect(await readFile(there, 'utf8')).toBe('the same file')
  expect(await readSimDisk(await s.pathOf())).toBe(CONTENT)
})

it('after a crash, the files that the record does not name are deleted, before and after the switch', async () => {
  await using s = await setUp()
  const { volumes } = s.t.records
  const { config } = await volumes.require(s.volumeId)
  await s.other.createVolume(s.volumeId, 8 * MIB, new AbortController().signal)
  await volumes.update(s.volumeId, { config: { ...config, leftIn: { poolId: s.otherId } } })
  await s.t.diskMoves.recover()
  expect([await s.own.listVolumeIds(), await s.other.listVolumeIds()]).toEqual([[s.volumeId], []])

  await s.other.createVolume(s.volumeId, 8 * MIB, new AbortController().signal)
  const file = await s.other.layers.ensurePermanentName({ id: s.volumeId })
  const leftIn = { poolId: config.poolId, file: s.own.currentFile({ id: s.volumeId, config }) }
  await volumes.update(s.volumeId, { config: { ...config, poolId: s.otherId, file, leftIn } })
  // A VM that was started in the meantime may use either.
  s.t.open.add(s.volumeId)
  s.t.filesInUse.set(s.volumeId, [{ path: leftIn.file.path, isCurrent: true }])
  await s.t.diskMoves.recover()
  expect(existsSync(leftIn.file.path)).toBe(true)
  s.t.open.delete(s.volumeId)
  await s.t.diskMoves.recover()
  expect([await s.own.listVolumeIds(), await s.other.listVolumeIds()]).toEqual([[], [s.volumeId]])
})

it('the old files are deleted before another host gets the volume, or it stays', async () => {
  await using s = await setUp()
  const file = { path: await s.pathOf(), format: 'qcow2' } as const
  expect((await s.move()).error).toBeNull()
  const { volumes } = s.t.records
  const poolId = s.t.storage.pools.localId()
  await s.own.createVolume(s.volumeId, 8 * MIB, new AbortController().signal)
  await volumes.update(s.volumeId, ({ config }) => ({ config: { ...config, leftIn: { poolId, file } } }))
  // The VM was started before its definition was updated.
  s.t.open.add(s.volumeId)
  s.t.filesInUse.set(s.volumeId, [{ path: file.path, isCurrent: true }])
  await expect(s.t.diskMoves.release(s.volumeId)).rejects.toThrow('or has files in its old one')
  expect(await s.own.listVolumeIds()).toEqual([s.volumeId])
  s.t.open.delete(s.volumeId)
  await s.t.diskMoves.release(s.volumeId)
  expect([await s.own.listVolumeIds(), await s.other.listVolumeIds()]).toEqual([[], [s.volumeId]])
  expect((await volumes.require(s.volumeId)).config.leftIn).toBeUndefined()
})

it('deleting a volume also deletes the files that a move has left behind', async () => {
  await using s = await setUp()
  const { volumes } = s.t.records
  await s.other.createVolume(s.volumeId, 8 * MIB, new AbortController().signal)
  await volumes.update(s.volumeId, ({ config }) => ({ config: { ...config, leftIn: { poolId: s.otherId } } }))
  await s.t.storage.deleteVolume(s.volumeId)
  expect([await s.own.listVolumeIds(), await s.other.listVolumeIds()]).toEqual([[], []])
})

it('files that cannot be removed now do not block the cleanup of other volumes', async () => {
  await using s = await setUp(pool => ({ ...pool, deleteVolume: () => Promise.reject(new Error('offline')) }))
  const { volumes } = s.t.records
  const localId = s.t.storage.pools.localId()
  const input = { name: 'second', sizeBytes: 8 * MIB, imageId: null, description: '' }
  const { task, volumeId } = await s.t.storage.volumes.create(input, who)
  await s.t.core.tasks.wait(task.id)
  const leave = async (id: string, poolId: string) => {
    const { config } = await volumes.require(id)
    await volumes.update(id, { config: { ...config, leftIn: { poolId } } })
  }
  await leave(s.volumeId, s.otherId)
  await leave(volumeId, localId)
  await s.t.diskMoves.recover()
  const isLeft = async (id: string) => (await volumes.require(id)).config.leftIn !== undefined
  expect([await isLeft(s.volumeId), await isLeft(volumeId)]).toEqual([true, false])
})

it('continues in the file of a snapshot by another tool while the old files still exist, and never in these', async () => {
  await using s = await setUp()
  const old = { path: await s.pathOf(), format: 'qcow2' } as const
  expect((await s.move()).error).toBeNull()
  const { volumes } = s.t.records
  const leftIn = { poolId: s.t.storage.pools.localId(), file: old }
  await volumes.update(s.volumeId, ({ config }) => ({ config: { ...config, leftIn } }))
  const current = { path: await s.pathOf(), format: 'qcow2' } as const
  const next = await s.other.layers.nextFile(s.volumeId)
  await s.other.layers.add(current, next)
  await s.t.storage.noteCurrentFile(s.volumeId, next)
  expect(await s.pathOf()).toBe(next.path)
  await s.t.storage.noteCurrentFile(s.volumeId, old)
  expect(await s.pathOf()).toBe(next.path)
})

it('the old files are deleted as soon as their pool is back', async () => {
  let isAway = false
  const away = () => Promise.reject(new ApiError('unavailable', 'The server does not respond.'))
  await using s = await setUp(pool => ({
    ...pool,
    space: () => (isAway ? away() : pool.space()),
    deleteVolume: volume => (isAway ? away() : pool.deleteVolume(volume)),
  }))
  const { volumes } = s.t.records
  await s.other.createVolume(s.volumeId, 8 * MIB, new AbortController().signal)
  await volumes.update(s.volumeId, ({ config }) => ({ config: { ...config, leftIn: { poolId: s.otherId } } }))
  isAway = true
  await s.t.diskMoves.start(10)
  expect(await s.other.listVolumeIds()).toEqual([s.volumeId])
  isAway = false
  await expect.poll(() => s.other.listVolumeIds()).toEqual([])
  await expect.poll(async () => (await volumes.require(s.volumeId)).config.leftIn).toBeUndefined()
})

it('becomes thick and thin again while its VM is off, and is not changed while that is on', async () => {
  await using s = await setUp()
  const { volumes } = s.t.records
  const isThick = async () => (await s.t.storage.volumeForVm(s.volumeId)).isThick === true
  expect((await s.move(s.otherId, { provisioning: 'thick' })).error).toBeNull()
  expect([await isThick(), await readSimDisk(await s.pathOf())]).toEqual([true, CONTENT])
  s.t.open.add(s.volumeId)
  const localId = s.t.storage.pools.localId()
  await expect(s.move(localId, { provisioning: 'thin' })).rejects.toThrow(
    'can be converted to thin only while its VM is off',
  )
  const { revision } = await volumes.require(s.volumeId)
  await expect(s.t.storage.volumes.update(s.volumeId, { sizeBytes: 16 * MIB }, revision)).rejects.toThrow('is thick')
  s.t.open.delete(s.volumeId)
  expect((await s.move(localId)).error).toBeNull()
  expect(await isThick()).toBe(true)
  expect((await s.move(s.otherId, { provisioning: 'thin' })).error).toBeNull()
  expect(await isThick()).toBe(false)
})

it('a failed migration does not discard a mirror that the guest may still switch to', async () => {
  await using s = await setUp()
  const task = { signal: new AbortController().signal, log() {}, progress() {}, unlock() {} }
  const { moves } = s.t.storage
  const { copy } = await moves.prepareMirror(s.volumeId, { poolId: s.otherId, wasRunning: true }, task as never)
  s.t.open.add(s.volumeId)
  s.t.filesInUse.set(s.volumeId, [{ path: copy.file.path, isCurrent: false }])
  await expect(s.t.diskMoves.release(s.volumeId)).rejects.toThrow('is still being moved')
  await s.t.diskMoves.abortTransfer(s.volumeId)
  expect(await moves.status(s.volumeId)).toMatchObject({ phase: 'mirroring', copy })

  await moves.abort(s.volumeId)
  await expect(moves.commit(s.volumeId, copy)).rejects.toThrow('was aborted')
  expect(await readSimDisk(await s.pathOf())).toBe(CONTENT)
})
