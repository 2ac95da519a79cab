import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { createEventHub } from '../../core/events/hub.ts'
import { createWorkers } from '../../core/workers/runner.ts'
import { connectPool, GROW_RETRY_MS } from './pool.connection.ts'

const SPACE = { capacityBytes: 2, availableBytes: 1 }
beforeEach(() => void vi.useFakeTimers())
afterEach(() => vi.useRealTimers())

function connected(grow?: () => Promise<void>) {
  const log = { warn: vi.fn(), info: vi.fn() }
  const type = { attach: vi.fn(), detach: vi.fn(), open: () => ({}), space: vi.fn(async () => SPACE), grow }
  const events = { resource: vi.fn() }
  const core = { log, events, workers: createWorkers(createEventHub(), log as never) }
  const connection = connectPool(core as never, { id: 'id', name: 'fast' }, type as never, { type: 'disk', disk: 'a' })
  const checkAfter = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms)
    return { hasChanged: await connection.check(), ...(await connection.driver.space()) }
  }
  return { connection, checkAfter, log, type, events }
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

/** A pool that was online, and whose latest check has not been answered in time. */
async function silent() {
  const pool = connected()
  await pool.connection.check()
  const response = Promise.withResolvers<typeof SPACE>()
  pool.type.space.mockReturnValueOnce(response.promise)
  const checking = pool.connection.check()
  await vi.advanceTimersByTimeAsync(6_000)
  expect([await checking, pool.connection.status()]).toEqual([true, 'offline'])
  const respond = async () => {
    response.resolve(SPACE)
    await vi.advanceTimersByTimeAsync(0)
    return pool.connection.status()
  }
  return { ...pool, respond }
}

it('a pool that responds late is online at once, while the attempt to connect it again still runs', async () => {
  const { connection, type, events, respond } = await silent()
  type.attach.mockReturnValueOnce(new Promise(() => {}))
  void connection.check()
  await vi.advanceTimersByTimeAsync(5_000)
  expect(await respond()).toBe('online')
  expect(events.resource).toHaveBeenCalledExactlyOnceWith('pools', 'id', 'updated')
})

it('a late response does not overrule a later check', async () => {
  const { connection, type, respond } = await silent()
  type.attach.mockRejectedValueOnce(new Error('no route to host'))
  await connection.check()
  expect(await respond()).toBe('offline')
})
