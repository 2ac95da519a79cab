import { expect, it, vi } from 'vitest'
import { ApiError } from '../api/errors.ts'
import { createLocks, type Hold, YIELDED } from './locks.ts'

const VM = { kind: 'vms', id: 'vm', name: 'web' }
const REPAIR: Hold = { operation: 'it is being repaired', allows: ['stop'] }
const { signal } = new AbortController()
const newLocks = (reconcileWaitMs?: number) => createLocks(vi.fn(), vi.fn(), reconcileWaitMs).locks
const endless = () => new Promise<void>(() => {})
const busy = (operation: string) => ({
  code: 'locked',
  message: expect.stringContaining(`"web" is busy: ${operation}.`),
})

it('a change is refused when a reconciliation hangs', async () => {
  const locks = newLocks(10)
  const change = vi.fn()
  void locks.reconcile(VM, 'it is being updated', signal, endless)
  await expect(locks.edit(VM, 'it is being renamed', change)).rejects.toMatchObject(busy('it is being updated'))
  expect(change).not.toHaveBeenCalled()
})

it('only one of the waiting changes runs after a reconciliation, even a failed one', async () => {
  const locks = newLocks()
  const failing = locks.reconcile(VM, 'it is being updated', signal, () => Promise.reject(new Error('refused')))
  const failed = expect(failing).rejects.toThrow('refused')
  void locks.edit(VM, 'it is being renamed', endless)
  await expect(locks.edit(VM, 'it is being resized', endless)).rejects.toMatchObject(busy('it is being renamed'))
  await failed
})

it('reconciliations wait for an edit and for each other, and a request waits for all of them', async () => {
  const locks = newLocks()
  const order: string[] = []
  const step = (name: string) => async () => {
    order.push(`${name} begins`)
    await new Promise(setImmediate)
    order.push(`${name} ends`)
  }
  const edit = locks.edit(VM, 'edit', step('edit'))
  for (const name of ['first', 'second']) void locks.reconcile(VM, name, signal, step(name))
  await edit
  await new Promise(setImmediate)
  await locks.edit(VM, 'request', step('request'))
  expect(order).toEqual(['edit', 'first', 'second', 'request'].flatMap(name => [`${name} begins`, `${name} ends`]))
})

it('a wait ends with the reason of its signal', async () => {
  const locks = newLocks()
  const stopping = new AbortController()
  void locks.edit(VM, 'it is being renamed', endless)
  const waiting = locks.whenFree(VM.id, stopping.signal, vi.fn())
  stopping.abort(new Error('stopping'))
  await expect(waiting).rejects.toThrow('stopping')
})

it('a hold admits only some requests, and background work waits until it is lifted', async () => {
  const locks = newLocks()
  const reconcile = vi.fn(async () => {})
  locks.setHold(VM.id, REPAIR, true)
  locks.assertFree(VM, ['stop'])
  expect(() => locks.assertFree(VM, ['start'])).toThrow(expect.objectContaining(busy('it is being repaired')))
  const waiting = locks.reconcile(VM, 'it is being updated', signal, reconcile)
  await locks.edit(VM, 'it is being stopped', async () => {}, { verbs: ['stop'] })
  for (const admission of [{ verbs: ['stop', 'start'] }, {}])
    await expect(locks.edit(VM, 'it is being restarted', vi.fn(), admission)).rejects.toThrow(/being repaired/)
  expect(reconcile).not.toHaveBeenCalled()
  locks.setHold(VM.id, REPAIR, false)
  await waiting
  locks.assertFree(VM, ['start'])
})

it('a hold that is placed while a request waits for the lock refuses it', async () => {
  const locks = newLocks()
  const reconciled = Promise.withResolvers<void>()
  void locks.reconcile(VM, 'it is being updated', signal, () => reconciled.promise)
  const edit = locks.edit(VM, 'it is being started', vi.fn(), { verbs: ['start'] })
  locks.setHold(VM.id, REPAIR, true)
  reconciled.resolve()
  await expect(edit).rejects.toThrow(/being repaired/)
})

it('a hold can have its own refusal, and admit background work', () => {
  const locks = newLocks()
  const refusal = new ApiError('illegal_state', 'Continue the restore first.')
  locks.setHold(VM.id, { operation: 'it is being restored', allows: ['background'], refusal: () => refusal }, true)
  expect(() => locks.assertFree(VM, ['snapshot'])).toThrow(refusal)
  expect(locks.isLocked(VM.id)).toBe(false)
})

it('an edit is announced after its lock is released', async () => {
  const onEdited = vi.fn(() => locks.assertFree(VM))
  const { locks } = createLocks(vi.fn(), onEdited)
  await locks.edit(VM, 'it is being renamed', async () => {})
  expect(onEdited).toHaveReturnedTimes(1)
})

it.each(['edit', 'reconcile'])('idle work yields to %s, which begins when that has cleaned up', async kind => {
  const locks = newLocks()
  const order: string[] = []
  const idle = locks.whileIdle(['volume', VM.id], 'it is being replicated', signal, async until => {
    await new Promise(resolve => until.addEventListener('abort', resolve))
    await new Promise(setImmediate)
    order.push('cleaned up')
    until.throwIfAborted()
  })
  const yielded = expect(idle).rejects.toBe(YIELDED)
  expect(locks.isLocked(VM.id)).toBe(false)
  const change = async () => void order.push('changed')
  await (kind === 'edit' ? locks.edit(VM, kind, change) : locks.reconcile(VM, kind, signal, change))
  await yielded
  expect(order).toEqual(['cleaned up', 'changed'])
})
