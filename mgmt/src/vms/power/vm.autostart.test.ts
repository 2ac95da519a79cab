import { expect, test } from 'vitest'
import { testVms } from '../../testing/vms.ts'

test('a VM gets its start delay before the next one starts', async () => {
  await using t = await testVms()
  const first = await t.make({ name: 'first', startOrder: { position: 1, delaySeconds: 1 } })
  const second = await t.make({ name: 'second', startOrder: { position: 2 } })
  await t.service.startAgain([second, first], new AbortController().signal)
  await expect.poll(() => t.service.get(second).vm.state).toMatchObject({ power: 'running', taskId: null })
  const startedAt = async (id: string) => (await t.driver.get(id))?.startedAt ?? Number.NaN
  expect((await startedAt(second)) - (await startedAt(first))).toBeGreaterThan(990)
})
