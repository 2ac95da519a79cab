import { join } from 'node:path'
import { expect, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { createSimPool } from '../../storage/driver/pool.driver.sim.ts'
import type { PoolDriver } from '../../storage/storage.driver.ts'
import { storageRecords } from '../../storage/storage.store.ts'
import { testCore } from '../../testing/core.ts'
import { BY, testVms } from '../../testing/vms.ts'

/** A running VM with a disk in the host's own pool, and a shared pool to which copies never end. */
async function setUp() {
  const core = testCore()
  const config = { type: 'directory', shared: true } as const
  const { pools, volumes } = storageRecords(core)
  const { id: poolId } = await pools.create({ name: 'nas', config, phase: 'ready', hostId: core.hostId })
  const copying = Promise.withResolvers<void>()
  const made: { own?: PoolDriver; nas?: PoolDriver } = {}
  const t = await testVms({
    core,
    makePool(root) {
      made.own = createSimPool({ root })
      made.nas = {
        ...createSimPool({ root: join(root, 'nas') }),
        copyToVolume: (_source, _id, _size, _progress, signal) => {
          copying.resolve()
          return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)))
        },
      }
      return made.own
    },
    openPool: ({ config: { shared } }) => (shared ? made.nas : made.own) ?? expect.fail('opened too early'),
    otherHost: async vm => ({
      id: newId(),
      name: 'bravo',
      because: 'It is the only one.',
      isItsPool: false,
      copied: vm.config.disks.map(disk => disk.volumeId),
    }),
  })
  const id = await t.make({ start: true })
  const task = await t.service.migration.migrate(id, { start: false, shutDown: true, poolId }, BY)
  await copying.promise
  expect((await t.driver.get(id))?.power).toBe('off')
  const poolOf = async () => (await volumes.require(t.service.get(id).vm.config.disks[0]?.volumeId ?? '')).config.poolId
  return { t, id, task, poolOf }
}

test('a VM that was shut down to move is started again when the move is cancelled', async () => {
  const { t, id, task, poolOf } = await setUp()
  await using _ = t
  t.core.tasks.cancel(task.id)
  expect((await t.core.tasks.wait(task.id)).status).toBe('cancelled')
  await expect.poll(() => t.service.get(id).vm.state).toMatchObject({ power: 'running', taskId: null, problem: null })
  expect(await poolOf()).toBe(t.storage.pools.localId())
})

test('it is started again when the service ended during the move', async () => {
  const { t, id, poolOf } = await setUp()
  await using _ = t
  const next = await t.again()
  await expect.poll(() => next.get(id).vm.state).toMatchObject({ power: 'running', problem: null })
  expect(await poolOf()).toBe(t.storage.pools.localId())
})
