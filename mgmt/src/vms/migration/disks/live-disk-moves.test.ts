import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ApiError } from '../../../core/api/errors.ts'
import { readSimDisk, writeSimDisk } from '../../../storage/driver/layer.sim.ts'
import { createSimPool, type SimPool } from '../../../storage/driver/pool.driver.sim.ts'
import type { Space } from '../../../storage/storage.driver.ts'
import { storageRecords } from '../../../storage/storage.store.ts'
import { testCore } from '../../../testing/core.ts'
import { BY, type TestVmsOptions, testVms } from '../../../testing/vms.ts'
import type { VmDriver } from '../../vm.driver.ts'

const CONTENT = 7
/** A call that a killed service never completes. */
const never = (signal: AbortSignal) =>
  new Promise<never>((_, reject) => signal.addEventListener('abort', () => reject(signal.reason), { once: true }))

/** A running VM with a disk in the host's own pool, and a second pool. */
async function setUp(options: TestVmsOptions & { space?: (pool: SimPool) => Promise<Space>; roundUpBy?: number } = {}) {
  const core = testCore()
  const config = { type: 'directory', shared: true } as const
  const records = storageRecords(core)
  const { id: otherId } = await records.pools.create({ name: 'other', config, phase: 'ready', hostId: core.hostId })
  const made: { own?: SimPool; other?: SimPool } = {}
  const { space = (pool: SimPool) => pool.space(), roundUpBy = 0, ...more } = options
  const t = await testVms({
    core,
    makePool(root) {
      made.own = createSimPool({ root })
      made.other = createSimPool({ root: join(root, 'other') })
      return made.own
    },
    openPool({ config: { shared } }) {
      const { own, other } = made
      if (own === undefined || other === undefined) throw new Error('opened too early')
      const createVolume: SimPool['createVolume'] = (id, sizeBytes, ...rest) =>
        other.createVolume(id, sizeBytes + roundUpBy, ...rest)
      return shared ? { ...other, createVolume, space: () => space(other) } : own
    },
    ...more,
  })
  const vmId = await t.make()
  const [disk] = t.service.get(vmId).vm.config.disks
  const { other } = made
  if (disk === undefined || other === undefined) throw new Error('it was made with a disk')
  await t.ended(t.service.power(vmId, 'start', BY))
  const { volumeId } = disk
  const pathOf = async () => (await t.storage.volumeForVm(volumeId)).path
  const before = await pathOf()
  await writeSimDisk(before, CONTENT)
  const hardware = async () => await t.driver.get(vmId)
  return {
    t,
    vmId,
    volumeId,
    other,
    otherId,
    before,
    pathOf,
    begin: () => t.service.diskMoves.move(volumeId, { poolId: otherId }, BY),
    /** The guest uses one file, its definition and the volume name that file, and nothing else is left anywhere. */
    async isWhole(where: 'there' | 'here') {
      const path = await pathOf()
      expect(path.includes('/other/')).toBe(where === 'there')
      const vm = await hardware()
      expect([vm?.power, vm?.live?.disks[0]?.path, vm?.hardware.disks[0]?.path]).toEqual(['running', path, path])
      expect(await readSimDisk(path)).toBe(CONTENT)
      const [full, empty] = where === 'there' ? [other, t.pool] : [t.pool, other]
      expect([await full.listVolumeIds(), await empty.listVolumeIds()]).toEqual([[volumeId], []])
      expect((await records.volumes.require(volumeId)).config.leftIn).toBeUndefined()
    },
    [Symbol.asyncDispose]: () => t[Symbol.asyncDispose](),
  }
}

test('the disk of a running VM moves with its content and its limits, and the VM starts with it again', async () => {
  await using s = await setUp()
  const [disk] = s.t.service.get(s.vmId).vm.config.disks
  await s.t.service.updateDisk(s.vmId, disk?.id ?? '', { limits: { iops: 500 } })
  const { error, progress } = await s.t.ended(s.begin())
  expect([error, progress?.unit]).toEqual([null, 'bytes'])
  await s.isWhole('there')
  expect(existsSync(s.before)).toBe(false)
  expect((await s.t.driver.get(s.vmId))?.live?.disks[0]?.limits).toEqual({ iops: 500 })
  await s.t.ended(s.t.service.power(s.vmId, 'stop', BY))
  await s.t.ended(s.t.service.power(s.vmId, 'start', BY))
  await s.isWhole('there')
})

test('a disk grows to the size of a copy that was rounded up, and its volume does not before that', async () => {
  const ROUNDING = 2 ** 22
  let canGrow = false
  const refuse = () => Promise.reject(new ApiError('unavailable', 'The disk cannot grow.'))
  await using s = await setUp({
    roundUpBy: ROUNDING,
    wrapDriver: driver => ({ ...driver, growDisk: (...args) => (canGrow ? driver.growDisk(...args) : refuse()) }),
  })
  const size = async () => (await s.t.storage.volumes.get(s.volumeId)).config.sizeBytes
  const before = await size()
  expect((await s.t.ended(s.begin())).error?.message).toBe('The disk cannot grow.')
  await s.isWhole('here')
  expect(await size()).toBe(before)
  canGrow = true
  expect((await s.t.ended(s.begin())).error).toBeNull()
  await s.isWhole('there')
  expect(await size()).toBe(before + ROUNDING)
})

test('a cancelled move leaves the guest where it was, and nothing behind', async () => {
  await using s = await setUp()
  const { id } = await s.begin()
  await expect.poll(() => s.t.core.tasks.holder(s.vmId)?.progress?.done ?? 0).toBeGreaterThan(0)
  s.t.core.tasks.cancel(id)
  expect((await s.t.core.tasks.wait(id)).status).toBe('cancelled')
  await s.isWhole('here')
})

test('when a VM goes off while its disk is copied, the disk stays where it was', async () => {
  await using s = await setUp()
  const { id } = await s.begin()
  await expect.poll(() => s.t.core.tasks.holder(s.vmId)?.progress?.done ?? 0).toBeGreaterThan(0)
  s.t.driver.simulate.power(s.vmId, 'off')
  expect((await s.t.core.tasks.wait(id)).error?.message).toMatch('was powered off while its disk was being copied')
  await s.t.ended(s.t.service.power(s.vmId, 'start', BY))
  await s.isWhole('here')
})

test.each([
  ['is full', async () => ({ capacityBytes: 1000, availableBytes: 10 }), 'reserved for running VMs'],
  ['is gone', () => Promise.reject(new ApiError('unavailable', 'The server is away.')), 'The server is away.'],
])('the VM keeps its file when the other pool %s', async (_, end, message) => {
  let isOver = false
  await using s = await setUp({
    space: pool => (isOver ? end() : pool.space()),
    wrapDriver: driver => ({
      ...driver,
      // Long enough to inspect the pool.
      moveDisk: async (_id, _move, { signal }) => {
        isOver = true
        await new Promise(resolve => signal.addEventListener('abort', resolve, { once: true }))
        signal.throwIfAborted()
      },
    }),
  })
  expect((await s.t.ended(s.begin())).error?.message).toMatch(message)
  isOver = false
  await s.t.service.diskMoves.recover()
  await s.isWhole('here')
})

test('the next start of a service completes the move when it was killed before or during the switch', async () => {
  // Before anything is copied; and when the guest uses the new file, is paused, and that is not recorded yet.
  for (const ends of ['here', 'there'] as const) {
    await using s = await setUp({
      wrapDriver: driver => ({
        ...driver,
        async moveDisk(id, move, task) {
          if (ends === 'here') return await never(task.signal)
          const onMoved = async () => {
            await driver.act(id, 'pause')
            await never(task.signal)
          }
          await driver.moveDisk(id, { ...move, onMoved }, task)
        },
      }),
    })
    await s.begin()
    const isReached = async () =>
      ends === 'there'
        ? (await s.t.driver.get(s.vmId))?.power === 'paused'
        : (await storageRecords(s.t.core).volumes.require(s.volumeId)).config.leftIn?.next !== undefined
    await expect.poll(isReached).toBe(true)
    await s.t.again({ withStorage: true })
    const { volumes } = storageRecords(s.t.core)
    await expect.poll(async () => (await volumes.require(s.volumeId)).config.leftIn).toBeUndefined()
    await s.isWhole(ends)
  }
})

test('a guest that switches after the move was abandoned keeps its later writes', async () => {
  let late: Parameters<VmDriver['moveDisk']>[1] | undefined
  let isCopying = false
  await using s = await setUp({
    wrapDriver: driver => ({
      ...driver,
      async usedFiles(id) {
        const mirror = isCopying && late !== undefined ? [{ path: late.to.path, isCurrent: false }] : []
        return [...(await driver.usedFiles(id)), ...mirror]
      },
      async moveDisk(id, move, task) {
        if (late !== undefined) return await driver.moveDisk(id, move, task)
        late = move
        isCopying = true
        throw new Error('virsh took too long')
      },
    }),
  })
  expect((await s.t.ended(s.begin())).status).toBe('failed')
  const { from, to } = late ?? expect.fail('nothing was moved')
  const task = { signal: new AbortController().signal, progress: () => {} }
  // The hypervisor still carries it out.
  await s.t.driver.moveDisk(s.vmId, { from, to, onMoved: async () => {} }, task)
  isCopying = false
  await writeSimDisk(to.path, 9)
  await s.t.ended(s.t.service.power(s.vmId, 'stop', BY))
  const isLeft = async () => {
    await s.t.service.diskMoves.recover()
    return (await storageRecords(s.t.core).volumes.require(s.volumeId)).config.leftIn !== undefined
  }
  await expect.poll(isLeft).toBe(false)
  expect(await s.pathOf()).toBe(to.path)
  expect(await readSimDisk(to.path)).toBe(9)
})

test('a volume with snapshots is not moved, and the reason is reported', async () => {
  await using s = await setUp()
  await s.t.ended(
    s.t.service.snapshots.take(s.vmId, { name: 'one', description: '', memory: false, quiesce: false }, BY),
  )
  await expect(s.begin()).rejects.toThrow('Delete the snapshots that contain it first')
})

test('no move or clone of a volume starts while the settings of its VM are being changed', async () => {
  const [begun, mayEnd] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  await using s = await setUp({
    wrapDriver: driver => ({
      ...driver,
      async define(spec) {
        if (spec.config.cpus === 3) {
          begun.resolve()
          await mayEnd.promise
        }
        return await driver.define(spec)
      },
    }),
  })
  const { service } = s.t
  const editing = service.update(s.vmId, { cpus: 3 }, service.get(s.vmId).revision)
  await begun.promise
  const refusals = await Promise.allSettled([
    s.begin(),
    s.t.storage.clones.clone(s.volumeId, { name: 'copy', description: '' }, BY),
  ])
  mayEnd.resolve()
  expect(refusals).toMatchObject([{ reason: { code: 'locked' } }, { reason: { code: 'locked' } }])
  await editing
  await s.t.ended(s.begin())
  await s.isWhole('there')
})
