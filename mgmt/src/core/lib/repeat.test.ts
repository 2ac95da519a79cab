import { expect, it, onTestFinished, vi } from 'vitest'
import { repeatEvery } from './repeat.ts'

it('skips runs during a slow one, continues after a failure, and stops', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const slow = Promise.withResolvers<void>()
  const check = vi.fn().mockReturnValueOnce(slow.promise)
  const { stop } = repeatEvery(100, check)
  await vi.advanceTimersByTimeAsync(500)
  expect(check).toHaveBeenCalledOnce()
  slow.reject(new Error('no response'))
  await vi.advanceTimersByTimeAsync(200)
  expect(check).toHaveBeenCalledTimes(3)
  stop()
  await vi.advanceTimersByTimeAsync(500)
  expect(check).toHaveBeenCalledTimes(3)
})
