import { afterEach, describe, expect, it, vi } from 'vitest'
import { cached, cachedByKey } from './cached.ts'

afterEach(() => void vi.useRealTimers())

describe('a cache', () => {
  it('shares a load, and loads again when the result is old or forgotten', async () => {
    vi.useFakeTimers()
    let loads = 0
    const get = cached(async () => ++loads, 1_000)
    expect(await Promise.all([get(), get()])).toEqual([1, 1])
    vi.advanceTimersByTime(999)
    expect(await get()).toBe(1)
    vi.advanceTimersByTime(1)
    expect(await get()).toBe(2)
    get.forget()
    expect(await get()).toBe(3)
  })

  it('keeps keys apart, and no failure', async () => {
    const load = vi.fn(async (key: string) => key).mockRejectedValueOnce(new Error('refused'))
    const get = cachedByKey(load, 60_000)
    await expect(get('a')).rejects.toThrow('refused')
    expect(await Promise.all([get('a'), get('b')])).toEqual(['a', 'b'])
  })
})

it('passes no argument to the loader of a single value', async () => {
  expect(await cached(async (...args: string[]) => args, 1_000)()).toEqual([])
})
