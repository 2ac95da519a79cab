import { expect, test, vi } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { keyOf } from '../../core/kinds/keys.ts'
import { migrationRecord } from '../../model/vms/migration.kind.ts'
import { readSimDisk, writeSimDisk } from '../../storage/driver/layer.sim.ts'
import { storageRecords } from '../../storage/storage.store.ts'
import { deathAt } from '../../testing/death.ts'
import { type TwoHosts, twoHosts } from '../../testing/two-hosts.ts'
import { BY } from '../../testing/vms.ts'
import type { VmDriver } from '../vm.driver.ts'
import type { VmService } from '../vm.service.ts'
import { ownerOf } from './migration.store.ts'

/** Only every n-th moment is tried; all of them take minutes. */
const STRIDE = process.env.EVERY_MOMENT === undefined ? 9 : 1
const CONTENT = 7

const STARTED_AT = Date.UTC(2026, 0, 1)

/** One host has the VM with its disk, and nothing is left on the other. Returns whether it is the second one. */
async function expectWhole(
  { a, b, store }: TwoHosts,
  services: { old: VmService; new: VmService },
  { id, isLive }: { id: string; isLive: boolean },
) {
  await expect.poll(async () => (await store.list(keyOf(migrationRecord))).entries).toEqual([])
  const owner = (await ownerOf(store, 'vms', id))?.hostId
  const hasMoved = owner === b.core.hostId
  const [here, there, service] = hasMoved ? [b, a, services.new] : [a, b, services.old]
  const power = isLive ? 'running' : 'off'
  await expect.poll(() => service.get(id).vm.state).toMatchObject({ power, taskId: null, problem: null })
  // A VM that was started again would have another time.
  if (isLive) expect(await here.driver.get(id)).toMatchObject({ startedAt: STARTED_AT })
  const { volumeId = '' } = service.get(id).vm.config.disks[0] ?? {}
  const left = async () => {
    for (const each of [services.old, services.new]) await each.diskMoves.recover()
    for (const host of [a, b]) await host.lastStorage().collectGarbage()
    const { hostId, config } = await storageRecords({ ...here.core, store }).volumes.require(volumeId)
    return [hostId, config.poolId, config.leftIn, await here.pool.listVolumeIds(), await there.pool.listVolumeIds()]
  }
  await expect.poll(left).toEqual([owner, here.lastStorage().pools.localId(), undefined, [volumeId], []])
  expect([...(await a.pool.listUploadIds()), ...(await b.pool.listUploadIds())]).toEqual([])
  expect(await there.driver.get(id)).toBeUndefined()
  const [disk] = (await here.driver.get(id))?.hardware.disks ?? []
  expect(disk?.path).toContain(here.root)
  expect(await readSimDisk(disk?.path ?? '')).toBe(CONTENT)
  return hasMoved
}

test('a running VM stays when the pool of the other host is full before its disk is copied', async () => {
  const hosts = await twoHosts('old', deathAt(), { isItsPool: true })
  await using a = hosts.a
  await using b = hosts.b
  const id = await a.make({ start: true })
  a.driver.simulate.power(id, 'running', STARTED_AT)
  await writeSimDisk((await a.driver.get(id))?.hardware.disks[0]?.path ?? '', CONTENT)
  vi.spyOn(b.storage.moves, 'watchSpace').mockImplementation(async () => {
    await expect.poll(async () => (await hosts.store.list(keyOf(migrationRecord))).entries).toHaveLength(1)
    throw new ApiError('no_space', 'The pool is full.')
  })
  const task = await a.service.migration.migrate(id, { poolId: b.storage.pools.localId(), live: true }, BY)
  expect((await a.core.tasks.wait(task.id)).error).toMatchObject({ code: 'no_space', message: 'The pool is full.' })
  expect(await expectWhole(hosts, { old: a.service, new: b.service }, { id, isLive: true })).toBe(false)
})

test('the source host keeps the old files of a live migration until it has read their changed blocks', async () => {
  let afterCollection: string[] | undefined
  const wrapDriver = (driver: VmDriver): VmDriver => ({
    ...driver,
    // The only step between the handover and the reading of the changed blocks.
    async undefine(vmId) {
      await a.storage.collectGarbage()
      afterCollection ??= await a.pool.listVolumeIds()
      await driver.undefine(vmId)
    },
  })
  const hosts: TwoHosts = await twoHosts('new', deathAt(), { isItsPool: true, a: { wrapDriver } })
  await using a = hosts.a
  await using b = hosts.b
  const id = await a.make({ start: true })
  a.driver.simulate.power(id, 'running', STARTED_AT)
  await writeSimDisk((await a.driver.get(id))?.hardware.disks[0]?.path ?? '', CONTENT)
  const volumeIds = await a.pool.listVolumeIds()
  const task = await a.service.migration.migrate(id, { poolId: b.storage.pools.localId(), live: true }, BY)
  expect((await a.core.tasks.wait(task.id)).error).toBeNull()
  expect(afterCollection).toEqual(volumeIds)
  expect(await a.pool.listVolumeIds()).toEqual([])
  expect(await expectWhole(hosts, { old: a.service, new: b.service }, { id, isLive: true })).toBe(true)
})

test.each([
  ['grow', false],
  ['migrate', true],
])('to a pool that rounds up: the volume has the size of its disk after a failure to %s', async (step, hasGrown) => {
  const hosts = await twoHosts('old', deathAt(), { isItsPool: true })
  await using a = hosts.a
  await using b = hosts.b
  const id = await a.make({ name: `error-409-${step}`, start: true })
  const { volumeId = '' } = a.service.get(id).vm.config.disks[0] ?? {}
  const size = async () => (await storageRecords(a.core).volumes.require(volumeId)).config.sizeBytes
  const before = await size()
  const rounded = before + 2 ** 22
  const { createVolume } = b.pool
  vi.spyOn(b.pool, 'createVolume').mockImplementation((id, _sizeBytes, signal) => createVolume(id, rounded, signal))
  const task = await a.service.migration.migrate(id, { poolId: b.storage.pools.localId(), live: true }, BY)
  expect((await a.core.tasks.wait(task.id)).error?.message).toContain('The simulated hypervisor refuses this.')
  expect(await size()).toBe(hasGrown ? rounded : before)
})

test.each([
  ['old', 'is off', false],
  ['new', 'is off', false],
  ['old', 'runs', true],
  ['new', 'runs', true],
] as const)(
  'a disk moves to the pool of the other host, or stays: the %s host is killed at every moment while the VM %s',
  {
    timeout: 300_000,
  },
  async (dying, _, isLive) => {
    const ends = new Set<boolean>()
    for (let moment = 1; ; moment += STRIDE) {
      const death = deathAt()
      const hosts = await twoHosts(dying, death, { isItsPool: true })
      await using a = hosts.a
      await using b = hosts.b
      const id = await a.make({ start: isLive })
      if (isLive) a.driver.simulate.power(id, 'running', STARTED_AT)
      await writeSimDisk((await a.driver.get(id))?.hardware.disks[0]?.path ?? '', CONTENT)
      death.killAt(moment)
      const poolId = b.storage.pools.localId()
      await a.service.migration.migrate(id, { poolId, live: isLive }, BY)
      const isOver = async () =>
        a.service.get(id).vm.state.taskId ?? (await hosts.store.list(keyOf(migrationRecord))).entries[0]
      const ended = expect.poll(isOver, { timeout: 60_000 }).toBeUndefined()
      const isDead = await Promise.race([death.died.then(() => true), ended.then(() => false)])
      ended.catch(() => {})
      death.state.dies = 0
      const next = await (dying === 'old' ? a : b).again({ withStorage: true })
      ends.add(await expectWhole(hosts, { old: a.service, new: b.service, [dying]: next }, { id, isLive }))
      death.releaseCalls()
      if (!isDead) break
    }
    expect(ends).toEqual(new Set([false, true]))
  },
)
