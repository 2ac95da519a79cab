import { expect, it, vi } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { loseQuorum } from '../../testing/lose-quorum.ts'
import { source, withPool } from '../../testing/second-pool.ts'

const MIB = 1024 * 1024
const who = { name: 'tester' }
const away = new ApiError('unavailable', 'The disk is missing.')

it('a pool that is offline fails at once with the reason, and recovers automatically', async () => {
  await using s = await withPool()
  const { poolId } = await s.make()
  const { pools, volumes } = s.t.storage
  const create = () => volumes.create({ name: 'v', poolId, sizeBytes: MIB, imageId: null, description: '' }, who)

  s.storage.problem = away
  await pools.refresh()
  expect((await pools.get(poolId)).state).toMatchObject({ status: 'offline', problem: 'The disk is missing.' })
  await expect(create()).rejects.toMatchObject({ code: 'unavailable', message: 'The disk is missing.' })
  expect((await pools.get(pools.localId())).state.status).toBe('online')

  s.storage.problem = undefined
  await pools.refresh()
  expect((await pools.get(poolId)).state).toMatchObject({ status: 'online', problem: null })
  const { task } = await create()
  expect((await s.t.core.tasks.wait(task.id)).status).toBe('succeeded')
})

it('a pool that is still offline when the service starts is logged as a warning', async () => {
  await using s = await withPool()
  const { poolId } = await s.make()
  await s.t.storage.pools.usable(poolId)
  s.storage.problem = away
  const [warn, error] = [vi.spyOn(s.t.core.log, 'warn'), vi.spyOn(s.t.core.log, 'error')]
  await (await s.t.restart()).close()
  expect(warn).toHaveBeenCalledWith(expect.objectContaining({ pool: 'data' }), 'a pool is offline')
  expect(error).not.toHaveBeenCalled()
})

it('a start without quorum removes unfinished pools and volumes as soon as commits work', async () => {
  await using s = await withPool()
  const { core, records, storage } = s.t
  const { poolId } = await s.make()
  await storage.pools.usable(poolId)
  await storage.close()
  await records.pools.update(poolId, { phase: 'creating' })
  const config = { poolId: storage.localPoolId(), sizeBytes: MIB, description: '' }
  await records.volumes.create({ name: 'half', config, phase: 'creating', hostId: core.hostId })

  const quorum = loseQuorum(core)
  await s.t.restart()
  expect(quorum.failing().sort()).toEqual(['pool-upkeep', 'unfinished-pools'])
  quorum.restore()
  await core.workers.idle()
  expect(await records.pools.get(poolId)).toBeUndefined()
  expect(await records.volumes.list()).toEqual([])
  expect(quorum.failing()).toEqual([])
})

it('pools are checked only while there is another than that of the host', async () => {
  await using s = await withPool()
  const status = () => s.t.core.workers.states().find(({ name }) => name === 'pools')?.status
  expect(status()).toBe('unused')
  const { poolId } = await s.make()
  s.storage.problem = away
  await expect.poll(async () => (await s.t.storage.pools.get(poolId)).state.status).toBe('offline')
  await s.t.storage.poolChanges.remove(poolId, await s.t.storage.pools.revisionOf(poolId), who, { forget: true })
  await expect.poll(status).toBe('unused')
})

it('a pool that hangs is offline after a deadline, and lists do not wait for it', async () => {
  await using s = await withPool()
  const { poolId } = await s.make()
  const { pools } = s.t.storage
  s.storage.hangs = true
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  try {
    const checked = pools.refresh()
    await vi.waitFor(async () => {
      await vi.advanceTimersByTimeAsync(1_000)
      expect((await pools.get(poolId)).state.status).toBe('offline')
    }, 30_000)
    await checked
  } finally {
    vi.useRealTimers()
  }
  expect((await pools.list()).map(({ state }) => state.status).sort()).toEqual(['offline', 'online'])
})

it('a pool whose first response is slow is online, without being offline in between', async () => {
  const first = Promise.withResolvers<void>()
  const asked = Promise.withResolvers<void>()
  await using s = await withPool(type => ({
    async space(...of) {
      asked.resolve()
      await first.promise
      return await type.space(...of)
    },
  }))
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  try {
    const making = s.make()
    await asked.promise
    await vi.advanceTimersByTimeAsync(15_000)
    const problems = (await s.t.storage.pools.list()).map(({ state }) => state.problem)
    expect(problems.join()).not.toContain('not responding')
    first.resolve()
    const { poolId } = await making
    expect((await s.t.storage.pools.get(poolId)).state).toMatchObject({ status: 'online', problem: null })
  } finally {
    vi.useRealTimers()
  }
})

it('a pool is created while another one hangs in being connected', async () => {
  const hanging = new Set<string>()
  await using s = await withPool(type => ({
    attach: (pool, ...rest) => (hanging.has(pool.id) ? new Promise(() => {}) : type.attach(pool, ...rest)),
  }))
  const { pools, poolChanges } = s.t.storage
  hanging.add((await s.make()).poolId)
  s.storage.problem = away
  await pools.refresh()
  s.storage.problem = undefined

  const other = { name: 'other', description: '', source: { ...source, disk: 'ata-Y' } }
  const { task, poolId } = await poolChanges.create(other, who)
  expect((await s.t.core.tasks.wait(task.id)).status).toBe('succeeded')
  expect((await pools.get(poolId)).state.status).toBe('online')
})

it('the service starts although a pool hangs while its files are listed', async () => {
  const hanging = new Set<string>()
  await using s = await withPool(type => ({
    open(...of) {
      const driver = type.open(...of)
      const listVolumeIds = () => (hanging.size > 0 ? new Promise<string[]>(() => {}) : driver.listVolumeIds())
      return { ...driver, listVolumeIds }
    },
  }))
  hanging.add((await s.make()).poolId)
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  try {
    const restarted = vi.fn()
    const starting = s.t.restart().then(storage => storage.close().then(restarted))
    await vi.waitFor(async () => {
      await vi.advanceTimersByTimeAsync(5_000)
      expect(restarted).toHaveBeenCalled()
    }, 30_000)
    await starting
  } finally {
    vi.useRealTimers()
  }
})

it('a pool that hangs can be removed', async () => {
  await using s = await withPool()
  const { poolId } = await s.make()
  const { pools, poolChanges } = s.t.storage
  s.storage.hangs = true
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  try {
    const isGone = async (condition: () => Promise<boolean>) =>
      await vi.waitFor(async () => {
        await vi.advanceTimersByTimeAsync(10_000)
        expect(await condition()).toBe(true)
      }, 30_000)
    void pools.refresh()
    await isGone(async () => (await pools.get(poolId)).state.status === 'offline')
    void pools.refresh()
    await poolChanges.remove(poolId, await pools.revisionOf(poolId), who, { forget: true })
    await isGone(async () => (await s.t.records.pools.get(poolId)) === undefined)
  } finally {
    vi.useRealTimers()
  }
})

it('a lost pool can be removed with the records of its content, unless a VM needs that', async () => {
  await using s = await withPool()
  const { poolId } = await s.make()
  const { pools, volumes, poolChanges } = s.t.storage
  const input = { name: 'v', poolId, sizeBytes: MIB, imageId: null, description: '' }
  const { task, volumeId } = await volumes.create(input, who)
  await s.t.core.tasks.wait(task.id)
  const remove = async (isOnlineElsewhere = false) =>
    await poolChanges.remove(poolId, await pools.revisionOf(poolId), who, { forget: true, isOnlineElsewhere })
  await expect(remove()).rejects.toMatchObject({ code: 'illegal_state' })

  s.storage.problem = away
  await pools.refresh()
  s.t.used.set(volumeId, [{ kind: 'vms', id: newId(), name: 'web' }])
  await expect(remove()).rejects.toThrow('used by "web"')
  s.t.used.delete(volumeId)
  await expect(remove(true)).rejects.toThrow('online on another host')
  expect((await s.t.core.tasks.wait((await remove()).id)).status).toBe('succeeded')
  expect([await s.t.records.volumes.list(), (await pools.list()).length]).toEqual([[], 1])
})

it('the content of a pool that is being removed is kept, also when the pool comes back in the meantime', async () => {
  const destroyed: string[] = []
  await using s = await withPool(() => ({ destroy: async ({ name }) => void destroyed.push(name) }))
  const { poolId } = await s.make()
  const { pools, poolChanges } = s.t.storage
  s.storage.problem = away
  await pools.refresh()
  const { tasks } = s.t.core
  const start = tasks.start.bind(tasks)
  vi.spyOn(tasks, 'start').mockImplementationOnce(async (...task) => {
    s.storage.problem = undefined
    await pools.refresh()
    return await start(...task)
  })
  const removed = await poolChanges.remove(poolId, await pools.revisionOf(poolId), who, { forget: true })
  expect((await tasks.wait(removed.id)).error).toBeNull()

  const config = { type: 'directory', source, keepsData: true } as const
  await s.t.records.pools.create({ name: 'given-up', config, phase: 'deleting', hostId: s.t.core.hostId })
  const storage = await s.t.restart()
  expect([destroyed, (await storage.pools.list()).map(({ name }) => name)]).toEqual([[], ['local']])
  await storage.close()
})

it('a removed pool is not erased while it contains volumes that could not be recovered', async () => {
  const destroyed: string[] = []
  await using s = await withPool(() => ({ destroy: async ({ name }) => void destroyed.push(name) }))
  const { poolId } = await s.make()
  const { pools, poolChanges } = s.t.storage
  await pools.usable(poolId)
  await pools.driverOf(poolId).createVolume(newId(), MIB, new AbortController().signal)
  const removed = await poolChanges.remove(poolId, await pools.revisionOf(poolId), who, { forget: false })
  expect((await s.t.core.tasks.wait(removed.id)).error).toBeNull()
  expect([destroyed, (await pools.list()).length]).toEqual([[], 1])
})

it('a pool is kept while a volume is copied to it', async () => {
  await using s = await withPool()
  const { poolId } = await s.make()
  const { pools, poolChanges } = s.t.storage
  const config = { poolId: pools.localId(), sizeBytes: MIB, description: '', leftIn: { poolId } }
  await s.t.records.volumes.create({ name: 'moving', config, phase: 'ready', hostId: s.t.core.hostId })
  const removed = poolChanges.remove(poolId, await pools.revisionOf(poolId), who, { forget: false })
  await expect(removed).rejects.toThrow('used by "moving"')
})

it('files of a deleted volume in a pool that is offline are deleted when it is back', async () => {
  await using s = await withPool()
  const { poolId } = await s.make()
  const { pools } = s.t.storage
  await pools.usable(poolId)
  const config = { poolId: pools.localId(), sizeBytes: MIB, description: '', leftIn: { poolId } }
  const { volumes } = s.t.records
  const { id } = await volumes.create({ name: 'moved', config, phase: 'ready', hostId: s.t.core.hostId })
  await pools.driverOf(poolId).createVolume(id, MIB, new AbortController().signal)

  s.storage.problem = away
  await pools.refresh()
  await s.t.storage.deleteVolume(id)
  s.storage.problem = undefined
  await pools.refresh()
  expect(await pools.driverOf(poolId).listVolumeIds()).toEqual([id])
  const restarted = await s.t.restart()
  expect(await volumes.list()).toEqual([])
  await restarted.collectGarbage()
  expect(await pools.driverOf(poolId).listVolumeIds()).toEqual([])
  await restarted.close()
})

it('disks that a pool was found on count as in use, also while it is offline', async () => {
  await using s = await withPool(() => ({ disks: () => Promise.resolve(['sdb']) }))
  await s.make()
  s.storage.problem = away
  await s.t.storage.pools.refresh()
  expect((await s.t.storage.poolsOnDisks()).map(({ disks }) => disks)).toEqual([['ata-X', 'sdb']])
})

it('a pool that cannot be created leaves nothing behind', async () => {
  const destroyed: string[] = []
  await using s = await withPool(() => ({
    create: () => Promise.reject(new ApiError('unavailable', 'The disk reports errors.')),
    destroy: async ({ name }) => void destroyed.push(name),
  }))
  expect((await s.make()).ended.error?.message).toBe('The disk reports errors.')
  expect(destroyed).toEqual(['data'])
  expect((await s.t.storage.pools.list()).map(({ name }) => name)).toEqual(['local'])
})

it('another host may have a disk of the same name; its disks are named so that the user can compare them', async () => {
  const seen: unknown[] = []
  await using s = await withPool(() => ({ check: async (_source, { others }) => void seen.push(others) }))
  const config = { type: 'directory', source } as const
  const { id } = await s.t.records.pools.create({ name: 'theirs', config, phase: 'ready', hostId: newId() })
  expect((await s.make()).ended.error).toBeNull()
  expect(seen).toEqual([[{ ref: { kind: 'pools', id, name: 'theirs' }, disks: ['ata-X'], isOwn: false }]])
  await expect(s.make()).rejects.toMatchObject({ code: 'in_use' })
})

it('interrupted creations are undone at the next start, and removals are completed', async () => {
  const destroyed: string[] = []
  await using s = await withPool(() => ({ destroy: async ({ name }) => void destroyed.push(name) }))
  const begun = async (name: string, phase: 'creating' | 'deleting', hostId = s.t.core.hostId) =>
    await s.t.records.pools.create({ name, config: { type: 'directory', source }, phase, hostId })
  await begun('half', 'creating')
  await begun('leaving', 'deleting')
  await begun('theirs', 'creating', newId())
  const storage = await s.t.restart()
  expect(destroyed).toEqual(['half', 'leaving'])
  expect((await s.t.records.pools.list()).map(({ name }) => name)).toEqual(['local', 'theirs'])
  await storage.close()
})

it('a pool that is being created is not treated as a leftover of a crash', async () => {
  const waiting = Promise.withResolvers<void>()
  await using s = await withPool(() => ({ create: () => waiting.promise }))
  const made = s.make()
  await expect.poll(() => s.t.records.pools.findByName('data')).toBeDefined()
  await s.t.storage.poolChanges.finishInterrupted()
  waiting.resolve()
  expect((await made).ended.error).toBeNull()
})

it('a pool of a type that only a newer version knows is shown, and kept', async () => {
  await using s = await withPool()
  const config = { type: 'directory', source: { type: 'tape', drive: 3 } } as const
  const { id } = await s.t.records.pools.create({ name: 'future', config, phase: 'ready', hostId: s.t.core.hostId })
  const { pools } = s.t.storage
  await pools.refresh()
  expect(await pools.get(id)).toMatchObject({ config: { type: 'unknown' }, state: { status: 'offline' } })
  expect((await s.t.records.pools.require(id)).config.source).toEqual(config.source)
})

it('a volume names its current file while its slow pool has not responded yet', async () => {
  await using s = await withPool(type => ({
    open: (...of) => ({ ...type.open(...of), volumeInfo: () => new Promise(() => {}) }),
  }))
  const { poolId } = await s.make()
  const { volumes } = s.t.storage
  const wanted = { name: 'v', poolId, sizeBytes: MIB, imageId: null, description: '' }
  const { task, volumeId } = await volumes.create(wanted, who)
  await s.t.core.tasks.wait(task.id)
  expect((await volumes.view(await volumes.get(volumeId))).state).toMatchObject({
    files: [expect.stringContaining(volumeId)],
    problem: null,
  })
})

it('a new pool is connecting, not failing, but only for two minutes', async () => {
  const [asked, responds] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  await using s = await withPool(type => ({
    async space(...of) {
      asked.resolve()
      await responds.promise
      return await type.space(...of)
    },
  }))
  const making = s.make()
  await asked.promise
  const state = async () => (await s.t.storage.pools.list()).find(({ state }) => !state.default)?.state
  expect(await state()).toMatchObject({ status: 'offline', connecting: true, alert: 'none' })
  vi.setSystemTime(Date.now() + 120_000)
  try {
    expect(await state()).toMatchObject({ status: 'offline', alert: 'critical' })
  } finally {
    vi.useRealTimers()
    responds.resolve()
  }
  await making
  expect(await state()).not.toHaveProperty('connecting')
})
