import { expect, it, vi } from 'vitest'
import { ApiError } from '../api/errors.ts'
import { CANCELLED } from './task-engine.ts'
import { whenUnlocked } from './when-unlocked.ts'

const LOCKED = new ApiError('locked', 'busy')
const context = { signal: new AbortController().signal, log() {} }

it('reports the lock after the deadline', async () => {
  await expect(whenUnlocked('alpha', context, () => Promise.reject(LOCKED), 10)).rejects.toBe(LOCKED)
})

it('does not repeat a step that fails for another reason', async () => {
  const step = vi.fn().mockRejectedValueOnce(new ApiError('in_use', 'used'))
  await expect(whenUnlocked('alpha', context, step)).rejects.toMatchObject({ code: 'in_use' })
})

it('stops waiting when the task is cancelled', async () => {
  const task = new AbortController()
  const cancelling = { signal: task.signal, log: () => task.abort(CANCELLED) }
  await expect(whenUnlocked('alpha', cancelling, () => Promise.reject(LOCKED))).rejects.toBe(CANCELLED)
})
