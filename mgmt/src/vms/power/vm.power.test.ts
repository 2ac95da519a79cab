import { expect, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { testCore } from '../../testing/core.ts'
import { recordKey } from '../../testing/keys.ts'
import { BY, testVms } from '../../testing/vms.ts'

test('a VM that fails over while its start waits for storage is stopped', async () => {
  const core = testCore()
  const takeOver = async (vmId: string) => {
    const key = recordKey('vms', vmId)
    const value = { ...((await core.store.get(key))?.value as object), hostId: newId() }
    await core.store.commit([{ op: 'put', key, value }])
  }
  await using vms = await testVms({
    core,
    wrapDriver: driver => ({
      ...driver,
      async act(id, action) {
        if (action === 'start') await takeOver(id)
        await driver.act(id, action)
      },
    }),
  })
  const id = await vms.make()
  const { error } = await vms.ended(vms.service.power(id, 'start', BY))
  expect([error?.message, (await vms.driver.get(id))?.power]).toEqual([expect.stringContaining('failed over'), 'off'])
})
