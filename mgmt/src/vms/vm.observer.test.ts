import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { testVms } from '../testing/vms.ts'
import type { VmDriver } from './vm.driver.ts'
import { createObserver } from './vm.observer.ts'

/** A driver whose next `get` can be delayed, or made to fail. */
function testVmsWithSlowRead() {
  let next: ((reading: ReturnType<VmDriver['get']>) => ReturnType<VmDriver['get']>) | undefined
  const opening = testVms({
    wrapDriver: driver => ({
      ...driver,
      get(id) {
        const change = next
        next = undefined
        return change === undefined ? driver.get(id) : change(driver.get(id))
      },
    }),
  })
  return {
    opening,
    /** The next `get` reads now, and returns when the function is called that this resolves to. */
    holdNext(): Promise<() => void> {
      return new Promise(resolve => {
        next = async reading => {
          const seen = await reading
          await new Promise<void>(response => resolve(response))
          return seen
        }
      })
    },
    failNext(error: Error) {
      next = async () => {
        throw error
      }
    },
  }
}

test('a late result does not replace a newer one', async () => {
  const slow = testVmsWithSlowRead()
  await using t = await slow.opening
  const id = await t.make()
  const power = () => t.service.get(id).vm.state.power
  await t.ended(t.service.power(id, 'start', { name: 'admin' }))
  const held = slow.holdNext()
  t.driver.simulate.power(id, 'paused')
  const response = await held
  await t.ended(t.service.power(id, 'stop', { name: 'admin' }))
  expect(power()).toBe('off')
  response()
  await nextTurn()
  expect(power()).toBe('off')
})

test('a VM about which the hypervisor is slow does not delay the others', async () => {
  const slow = testVmsWithSlowRead()
  await using t = await slow.opening
  const starting = await t.make({ name: 'starting' })
  const other = await t.make({ name: 'other' })
  const held = slow.holdNext()
  t.driver.simulate.power(starting, 'running')
  const respond = await held
  t.driver.simulate.power(other, 'running')
  await expect.poll(() => t.service.get(other).vm.state.power, { timeout: 5_000 }).toBe('running')
  respond()
})

test('a single failed refresh leaves nothing unknown for long', async () => {
  const slow = testVmsWithSlowRead()
  await using t = await slow.opening
  const id = await t.make()
  slow.failNext(new Error('the connection is gone'))
  t.driver.simulate.power(id, 'running')
  await expect.poll(() => t.service.get(id).vm.state.power).toBe('running')
})

test('a task that has already been cancelled does not wait for a VM', async () => {
  await using t = await testVms()
  const observer = createObserver(t.driver, t.core.workers)
  const cancelled = AbortSignal.abort(new Error('cancelled'))
  await expect(observer.until('any', () => false, 600_000, cancelled)).rejects.toThrow('cancelled')
})
