import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { testCore } from '../../testing/core.ts'
import { recordKey } from '../../testing/keys.ts'
import { testStorage, tinyIso } from '../../testing/storage.ts'
import type { NfsSource } from '../types/nfs/source.schema.ts'
import { createSimType } from '../types/pool.type.sim.ts'
import type { PoolType } from '../types/pool.types.ts'
import type { PoolPeers } from './pool.peers.ts'

const MIB = 1024 * 1024
const who = { name: 'tester' }
const source: NfsSource = { type: 'nfs', server: 'nas.example', path: '/srv/vms' }
const never = new AbortController().signal

/** A host with a pool on a server, which can be unreachable, or in use by another installation. */
async function withServer(peers?: PoolPeers) {
  const server = {
    problem: undefined as Error | undefined,
    owner: undefined as Error | undefined,
    /** The address through which the host uses it. */
    mounted: undefined as string | undefined,
  }
  const types: { nfs?: PoolType<NfsSource> } = {}
  const t = await testStorage({
    poolTypes: types,
    ...(peers && { peers }),
    prepare: async ({ root }) => {
      const type = createSimType<NfsSource>({
        root: join(root, 'pools'),
        shared: true,
        placeOf: () => 'export',
        capacityBytes: () => 100 * MIB,
        check: () => Promise.resolve(),
        async reach() {
          if (server.problem) throw server.problem
        },
      })
      const requireOwn = async () => {
        if (server.owner) throw server.owner
      }
      types.nfs = {
        ...type,
        requireOwn,
        async changeAddress(_pool, { wanted }) {
          if (wanted.path !== source.path) throw new ApiError('illegal_state', 'Another directory is there.')
        },
        isCurrent: async (_pool, { server: address }) => [undefined, address].includes(server.mounted),
        async attach(pool, from, use) {
          await type.attach(pool, from, use)
          server.mounted ??= from.server
        },
        async detach() {
          server.mounted = undefined
        },
      }
    },
  })
  const create = async () => {
    const { task, poolId } = await t.storage.poolChanges.create({ name: 'nas', description: '', source }, who)
    expect((await t.core.tasks.wait(task.id)).error).toBeNull()
    await t.storage.pools.usable(poolId)
    return poolId
  }
  const recover = async (poolId: string, { storage, core } = t) =>
    await core.tasks.wait((await storage.poolChanges.recover(poolId, who)).id)
  return { t, server, create, recover, [Symbol.asyncDispose]: () => t[Symbol.asyncDispose]() }
}

it('what is in a pool that was removed while it was offline is listed again on request', async () => {
  await using s = await withServer()
  const { pools, poolChanges, volumes, images } = s.t.storage
  const first = await s.create()
  const made = await volumes.create({ name: 'v', poolId: first, sizeBytes: MIB, imageId: null, description: '' }, who)
  await s.t.core.tasks.wait(made.task.id)
  const imageId = newId()
  await writeFile(join(s.t.root, 'pools', 'export', 'images', `${imageId}.img`), tinyIso())

  s.server.problem = new ApiError('unavailable', 'The server does not respond.')
  await pools.refresh()
  const removed = await poolChanges.remove(first, await pools.revisionOf(first), who, { forget: true })
  expect((await s.t.core.tasks.wait(removed.id)).error).toBeNull()
  s.server.problem = undefined
  const poolId = await s.create()
  expect(await volumes.list({})).toEqual([])

  s.server.owner = new ApiError('in_use', 'The directory belongs to another installation.')
  await expect(s.recover(poolId)).rejects.toThrow('another installation')
  s.server.owner = undefined
  for (const said of [['Recovered', 'Recovered'], ['Nothing to recover']]) {
    const task = await s.recover(poolId)
    expect([task.error, JSON.stringify(task.log).match(/Recovered|Nothing to recover/g)]).toEqual([null, said])
    const all = [...(await volumes.list({})), ...(await images.list())]
    expect(all.map(({ id, config }) => [id, config.poolId])).toEqual([made.volumeId, imageId].map(id => [id, poolId]))
  }
})

it('volumes of other hosts are left alone, whatever happens to them', async () => {
  await using s = await withServer()
  const poolId = await s.create()
  const { records, core, storage } = s.t
  const driver = storage.pools.driverOf(poolId)
  const config = { poolId, sizeBytes: MIB, description: '' }
  const elsewhere = { ...config, poolId: newId(), leftIn: { poolId } }
  const theirs = { hostId: newId(), config }
  const all = [
    await records.volumes.create({ ...theirs, name: 'being-created', phase: 'creating' }),
    await records.volumes.create({ ...theirs, name: 'being-deleted', phase: 'deleting' }),
    await records.volumes.create({ ...theirs, name: 'being-moved', phase: 'ready', config: elsewhere }),
    await records.volumes.create({ ...theirs, name: 'of-a-newer-version', phase: 'ready' }),
  ]
  const newer = await core.store.get(recordKey('volumes', all[3]?.id ?? ''))
  const value = { ...(newer?.value as object), config: { ...config, colour: 'red' } }
  await core.store.commit([{ op: 'put', key: newer?.key ?? '', value }])
  const deleted = newId()
  await core.store.commit([{ op: 'put', key: recordKey('settings', `left-volume-${deleted}`), value: { poolId } }])
  for (const id of [...all.map(each => each.id), deleted]) await driver.createVolume(id, MIB, never)

  const before = (await core.store.list(recordKey('volumes', ''))).entries
  expect((await s.recover(poolId)).error).toBeNull()
  expect((await core.store.list(recordKey('volumes', ''))).entries).toEqual(before)
  expect(await driver.listVolumeIds()).toHaveLength(5)
})

it('volumes that another host says it has are left alone, and while one does not respond, all are', async () => {
  const leaving = { id: newId(), responds: false }
  await using s = await withServer({
    hostIds: () => [newId()],
    hostName: () => 'bravo',
    disksOf: async () => [],
    openVolumesOf: async () => [],
    addDisks: async () => {},
    responds: async () => true,
    async contentsOf() {
      if (leaving.responds) return [leaving.id]
      throw new Error('connection refused')
    },
  })
  const poolId = await s.create()
  const lost = newId()
  for (const id of [leaving.id, lost]) await s.t.storage.pools.driverOf(poolId).createVolume(id, MIB, never)
  expect((await s.recover(poolId)).error?.message).toContain('"bravo" is not responding')
  expect(await s.t.records.volumes.list()).toEqual([])
  leaving.responds = true
  expect((await s.recover(poolId)).error).toBeNull()
  expect((await s.t.records.volumes.list()).map(({ id }) => id)).toEqual([lost])
})

it('of two hosts that recover the same volumes, each gets what the other does not', async () => {
  await using s = await withServer()
  const poolId = await s.create()
  const ids = Array.from({ length: 5 }, () => newId())
  for (const id of ids) await s.t.storage.pools.driverOf(poolId).createVolume(id, MIB, never)
  const core = testCore(s.t.core.store)
  const storage = await s.t.restart(core)
  await storage.pools.refresh()
  const tasks = await Promise.all([s.recover(poolId), s.recover(poolId, { ...s.t, storage, core })])
  expect(tasks.map(({ error }) => error)).toEqual([null, null])
  expect((await s.t.records.volumes.list()).map(({ id }) => id).sort()).toEqual(ids.sort())
  await storage.close()
  await core.close()
})

it('a pool of one host is recovered when that starts', async () => {
  await using s = await withServer()
  await expect(s.recover(s.t.storage.pools.localId())).rejects.toMatchObject({ code: 'illegal_state' })
})

it('a pool is used through another address of the same storage as soon as no VM uses the current one', async () => {
  await using s = await withServer()
  const poolId = await s.create()
  const { pools, poolChanges, volumes } = s.t.storage
  const made = await volumes.create({ name: 'v', poolId, sizeBytes: MIB, imageId: null, description: '' }, who)
  await s.t.core.tasks.wait(made.task.id)
  const change = async (to: Partial<NfsSource>) =>
    await poolChanges.update(poolId, { source: { ...source, ...to } }, await pools.revisionOf(poolId))
  await expect(change({ path: '/srv/other' })).rejects.toThrow('Another directory')
  expect((await pools.get(poolId)).config.source).toEqual(source)

  s.t.open.add(made.volumeId)
  await change({ server: '192.0.2.7' })
  for (const _ of [1, 2, 3]) await pools.refresh()
  expect([s.server.mounted, (await pools.get(poolId)).state.status]).toEqual(['nas.example', 'online'])
  s.t.open.delete(made.volumeId)
  await vi.waitFor(async () => {
    await pools.refresh()
    expect([s.server.mounted, (await pools.get(poolId)).state.status]).toEqual(['192.0.2.7', 'online'])
  }, 30_000)
  const ofDisk = poolChanges.update(pools.localId(), { source }, await pools.revisionOf(pools.localId()))
  await expect(ofDisk).rejects.toMatchObject({ code: 'invalid_request' })
})
