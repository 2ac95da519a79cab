import { expect, it, onTestFinished, vi } from 'vitest'
import { createSimPool } from '../../storage/driver/pool.driver.sim.ts'
import { testCore } from '../../testing/core.ts'
import { BY, testVms } from '../../testing/vms.ts'
import { SnapshotCreate } from '../snapshots/snapshot.schema.ts'

const GIB = 1024 ** 3
const HOUR_MS = 3_600_000

/** A host whose guests have written `written.bytes`, and whose periodic workers can be run. */
async function host(capacityBytes = 100 * GIB) {
  const [core, written] = [testCore(), { bytes: 0 }]
  const workers = new Map<string, { run(): Promise<void> }>()
  const noting = (group: typeof core.workers): typeof core.workers => ({
    ...group,
    group: () => noting(group.group()),
    add: (name, spec) => workers.set(name, group.add(name, { ...spec, pauseMs: undefined })).get(name) as never,
  })
  const t = await testVms({
    core: { ...core, workers: noting(core.workers) },
    makePool: root => createSimPool({ root, capacityBytes }),
    wrapPool: pool => ({
      ...pool,
      async space() {
        const space = await pool.space()
        return { ...space, availableBytes: Math.max(0, space.availableBytes - written.bytes) }
      },
    }),
  })
  onTestFinished(() => t[Symbol.asyncDispose]())
  await core.workers.idle()
  const thick = (name: string, sizeGiB: number) => t.make({ name, disks: [{ sizeGiB, provisioning: 'thick' }] })
  return {
    ...t,
    written,
    thick,
    inBin: () => t.storage.bin.all().map(({ name }) => name),
    deleted: async (name: string, sizeGiB: number) =>
      await t.ended(t.service.remove(await thick(name, sizeGiB), true, BY)),
    async run(name: string, hoursLater = 0) {
      const now = Date.now() + hoursLater * HOUR_MS
      using _now = vi.spyOn(Date, 'now').mockReturnValue(now)
      await workers.get(name)?.run()
      await core.workers.idle()
    },
  }
}

it('an entry is purged when it expires, and its pool is empty then', async () => {
  const t = await host()
  const id = await t.make()
  await t.ended(t.service.snapshots.take(id, SnapshotCreate.parse({ name: 'base' }), BY))
  await t.ended(t.service.remove(id, true, BY))
  await t.run('recycle-bin', 23)
  expect(t.inBin()).toEqual(['web-1'])
  await t.run('recycle-bin', 25)
  expect([t.inBin(), await t.pool.layers.list()]).toEqual([[], []])
  expect(JSON.stringify(await t.core.store.list(''))).not.toContain(id)
})

it('guests get the space of the oldest entries, and only as much as they need', async () => {
  const t = await host()
  for (const name of ['old', 'middle', 'new']) await t.deleted(name, 20)
  expect((await t.storage.listPools())[0]?.state).toMatchObject({ usedBytes: 0, recycleBinBytes: 60 * GIB })
  t.written.bytes = 29 * GIB
  await t.run('recycle-bin')
  expect(t.inBin()).toHaveLength(3)
  t.written.bytes = 31 * GIB
  await t.run('recycle-bin')
  expect(t.inBin()).toEqual(['middle', 'new'])
})

it('a request gets the space of the bin, but one that cannot fit purges nothing', async () => {
  const t = await host()
  for (const name of ['old', 'new']) await t.deleted(name, 40)
  await expect(t.thick('huge', 99)).rejects.toThrow('This needs')
  expect(t.inBin()).toEqual(['old', 'new'])
  await t.thick('large', 45)
  expect(t.inBin()).toEqual(['new'])
})

it('a snapshot expires only on request, and the one before a revert after a day', async () => {
  const t = await host()
  const id = await t.make()
  const { snapshots } = t.service
  const names = async () => (await snapshots.list(id)).snapshots.map(({ name }) => name)
  const expiresAt = new Date(Date.now() + 72 * HOUR_MS).toISOString()
  for (const wanted of [{ name: 'kept' }, { name: 'brief', expiresAt }])
    await t.ended(snapshots.take(id, SnapshotCreate.parse(wanted), BY))
  const keptId = (await snapshots.list(id)).snapshots[0]?.id ?? ''
  for (let count = 0; count < 5; count++) await t.ended(snapshots.revert(id, keptId, {}, BY))
  const before = (number: number) => `Before reverting to kept (${number})`
  await snapshots.update(id, (await snapshots.list(id)).snapshots[2]?.id ?? '', { name: 'renamed' })

  await t.run('snapshot-expiry')
  expect(await names()).toEqual(['kept', 'brief', 'renamed', before(3), before(4), before(5)])
  await t.run('snapshot-expiry', 25)
  expect(await names()).toEqual(['kept', 'brief', 'renamed'])
  await t.run('snapshot-expiry', 73)
  expect(await names()).toEqual(['kept', 'renamed'])
  await t.run('snapshot-sizes')
  expect((await snapshots.sizes.of(id))[keptId]).toBe((await snapshots.list(id)).snapshots[0]?.state.sizeBytes)
})
