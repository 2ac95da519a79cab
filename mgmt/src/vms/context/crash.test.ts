import { expect, test, vi } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { BY, testVms } from '../../testing/vms.ts'
import type { VmDriver } from '../vm.driver.ts'
import { POWER_CHANGED } from '../vm.rules.ts'

test('a task says when its VM has died', async () => {
  const [act, get] = [vi.fn<VmDriver['act']>(), vi.fn<VmDriver['get']>()]
  await using t = await testVms({
    wrapDriver: driver => ({
      ...driver,
      act: act.mockImplementation(driver.act),
      get: get.mockImplementation(driver.get),
    }),
  })
  const id = await t.make({ start: true })
  act.mockRejectedValue(new ApiError('illegal_state', POWER_CHANGED))
  const failure = async () => (await t.ended(t.service.power(id, 'pause', BY))).error?.message
  expect(await failure()).toBe(POWER_CHANGED)
  const running = await get(id)
  get.mockResolvedValue(running && { ...running, power: 'crashed', problem: 'QEMU has aborted.' })
  expect(await failure()).toBe('The VM has crashed. QEMU has aborted.')
})
