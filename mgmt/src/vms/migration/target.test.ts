import { expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { testVms } from '../../testing/vms.ts'
import { migrationStore } from './migration.store.ts'

type Vms = Awaited<ReturnType<typeof testVms>>
const arrive = async ({ core }: Vms, vmId: string) =>
  await migrationStore(core).put(vmId, {
    phase: 'defining',
    hostId: core.hostId,
    sourceName: 'alpha',
    hostState: {},
    start: true,
    afterFailure: false,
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
