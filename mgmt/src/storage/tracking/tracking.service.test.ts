import { expect, it, vi } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { testStorage } from '../../testing/storage.ts'
import type { TrackingDriver, TrackingSnapshot } from '../storage.driver.ts'
import { checkpointName } from './checkpoint.rules.ts'

const DAY = 86_400_000
const { signal } = new AbortController()

/** A volume with one snapshot, in a pool that also has one of another host. */
async function setUp() {
  const [volumeId, checkpoint] = [newId(), checkpointName(newId())]
  const snapshots = new Set<TrackingSnapshot>([{ volumeId: newId(), path: 'other', checkpoint }])
  const space = { capacityBytes: 100, availableBytes: 50 }
  const driver: TrackingDriver = {
    list: async () => [...snapshots],
    take: async ({ path }, name) => void snapshots.add({ volumeId, path, checkpoint: name }),
    compare: async () => [],
    remove: async snapshot => void snapshots.delete(snapshot),
  }
  const t = await testStorage({ wrap: pool => ({ ...pool, tracking: driver, space: async () => space }) })
  const where = { poolId: t.storage.localPoolId(), file: { path: 'own', format: 'raw' } } as const
  const config = { poolId: where.poolId, sizeBytes: 2 ** 20, description: '' }
  await t.records.volumes.create({ id: volumeId, name: 'own', config, phase: 'ready', hostId: t.core.hostId })
  const { tracking } = t.storage
  const begin = () => tracking.begin(where, checkpoint)
  await begin()
  return {
    ...t,
    space,
    driver,
    begin,
    changes: () => tracking.changes(where, { from: checkpoint }, signal),
    drop: () => tracking.keep(volumeId, []),
    leftBySweep: () => tracking.sweep(where.poolId).then(() => [...snapshots].map(({ path }) => path)),
  }
}

it('gives up its snapshots when the pool fills, and takes no new ones', async () => {
  await using t = await setUp()
  expect(await t.leftBySweep()).toEqual(['other', 'own'])
  t.space.availableBytes = 25
  expect(await t.leftBySweep()).toEqual(['other'])
  expect(await t.changes()).toBeUndefined()
  await expect(t.begin()).rejects.toThrow('75 % full')
})

it('deletes a snapshot that no backup has replaced for 30 days', async () => {
  await using t = await setUp()
  t.advance(29 * DAY)
  expect(await t.leftBySweep()).toEqual(['other', 'own'])
  t.advance(2 * DAY)
  expect(await t.leftBySweep()).toEqual(['other'])
})

it('does not trust a comparison during which the snapshot was deleted', async () => {
  await using t = await setUp()
  expect(await t.changes()).toEqual([])
  vi.spyOn(t.driver, 'compare').mockImplementation(() => t.drop().then(() => []))
  expect(await t.changes()).toBeUndefined()
})
