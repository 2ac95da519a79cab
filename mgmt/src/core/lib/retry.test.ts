import { describe, expect, it, vi } from 'vitest'
import { pollUntil, retry } from './retry.ts'

describe('retry', () => {
  it('returns the first success', async () => {
    const work = vi.fn().mockRejectedValueOnce(new Error('busy')).mockResolvedValue('done')
    expect(await retry(work, { everyMs: 1 })).toBe('done')
  })

  it('rejects with the last error, and at once with one that is not accepted', async () => {
    let made = 0
    const work = () => Promise.reject(new Error(`attempt ${++made}`))
    await expect(retry(work, { everyMs: 1, attempts: 3 })).rejects.toThrow('attempt 3')
    await expect(retry(work, { everyMs: 1, when: () => false })).rejects.toThrow('attempt 4')
  })

  it('rejects with the reason of its signal', async () => {
    const cancel = new AbortController()
    const retrying = retry(() => Promise.reject(new Error('busy')), { everyMs: 60_000, signal: cancel.signal })
    cancel.abort(new Error('cancelled'))
    await expect(retrying).rejects.toThrow('cancelled')
  })
})

describe('pollUntil', () => {
  it('takes 0 as a result', async () => {
    const check = vi.fn().mockReturnValueOnce(false).mockReturnValueOnce(null).mockReturnValue(0)
    expect(await pollUntil(check, { everyMs: 1 })).toBe(0)
  })

  it('shortens its last pause to the deadline', async () => {
    expect(await pollUntil(() => false, { everyMs: 600_000, forMs: 20 })).toBeUndefined()
  })
})
