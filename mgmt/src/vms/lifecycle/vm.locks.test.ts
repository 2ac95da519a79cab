import { afterEach, expect, it, vi } from 'vitest'
import { RECONCILE_WAIT_MS, vmLocks } from './vm.locks.ts'

const LOCKED = { code: 'locked' }
const core = { tasks: { holder: () => undefined }, events: { resource() {} } }
const newLocks = () => vmLocks(core as never, { find: () => undefined })
const endless = () => new Promise<void>(() => {})
afterEach(() => vi.useRealTimers())

it('a change is refused when a reconciliation hangs', async () => {
  vi.useFakeTimers()
  const [locks, change] = [newLocks(), vi.fn()]
  void locks.reconcile('vm', endless)
  const refused = expect(locks.exclusively('vm', change)).rejects.toMatchObject(LOCKED)
  await vi.advanceTimersByTimeAsync(RECONCILE_WAIT_MS)
  await refused
  expect(change).not.toHaveBeenCalled()
})

it('only one of the waiting changes runs after a reconciliation, even a failed one', async () => {
  const [locks, first] = [newLocks(), vi.fn(endless)]
  const failed = expect(locks.reconcile('vm', () => Promise.reject(new Error('refused')))).rejects.toThrow('refused')
  void locks.exclusively('vm', first)
  await expect(locks.exclusively('vm', endless)).rejects.toMatchObject(LOCKED)
  await failed
  expect(first).toHaveBeenCalledOnce()
})

it('a reconciliation does not start during an edit', async () => {
  const locks = newLocks()
  void locks.exclusively('vm', endless)
  await expect(locks.reconcile('vm', endless)).rejects.toMatchObject(LOCKED)
})
