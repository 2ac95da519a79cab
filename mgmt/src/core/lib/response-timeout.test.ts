import { once } from 'node:events'
import { expect, it, vi } from 'vitest'
import { responseTimeout } from './response-timeout.ts'

it('a pause of this process does not count against another host', async () => {
  const late = vi.fn()
  responseTimeout(750, late)
  // An ordinary timer of the same length, for comparison.
  const ordinary = once(AbortSignal.timeout(750), 'abort')
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_000)
  await ordinary
  expect(late).not.toHaveBeenCalled()
  await vi.waitFor(() => expect(late).toHaveBeenCalledOnce(), { timeout: 30_000 })
})
