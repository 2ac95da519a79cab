import { join } from 'node:path'
import { expect, it } from 'vitest'
import { VmClone } from '../../model/vms/vm.schema.ts'
import { readSimDisk, writeSimDisk } from '../../storage/driver/layer.sim.ts'
import { createSimPool, type SimPool } from '../../storage/driver/pool.driver.sim.ts'
import { storageRecords } from '../../storage/storage.store.ts'
import { testCore } from '../../testing/core.ts'
import { BY, testVms } from '../../testing/vms.ts'
import { SnapshotCreate } from '../snapshots/snapshot.schema.ts'

/** A VM with two disks in the host's own pool, and a second pool. */
async function setUp() {
  const core = testCore()
  const config = { type: 'directory', shared: true } as const
  const { pools } = storageRecords(core)
  const { id: otherId } = await pools.create({ name: 'other', config, phase: 'ready', hostId: core.hostId })
  const made: { own?: SimPool; other?: SimPool } = {}
  const t = await testVms({
    core,
    makePool(root) {
      made.own = createSimPool({ root })
      made.other = createSimPool({ root: join(root, 'other') })
      return made.own
    },
    openPool: ({ config: { shared } }) => (shared ? made.other : made.own) ?? expect.fail('opened too early'),
  })
  const vmId = await t.make({ disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }] })
  const paths = async (id = vmId) => (await t.driver.get(id))?.hardware.disks.map(({ path }) => path) ?? []
  for (const [index, path] of (await paths()).entries()) await writeSimDisk(path, index + 1)
  /** The content of the disks, and which of them are in the second pool. */
  const disks = async (id = vmId) =>
    await Promise.all((await paths(id)).map(async path => [await readSimDisk(path), path.includes('/other/')]))
  const move = (poolId = otherId) => t.ended(t.service.moveDisks(vmId, { poolId }, BY))
  return { t, vmId, otherId, disks, move, [Symbol.asyncDispose]: () => t[Symbol.asyncDispose]() }
}

it.each(['off', 'running'])('all disks of a VM that is %s move to another pool in one task', async power => {
  await using s = await setUp()
  if (power === 'running') await s.t.ended(s.t.service.power(s.vmId, 'start', BY))
  const task = await s.move()
  expect([task.error, task.log.filter(({ message }) => message.startsWith('Copying "'))]).toMatchObject([
    null,
    [{}, {}],
  ])
  expect(await s.disks()).toEqual([
    [1, true],
    [2, true],
  ])
  expect(s.t.service.get(s.vmId).vm.state).toMatchObject({ power, problem: null })
  await expect(s.move()).rejects.toThrow('already in this pool')
})

it('only the chosen disks of a VM move', async () => {
  await using s = await setUp()
  const second = s.t.service.get(s.vmId).vm.config.disks[1]?.volumeId ?? ''
  const move = (...volumeIds: string[]) => s.t.service.moveDisks(s.vmId, { poolId: s.otherId, volumeIds }, BY)
  await expect(move(second, s.vmId)).rejects.toMatchObject({ code: 'invalid_request' })
  expect((await s.t.ended(move(second))).error).toBeNull()
  expect(await s.disks()).toEqual([
    [1, false],
    [2, true],
  ])
})

it('no disk moves when one of them cannot', async () => {
  await using s = await setUp()
  await s.t.ended(s.t.service.snapshots.take(s.vmId, SnapshotCreate.parse({ name: 'before' }), BY))
  await expect(s.move()).rejects.toThrow('Delete the snapshots that contain it first.')
  expect((await s.disks()).map(([, isThere]) => isThere)).toEqual([false, false])
})

it('a full clone is stored in the pool that was chosen, a linked one with its original', async () => {
  await using s = await setUp()
  const clone = (more: object) =>
    s.t.service.clone(s.vmId, VmClone.parse({ name: 'copy', poolId: s.otherId, ...more }), BY)
  await expect(clone({ linked: true })).rejects.toMatchObject({ code: 'invalid_request' })
  const { task, vmId } = await clone({})
  expect((await s.t.core.tasks.wait(task.id)).error).toBeNull()
  expect(await s.disks(vmId)).toEqual([
    [1, true],
    [2, true],
  ])
  expect((await s.disks()).map(([, isThere]) => isThere)).toEqual([false, false])
})
