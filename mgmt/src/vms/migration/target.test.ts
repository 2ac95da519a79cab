import { expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { testCore } from '../../testing/core.ts'
import { testSpec } from '../../testing/domain-spec.ts'
import { testVms } from '../../testing/vms.ts'
import { incomingStore, migrationStore } from './migration.store.ts'

type Vms = Awaited<ReturnType<typeof testVms>>
const arrive = async ({ core }: Vms, vmId: string, { afterFailure = false } = {}) =>
  await migrationStore(core).put(vmId, {
    phase: 'defining',
    hostId: core.hostId,
    sourceName: 'alpha',
    hostState: {},
    start: true,
    afterFailure,
  })
const arriving = async ({ core }: Vms) => (await migrationStore(core).vmIds()).length

test('a VM starts on its new host as soon as the pools with its disks are available', async () => {
  let isAway = false
  let asked = 0
  await using t = await testVms({
    wrapStorage: storage => ({
      ...storage,
      async volumeForVm(id) {
        if (!isAway) return await storage.volumeForVm(id)
        asked += 1
        throw new ApiError('unavailable', 'The server does not respond.')
      },
    }),
  })
  const id = await t.make()
  isAway = true
  await arrive(t, id)
  await expect.poll(() => asked).toBeGreaterThan(1)
  isAway = false
  await expect.poll(() => t.service.get(id).vm.state.power).toBe('running')
  await expect.poll(() => arriving(t)).toBe(0)
})

test.each([
  ['running', []],
  ['incomplete', ['stop', 'start']],
] as const)('a copy that is %s when its source host fails gets the actions %j', async (state, expected) => {
  const actions: string[] = []
  await using t = await testVms({
    wrapDriver: driver => ({
      ...driver,
      copyState: async () => state,
      act(id, action) {
        actions.push(action)
        return driver.act(id, action)
      },
    }),
  })
  const id = await t.make({ start: true })
  actions.length = 0
  await arrive(t, id, { afterFailure: true })
  await expect.poll(() => arriving(t)).toBe(0)
  expect([actions, (await t.driver.get(id))?.power]).toEqual([expected, 'running'])
})

test('nothing is left of a VM that was deleted before it arrived', async () => {
  await using t = await testVms()
  await arrive(t, newId())
  await expect.poll(() => arriving(t)).toBe(0)
})

test('a VM that is starting when the service stops is left to the next service', async () => {
  const [asked, stopped] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  await using t = await testVms({
    wrapDriver: driver => ({
      ...driver,
      async act() {
        asked.resolve()
        await stopped.promise
        throw new Error('The connection was closed.')
      },
    }),
  })
  const id = await t.make()
  await arrive(t, id)
  await asked.promise
  const closed = t.core.tasks.close(5_000)
  stopped.resolve()
  await closed
  await t.service.close()
  const next = await t.again()
  await expect.poll(() => next.get(id).vm.state.power).toBe('running')
})

test('a VM that has migrated here is not discarded while the store of this host lags behind', async () => {
  const [core, spec, sourceId] = [testCore(), testSpec({}, { disks: [], nics: [] }), newId()]
  const migration = { hostId: sourceId, sourceName: 'alpha', hostState: {}, targetId: core.hostId, copies: {} }
  let isBehind = true
  const commit: typeof core.store.commit = async (operations, conditions) => {
    if (isBehind && operations.length === 0) {
      await migrationStore(core).put(spec.id, { phase: 'sending', ...migration })
      isBehind = false
    }
    return await core.store.commit(operations, conditions)
  }
  await using t = await testVms({
    core: { ...core, store: { ...core.store, commit } },
    async prepare({ driver }) {
      await driver.define(spec)
      await driver.act(spec.id, 'start')
      await incomingStore(core).put(spec.id, sourceId)
    },
  })
  await expect.poll(async () => !isBehind || (await t.driver.get(spec.id)) === undefined).toBe(true)
  expect(await t.driver.get(spec.id)).toMatchObject({ power: 'running' })
  await migrationStore(core).delete(spec.id)
  await expect.poll(() => t.driver.get(spec.id)).toBeUndefined()
})
