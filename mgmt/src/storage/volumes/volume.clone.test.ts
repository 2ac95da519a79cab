import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testStorage } from '../../testing/storage.ts'
import { readSimDisk, writeSimDisk } from '../driver/layer.sim.ts'
import { createSimPool } from '../driver/pool.driver.sim.ts'

const MIB = 1024 * 1024
const CONTENT = 7
const who = { name: 'tester' }

/** A host with two pools, and a volume in the first. */
async function setUp({ stepMs = 0 } = {}) {
  let directory = ''
  const t = await testStorage({
    stepMs,
    open: ({ config }) => createSimPool({ root: config.shared ? join(directory, 'other') : directory, stepMs }),
    prepare: async ({ root, records, core }) => {
      directory = root
      const config = { type: 'directory', shared: true } as const
      await records.pools.create({ name: 'other', config, phase: 'ready', hostId: core.hostId })
    },
  })
  const input = { name: 'data', sizeBytes: 8 * MIB, imageId: null, description: '' }
  const { task, volumeId } = await t.storage.volumes.create(input, who)
  await t.core.tasks.wait(task.id)
  await writeSimDisk((await t.storage.volumeForVm(volumeId)).path, CONTENT)
  const clone = (wanted: { poolId?: string; sizeBytes?: number; provisioning?: 'thin' | 'thick' } = {}) =>
    t.storage.clones.clone(volumeId, { name: 'copy', description: '', ...wanted }, who)
  const otherId = (await t.records.pools.findByName('other'))?.id ?? ''
  return { t, volumeId, clone, otherId, [Symbol.asyncDispose]: () => t[Symbol.asyncDispose]() }
}

it('is a copy in another pool, with a larger size', async () => {
  await using s = await setUp()
  const { task, volumeId } = await s.clone({ poolId: s.otherId, sizeBytes: 16 * MIB, provisioning: 'thick' })
  expect((await s.t.core.tasks.wait(task.id)).error).toBeNull()
  const { path, isThick } = await s.t.storage.volumeForVm(volumeId)
  expect([path.includes('/other/volumes/'), isThick, await readSimDisk(path)]).toEqual([true, true, CONTENT])
  expect((await s.t.storage.volumes.get(volumeId)).config.sizeBytes).toBe(16 * MIB)
  // Both are independent.
  await writeSimDisk(path, 1)
  expect(await readSimDisk((await s.t.storage.volumeForVm(s.volumeId)).path)).toBe(CONTENT)
})

it('is refused when it is smaller, or its name is in use', async () => {
  await using s = await setUp()
  await expect(s.clone({ sizeBytes: 4 * MIB })).rejects.toThrow('The clone needs at least')
  const wanted = { name: 'data', description: '' }
  await expect(s.t.storage.clones.clone(s.volumeId, wanted, who)).rejects.toThrow('already a volume named "data"')
  expect(await s.t.storage.volumes.list({})).toHaveLength(1)
})

it('leaves nothing behind when it is cancelled', async () => {
  await using s = await setUp({ stepMs: 60_000 })
  const { task, volumeId } = await s.clone()
  // Neither of them can be changed in the meantime.
  for (const id of [volumeId, s.volumeId]) expect(s.t.core.tasks.holder(id)?.id).toBe(task.id)
  s.t.core.tasks.cancel(task.id)
  expect((await s.t.core.tasks.wait(task.id)).status).toBe('cancelled')
  expect((await s.t.storage.volumes.list({})).map(({ id }) => id)).toEqual([s.volumeId])
  expect(await s.t.storage.pools.driverOf(s.t.storage.pools.localId()).listVolumeIds()).toEqual([s.volumeId])
})
