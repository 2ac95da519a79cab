import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { testStorage } from '../../testing/storage.ts'
import { createSimPool, type SimPool } from '../driver/pool.driver.sim.ts'

const MIB = 1024 * 1024
const who = { name: 'tester' }
const never = new AbortController().signal
const otherHost = newId()

/** The host's own pool of 100 MiB, and one of 50 MiB that it shares with another host. */
async function twoPools() {
  let shared: SimPool | undefined
  let own: SimPool | undefined
  const t = await testStorage({
    open: ({ config }) => {
      if (own === undefined || shared === undefined) throw new Error('opened too early')
      return config.shared ? shared : own
    },
    prepare: async ({ root, records, core }) => {
      own = createSimPool({ root, capacityBytes: 100 * MIB })
      shared = createSimPool({ root: join(root, 'shared'), capacityBytes: 50 * MIB })
      await shared.space()
      const config = { type: 'directory', shared: true } as const
      await records.pools.create({ name: 'shared', config, phase: 'ready', hostId: core.hostId })
    },
  })
  if (own === undefined || shared === undefined) throw new Error('not prepared')
  const { id: sharedId } = (await t.records.pools.findByName('shared')) ?? { id: '' }
  return { t, own, shared, sharedId, [Symbol.asyncDispose]: () => t[Symbol.asyncDispose]() }
}

it("each pool has its own space, volumes and uploads; requests without a pool use the host's own", async () => {
  await using s = await twoPools()
  const { storage, core } = s.t
  const pools = await storage.pools.list()
  expect(pools.map(({ name, config, state }) => [name, config.shared, state.capacityBytes / MIB])).toEqual([
    ['shared', true, 50],
    ['local', false, 100],
  ])
  const make = async (name: string, poolId?: string) => {
    const input = { name, poolId, sizeBytes: 8 * MIB, imageId: null, description: '' }
    const { task, volumeId } = await storage.volumes.create(input, who)
    expect((await core.tasks.wait(task.id)).status).toBe('succeeded')
    return volumeId
  }
  const [here, there] = [await make('here'), await make('there', s.sharedId)]
  expect([await s.own.listVolumeIds(), await s.shared.listVolumeIds()]).toEqual([[here], [there]])
  expect((await storage.volumeForVm(there)).path).toBe(s.shared.volumePath(there).replace('.qcow2', '.1.qcow2'))
  await expect(make('nowhere', newId())).rejects.toMatchObject({ code: 'not_found' })

  const announce = (name: string, sizeBytes: number, poolId?: string) =>
    storage.uploads.announce({ name, kind: 'iso', sizeBytes, description: '', poolId })
  await expect(announce('big', 60 * MIB, s.sharedId)).rejects.toMatchObject({ code: 'no_space' })
  expect((await announce('big', 60 * MIB)).config.poolId).toBe(storage.pools.localId())
  expect((await announce('small', 40 * MIB, s.sharedId)).config.poolId).toBe(s.sharedId)
})

it('a volume is copied from an image in another pool', async () => {
  await using s = await twoPools()
  const imageId = newId()
  await s.own.seedImage(imageId, 'disk', 4 * MIB)
  const image = await s.own.diskImage(imageId)
  const volumeId = newId()
  await s.shared.copyToVolume(image, volumeId, 8 * MIB, () => {}, never)
  expect(await s.shared.volumeInfo({ id: volumeId })).toMatchObject({ virtualSizeBytes: 8 * MIB })
})

it('files that another host wrote to a shared pool are neither imported nor deleted, nor completed here', async () => {
  await using s = await twoPools()
  const { core, records } = s.t
  const [volume, image, upload] = [newId(), newId(), newId()]
  await s.shared.createVolume(volume, MIB, never)
  await s.shared.seedImage(image, 'disk', MIB)
  await writeFile(join(s.t.root, 'shared', 'uploads', `${upload}.part`), 'half')
  const config = { poolId: s.sharedId, sizeBytes: MIB, description: '' }
  const begun = async (hostId: string, name: string) => {
    const record = await records.volumes.create({ name, config, phase: 'creating', hostId })
    await s.shared.createVolume(record.id, MIB, never)
    return record.id
  }
  const theirs = await begun(otherHost, 'theirs')
  await begun(core.hostId, 'ours')

  const storage = await s.t.restart()
  expect((await s.shared.listVolumeIds()).sort()).toEqual([volume, theirs].sort())
  expect([await s.shared.listImageIds(), await s.shared.listUploadIds()]).toEqual([[image], [upload]])
  expect((await records.volumes.list()).map(record => record.name)).toEqual(['theirs'])
  await storage.close()
})

it('announces its pools when it has started, because other hosts may have seen them offline', async () => {
  await using s = await twoPools()
  const { storage, core } = s.t
  const announce = vi.spyOn(core.events, 'resource')
  await storage.pools.start()
  for (const id of [storage.pools.localId(), s.sharedId]) expect(announce).toHaveBeenCalledWith('pools', id, 'updated')
})
