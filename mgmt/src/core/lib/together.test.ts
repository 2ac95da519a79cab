import { expect, it } from 'vitest'
import { oneByOne, together } from './together.ts'

it('rejects only when everything has ended', async () => {
  const { promise, resolve } = Promise.withResolvers<void>()
  let hasEnded = false
  const slow = promise.then(() => {
    hasEnded = true
  })
  const all = together([Promise.reject(new Error('the disk is gone')), slow])
  resolve()
  await expect(all).rejects.toThrow('the disk is gone')
  expect(hasEnded).toBe(true)
  expect(await together([Promise.resolve(1), Promise.resolve('two')])).toEqual([1, 'two'])
})

it('continues with the next item after a failure, and throws the first error', async () => {
  const done: number[] = []
  const work = (item: number) => {
    if (item % 2 === 1) throw new Error(`${item} failed`)
    done.push(item)
  }
  await expect(oneByOne([1, 2, 3, 4], work)).rejects.toThrow('1 failed')
  expect(done).toEqual([2, 4])
})
