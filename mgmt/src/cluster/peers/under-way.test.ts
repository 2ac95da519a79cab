import { expect, it } from 'vitest'
import { createUnderWay } from './under-way.ts'

it('ends stalled requests when a host does not respond, and lets transfers that make progress continue', async () => {
  const ended: string[] = []
  let received = 0
  let isDownloading = true
  const firstEnded = Promise.withResolvers<void>()
  const sent = (name: string, read: () => number) => ({
    socket: {
      get bytesRead() {
        return read()
      },
      bytesWritten: 100,
    },
    destroy() {
      ended.push(name)
      firstEnded.resolve()
    },
    once: () => {},
  })
  const underWay = createUnderWay(new AbortController().signal, [2, 2])
  underWay.add(
    'bravo',
    sent('waits for a response', () => 0),
  )
  underWay.add(
    'bravo',
    sent('downloads', () => (isDownloading ? received++ : received)),
  )
  underWay.add(
    'charlie',
    sent('of another host', () => 0),
  )
  let isOver = false
  const ending = underWay
    .endStuck('bravo', () => true)
    .then(() => {
      isOver = true
    })
  await firstEnded.promise
  expect([ended, isOver]).toEqual([['waits for a response'], false])
  isDownloading = false
  await ending
  expect(ended).toEqual(['waits for a response', 'downloads'])
})

it('waits longer for a large transfer that pauses', async () => {
  let bytesRead = 1_000
  let [isEnded, asked] = [false, 0]
  const underWay = createUnderWay(new AbortController().signal, [2, 2])
  underWay.add('bravo', {
    socket: {
      get bytesRead() {
        return bytesRead
      },
      bytesWritten: 0,
    },
    destroy: () => {
      isEnded = true
    },
    once: () => {},
  })
  bytesRead += 100 * 1024 ** 2
  await underWay.endStuck('bravo', () => asked++ < 20)
  expect(isEnded).toBe(false)
})
