import { expect, it } from 'vitest'
import { inTurnsByKey } from './in-turn.ts'

it('queues work of one key, also after a failure, and lets other keys pass', async () => {
  const inTurn = inTurnsByKey()
  const order: string[] = []
  const slow = Promise.withResolvers<void>()
  const first = inTurn('a', () => slow.promise)
  const second = inTurn('a', async () => order.push('second of a'))
  await inTurn('b', async () => order.push('b'))
  slow.reject(new Error('failed'))
  await expect(first).rejects.toThrow('failed')
  await second
  expect(order).toEqual(['b', 'second of a'])
})
