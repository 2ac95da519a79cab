import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { createEventHub } from '../../core/events/hub.ts'
import { createWorkers } from '../../core/workers/runner.ts'
import { connectPool, GROW_RETRY_MS } from './pool.connection.ts'

const SPACE = { capacityBytes: 2, availableBytes: 1 }
beforeEach(() => void vi.useFakeTimers())
afterEach(() => vi.useRealTimers())

function connected(grow: () => Promise<void>) {
  const log = { warn: vi.fn(), info: vi.fn() }
  const type = { attach: vi.fn(), detach: vi.fn(), open: () => ({}), space: async () => SPACE, grow }
  const core = { log, workers: createWorkers(createEventHub(), log as never) }
  const connection = connectPool(core as never, { id: 'id', name: 'fast' }, type as never, { type: 'disk', disk: 'a' })
  const checkAfter = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms)
    return { hasChanged: await connection.check(), ...(await connection.driver.space()) }
  }
  return { connection, checkAfter, log, type }
}

it('a pool that cannot grow stays online, says so, and tries again after a pause', async () => {
  const grow = vi.fn().mockRejectedValueOnce(new Error('busy')).mockRejectedValueOnce(new Error('busy'))
  const { checkAfter, log } = connected(grow)
  await checkAfter(0)
  expect(await checkAfter(1)).toEqual({ ...SPACE, hasChanged: true, growthFailed: true })
  expect(grow).toHaveBeenCalledOnce()
  expect(await checkAfter(GROW_RETRY_MS)).toEqual({ ...SPACE, hasChanged: false, growthFailed: true })
  expect(grow).toHaveBeenCalledTimes(2)
  expect(await checkAfter(2 * GROW_RETRY_MS)).toEqual({ ...SPACE, hasChanged: true })
  expect(log.warn).toHaveBeenCalledOnce()
})

it('checks do not wait for a pool that is growing, but its removal does', async () => {
  const growing = Promise.withResolvers<void>()
  const grow = vi.fn(() => growing.promise)
  const { connection, checkAfter, type } = connected(grow)
  await checkAfter(0)
  await checkAfter(GROW_RETRY_MS)
  expect(grow).toHaveBeenCalledOnce()
  const closing = connection.close()
  await vi.advanceTimersByTimeAsync(1_000)
  expect(type.detach).not.toHaveBeenCalled()
  growing.resolve()
  await closing
  expect(type.detach).toHaveBeenCalledOnce()
})
