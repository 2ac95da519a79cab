import { afterEach, expect, it, vi } from 'vitest'
import { RECONCILE_WAIT_MS, taskLocks } from './task-locks.ts'

const LOCKED = { code: 'locked' }
const VM = { kind: 'vms', id: 'vm', name: 'web' }
const newLocks = () => taskLocks(() => undefined, vi.fn())
const endless = () => new Promise<void>(() => {})
afterEach(() => vi.useRealTimers())

it('a change is refused when a reconciliation hangs', async () => {
  vi.useFakeTimers()
  const [locks, change] = [newLocks(), vi.fn()]
  void locks.reconcile(VM, endless)
  const refused = expect(locks.edit(VM, change)).rejects.toMatchObject(LOCKED)
  await vi.advanceTimersByTimeAsync(RECONCILE_WAIT_MS)
  await refused
  expect(change).not.toHaveBeenCalled()
})

it('only one of the waiting changes runs after a reconciliation, even a failed one', async () => {
  const [locks, first] = [newLocks(), vi.fn(endless)]
  const failed = expect(locks.reconcile(VM, () => Promise.reject(new Error('refused')))).rejects.toThrow('refused')
  void locks.edit(VM, first)
  await expect(locks.edit(VM, endless)).rejects.toMatchObject(LOCKED)
  await failed
  expect(first).toHaveBeenCalledOnce()
})

it('a reconciliation does not start during an edit', async () => {
  const locks = newLocks()
  void locks.edit(VM, endless)
  await expect(locks.reconcile(VM, endless)).rejects.toMatchObject(LOCKED)
})

it('an edit is announced after its lock is released', async () => {
  const onEdited = vi.fn(() => locks.assertFree(VM))
  const locks = taskLocks(() => undefined, onEdited)
  await locks.edit(VM, async () => {})
  expect(onEdited).toHaveReturnedTimes(1)
})
