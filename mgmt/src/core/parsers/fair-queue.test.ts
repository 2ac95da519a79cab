import { expect, it } from 'vitest'
import { createFairQueue } from './fair-queue.ts'

it('lets callers take turns, also after a failure', async () => {
  const inTurn = createFairQueue(100)
  const order: string[] = []
  const job = (caller: string) =>
    inTurn(caller, 1, async () => {
      if (order.push(caller) === 1) throw new Error('failed')
    })
  await Promise.allSettled(['eve', 'eve', 'eve', 'eve', 'ada', 'bob', 'ada'].map(job))
  expect(order).toEqual(['eve', 'ada', 'bob', 'eve', 'ada', 'eve', 'eve'])
})

it('refuses only the caller who has too much waiting, and only until that is done', async () => {
  const inTurn = createFairQueue(100)
  const { promise, resolve } = Promise.withResolvers<void>()
  const first = inTurn('eve', 101, () => promise)
  await expect(inTurn('eve', 1, async () => {})).rejects.toMatchObject({ code: 'rate_limited' })
  const other = inTurn('ada', 1, async () => 'done')
  resolve()
  await first
  expect(await other).toBe('done')
  expect(await inTurn('eve', 1, async () => 'done')).toBe('done')
})
