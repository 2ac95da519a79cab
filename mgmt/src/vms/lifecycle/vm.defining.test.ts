import { expect, test } from 'vitest'
import { testVms } from '../../testing/vms.ts'

test('a change that was stored when the service ended is in the definition after its next start', async () => {
  let isEnding = false
  const never = new Promise<never>(() => {})
  await using t = await testVms({
    wrapDriver: driver => ({ ...driver, define: spec => (isEnding ? never : driver.define(spec)) }),
  })
  const id = await t.make()
  const { revision } = t.service.get(id)
  isEnding = true
  void t.service.update(id, { memoryMiB: 3072 }, revision).catch(() => {})
  await expect.poll(() => t.service.get(id).vm.config.memoryMiB).toBe(3072)
  expect((await t.driver.get(id))?.hardware.memoryMiB).not.toBe(3072)
  isEnding = false
  await t.again()
  await expect.poll(async () => (await t.driver.get(id))?.hardware.memoryMiB).toBe(3072)
  await expect
    .poll(async () => (await t.core.hostStore.list('/limiquantix/v1/settings/defining-vm-')).entries)
    .toEqual([])
})
