import { expect, test, vi } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { keyOf } from '../../core/kinds/keys.ts'
import { incomingRecord, migrationRecord } from '../../model/vms/migration.kind.ts'
import { deathAt } from '../../testing/death.ts'
import { type TwoHosts, twoHosts } from '../../testing/two-hosts.ts'
import { BY } from '../../testing/vms.ts'
import type { VmService } from '../vm.service.ts'
import { ownerOf } from './migration.store.ts'

/** Only every n-th moment is tried; all of them take minutes. */
const STRIDE = process.env.EVERY_MOMENT === undefined ? 7 : 1
const STARTED_AT = Date.UTC(2026, 0, 1)

/** A running VM with its disk in the shared pool. */
async function running({ a, poolId }: TwoHosts) {
  const id = await a.make({ start: true, disks: [{ sizeGiB: 1, poolId }] })
  a.driver.simulate.power(id, 'running', STARTED_AT)
  return id
}

/** One host runs the VM, without an interruption, and nothing is left on the other. Returns whether it is the second one. */
async function expectWhole({ a, b, store }: TwoHosts, services: { old: VmService; new: VmService }, id: string) {
  const left = async () => [
    ...(await store.list(keyOf(migrationRecord))).entries,
    ...(await store.list(keyOf(incomingRecord))).entries,
  ]
  await expect.poll(left).toEqual([])
  const owner = (await ownerOf(store, 'vms', id))?.hostId
  const hasMoved = owner === b.core.hostId
  const [here, there, service] = hasMoved ? [b, a, services.new] : [a, b, services.old]
  await expect.poll(() => service.get(id).vm.state).toMatchObject({ power: 'running', taskId: null, problem: null })
  // A VM that was started again would have another time.
  expect(await here.driver.get(id)).toMatchObject({ power: 'running', startedAt: STARTED_AT })
  expect(await there.driver.get(id)).toBeUndefined()
  const volumeId = service.get(id).vm.config.disks[0]?.volumeId ?? ''
  expect(await ownerOf(store, 'volumes', volumeId)).toMatchObject({ hostId: owner })
  return hasMoved
}

test.each(['old', 'new'] as const)(
  'a running VM moves or stays, and runs all the time: the service of the %s host is killed at every moment',
  { timeout: 300_000 },
  async dying => {
    const ends = new Set<boolean>()
    for (let moment = 1; ; moment += STRIDE) {
      const death = deathAt()
      const hosts = await twoHosts(dying, death)
      await using a = hosts.a
      await using b = hosts.b
      const id = await running(hosts)
      death.killAt(moment)
      await a.service.migration.migrate(id, { live: true }, BY)
      const isOver = async () =>
        a.service.get(id).vm.state.taskId ?? (await hosts.store.list(keyOf(migrationRecord))).entries[0]
      const ended = expect.poll(isOver, { timeout: 60_000 }).toBeUndefined()
      const isDead = await Promise.race([death.died.then(() => true), ended.then(() => false)])
      ended.catch(() => {})
      death.state.dies = 0
      const next = await (dying === 'old' ? a : b).again({ withStorage: true })
      ends.add(await expectWhole(hosts, { old: a.service, new: b.service, [dying]: next }, id))
      death.releaseCalls()
      if (!isDead) break
    }
    expect(ends).toEqual(new Set([false, true]))
  },
)

test('the new host connects the disks of the VM that arrives', async () => {
  const hosts = await twoHosts('old', deathAt())
  await using a = hosts.a
  await using b = hosts.b
  const id = await running(hosts)
  const connect = vi.spyOn(b.storage.layers, 'connect')
  await a.service.migration.migrate(id, { live: true }, BY)
  await expect.poll(() => hosts.store.list(keyOf(migrationRecord)).then(({ entries }) => entries.length)).toBe(0)
  await expect.poll(() => b.driver.get(id)).toMatchObject({ power: 'running' })
  expect(connect.mock.calls).toEqual([[a.service.get(id).vm.config.disks[0]?.volumeId, expect.any(AbortSignal)]])
})

test('a running VM that was renamed moves to a host where others have its names', async () => {
  const hosts = await twoHosts('old', deathAt())
  await using a = hosts.a
  await using b = hosts.b
  const rename = async ({ service }: typeof a, id: string, name: string) =>
    await service.update(id, { name }, service.get(id).revision)
  const arrived = async (id: string) => {
    expect((await a.ended(a.service.migration.migrate(id, { live: true }, BY))).error).toBeNull()
    return (await b.driver.get(id))?.name
  }
  const first = await running(hosts)
  await rename(a, first, 'web-old')
  const other = await b.make({ name: 'web-1', start: true })
  expect((await a.driver.get(first))?.name).toBe('web-1')
  expect(await arrived(first)).toBe('web-old')

  // The other one still runs under the name that the next one has got.
  await rename(b, other, 'web-2')
  const next = await a.make({ name: 'web-1', start: true, disks: [{ sizeGiB: 1, poolId: hosts.poolId }] })
  expect(await arrived(next)).toMatch(/^web-1-.{8}$/)
})

test.each([true, false])('the VM takes requests as soon as the task has ended; live: %s', async live => {
  const hosts = await twoHosts('old', deathAt())
  await using a = hosts.a
  await using b = hosts.b
  const id = await a.make({ start: live, disks: [{ sizeGiB: 1, poolId: hosts.poolId }] })
  // The last steps of the target host, after it has deleted the record, last until the source host waits for them.
  const [wait, awaited] = [b.core.tasks.wait.bind(b.core.tasks), Promise.withResolvers<void>()]
  const isAdopted = async () => (await hosts.store.list(keyOf(migrationRecord))).entries.length === 0
  vi.spyOn(b.core.tasks, 'wait').mockImplementation(async taskId => {
    if (await isAdopted()) awaited.resolve()
    return await wait(taskId)
  })
  const commit = hosts.store.commit.bind(hosts.store)
  vi.spyOn(hosts.store, 'commit').mockImplementation(async (operations, conditions) => {
    const result = await commit(operations, conditions)
    if (operations.some(({ op, key }) => op === 'delete' && key === keyOf(migrationRecord, id))) await awaited.promise
    return result
  })
  const { error } = await a.ended(a.service.migration.migrate(id, { live, start: true }, BY))
  const holder = b.core.tasks.holder(id)
  awaited.resolve()
  expect([error, holder]).toEqual([null, undefined])
  expect((await b.ended(b.service.power(id, 'stop', BY))).error).toBeNull()
})

test('a target host that has lost quorum begins no further task until it is back', async () => {
  const hosts = await twoHosts('old', deathAt())
  await using a = hosts.a
  await using b = hosts.b
  const id = await running(hosts)
  let isBack = false
  const commit = hosts.store.commit.bind(hosts.store)
  vi.spyOn(hosts.store, 'commit').mockImplementation(async (operations, conditions) => {
    const isHandedOver = (await ownerOf(hosts.store, 'vms', id))?.hostId === b.core.hostId
    if (isHandedOver && !isBack) throw new ApiError('unavailable', 'There is no quorum.')
    return await commit(operations, conditions)
  })
  const arrivals = () => b.core.tasks.list({ limit: 100 }).items.filter(({ kind }) => kind === 'vm.arrive')
  const runs = () => b.core.workers.states().find(({ name }) => name === 'migrations')?.runs ?? 0
  const migrated = a.ended(a.service.migration.migrate(id, { live: true }, BY))
  await expect.poll(arrivals).toMatchObject([{ status: 'failed' }])
  const before = runs()
  await expect.poll(runs).toBeGreaterThan(before + 1)
  expect(arrivals()).toHaveLength(1)
  expect((await b.driver.get(id))?.power).toBe('running')

  isBack = true
  await migrated
  expect(await expectWhole(hosts, { old: a.service, new: b.service }, id)).toBe(true)
})
