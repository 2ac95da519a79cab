import { AsyncLocalStorage } from 'node:async_hooks'
import { setTimeout as delay } from 'node:timers/promises'
import { pino } from 'pino'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { createEventHub } from '../events/hub.ts'
import { createWorkers } from './runner.ts'

function setUp() {
  const lines: string[] = []
  const log = pino({}, { write: line => void lines.push(JSON.parse(line).msg) })
  const events = createEventHub()
  return { workers: createWorkers(events, log), events, lines }
}

const title = 'Testing'
const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms)
const taking = (ms: number) => new Promise(resolve => setTimeout(resolve, ms))

describe('workers', () => {
  beforeEach(() => void vi.useFakeTimers())
  afterEach(() => void vi.useRealTimers())

  it('run periodically, and rest after a slow run', async () => {
    const { workers } = setUp()
    const begun = performance.now()
    const starts: number[] = []
    const run = () => taking(starts.push(performance.now() - begun) === 2 ? 3_000 : 100)
    workers.add('tick', { title, everyMs: 1_000, run })
    await pass(6_500)
    expect(starts).toEqual([1_000, 2_000, 5_250, 6_250])
  })

  it('keep their rate after slow and failed runs, if they must', async () => {
    const { workers } = setUp()
    const begun = performance.now()
    const starts: number[] = []
    const run = async () => {
      await taking(starts.push(performance.now() - begun) === 2 ? 1_500 : 900)
      if (starts.length > 1) throw new Error('no quorum')
    }
    workers.add('heartbeat', { title, everyMs: 1_000, keepsRate: true, run })
    await pass(6_000)
    expect(starts.map(ms => Math.round(ms / 100) * 100)).toEqual([1_000, 2_000, 3_500, 4_500, 5_500])
  })

  it('stop without waiting for a run that may hang', async () => {
    const { workers } = setUp()
    const run = vi.fn(() => new Promise(() => {}))
    workers.add('disk', { title, atOnce: true, mayHang: true, run })
    await pass(1)
    expect(run).toHaveBeenCalledOnce()
    await workers.close()
  })

  it('merge requests, and never overlap', async () => {
    const { workers } = setUp()
    const order: string[] = []
    const worker = workers.add('merge', {
      title,
      async run() {
        order.push('start')
        await taking(100)
        order.push('end')
      },
    })
    worker.wake()
    worker.wake()
    await pass(50)
    worker.wake()
    const requested = worker.run().then(() => order.push('answered'))
    await pass(1_000)
    await requested
    expect(order).toEqual(['start', 'end', 'start', 'end', 'answered'])
  })

  it('keep a pause between runs', async () => {
    const { workers } = setUp()
    const run = vi.fn()
    const worker = workers.add('limited', { title, pauseMs: 500, run })
    for (let n = 0; n < 100; n++) {
      worker.wake()
      await pass(10)
    }
    expect(run).toHaveBeenCalledTimes(3)
  })

  it('back off, log a failure once, and show it until they succeed', async () => {
    const { workers, lines } = setUp()
    const run = vi.fn().mockRejectedValue(new Error('no quorum'))
    workers.add('failing', { title, atOnce: true, maxRetryMs: 4_000, run })
    await pass(1_000 + 2_000 + 4_000 + 4_000)
    expect(run).toHaveBeenCalledTimes(5)
    expect(workers.states()).toMatchObject([
      { status: 'failing', lastSuccessAt: null, lastError: { message: 'no quorum' } },
    ])

    run.mockResolvedValue(undefined)
    await pass(60_000)
    expect(run).toHaveBeenCalledTimes(6)
    expect(workers.states()).toMatchObject([
      { status: 'waiting', failingSince: null, lastError: { message: 'no quorum' } },
    ])
    expect(lines).toEqual(['background work failed, retrying', 'background work succeeded again'])
  })

  it('do not spin when a failure wakes them, and pass it to a caller that waits', async () => {
    const { workers, events } = setUp()
    const run = vi.fn(() => {
      events.resource('vms', 'one', 'updated')
      throw new Error('refused')
    })
    const worker = workers.add('spinning', { title, on: ['vms'], run })
    events.resource('pools', 'one', 'updated')
    await pass(10)
    expect(run).not.toHaveBeenCalled()
    events.resource('vms', 'one', 'updated')
    await pass(2_500)
    expect(run).toHaveBeenCalledTimes(3)
    await expect(worker.run()).rejects.toThrow('refused')
  })

  it('skip a feature that is not in use, which ends its failure', async () => {
    const { workers } = setUp()
    let isUsed = true
    const run = vi.fn().mockRejectedValue(new Error('gone'))
    workers.add('optional', { title, everyMs: 1_000, when: () => isUsed, run })
    await pass(1_000)
    isUsed = false
    await pass(10_000)
    expect(run).toHaveBeenCalledTimes(1)
    expect(workers.states()).toMatchObject([{ status: 'unused', failingSince: null }])
  })

  it('wait as long as a run asks, even beyond the range of a timer', async () => {
    const { workers } = setUp()
    const day = 86_400_000
    const run = vi.fn(({ again }) => again(60 * day))
    workers.add('renewal', { title, atOnce: true, run })
    await pass(59 * day)
    expect(run).toHaveBeenCalledTimes(1)
    await pass(2 * day)
    expect(run).toHaveBeenCalledTimes(2)
  })

  it('retry each key on its own', async () => {
    const { workers } = setUp()
    const seen: string[] = []
    const worker = workers.addKeyed('each', {
      title,
      run(key) {
        if (seen.push(key) === 1) throw new Error('damaged')
      },
    })
    worker.wake('a')
    await worker.run('b')
    expect(workers.states()).toMatchObject([{ status: 'failing' }])
    await pass(60_000)
    expect(seen).toEqual(['a', 'b', 'a'])
    expect(workers.states()).toMatchObject([{ status: 'waiting' }])
  })

  it('keep the pause of a key that has nothing left to do', async () => {
    const { workers } = setUp()
    const run = vi.fn()
    const worker = workers.addKeyed('each', { title, pauseMs: 500, run })
    for (let ms = 0; ms < 1_200; ms += 10) {
      worker.wake('a')
      await pass(10)
    }
    expect(run).toHaveBeenCalledTimes(3)
    await worker.run('b')
    expect(run).toHaveBeenCalledTimes(4)
  })

  it('recover until they succeed, and are not idle before', async () => {
    const { workers } = setUp()
    const run = vi.fn().mockRejectedValueOnce(new Error('unavailable')).mockRejectedValueOnce(new Error('unavailable'))
    const { attempted, done } = workers.group().recover('repair', { title, run })
    const onIdle = vi.fn()
    void workers.idle().then(onIdle)
    await attempted
    await pass(2_900)
    expect(onIdle).not.toHaveBeenCalled()
    await pass(60_000)
    expect(onIdle).toHaveBeenCalled()
    expect(await done).toBe(true)
    expect(workers.states()).toMatchObject([{ status: 'done', runs: 3 }])
  })

  it('reopen a stream, sooner after it had connected', async () => {
    const { workers } = setUp()
    const begun = performance.now()
    const starts: number[] = []
    workers.addStream('events', {
      title,
      async run({ connected }) {
        if (starts.push(performance.now() - begun) === 3) connected()
        throw new Error('closed')
      },
    })
    await workers.idle()
    await pass(6_000)
    expect(starts).toEqual([0, 1_000, 3_000, 4_000, 6_000])
  })

  it('replace a worker of the same name once its run has ended', async () => {
    const { workers } = setUp()
    const order: string[] = []
    workers.add('same', { title, everyMs: 10, atOnce: true, run: () => taking(100).then(() => order.push('first')) })
    await pass(1)
    workers.add('same', { title, atOnce: true, run: () => order.push('second') })
    await pass(1_000)
    expect(order).toEqual(['first', 'second'])
    expect(workers.states()).toHaveLength(1)
  })
})

describe('a group of workers', () => {
  it('stops without a failure, and leaves the others running', async () => {
    const { workers, lines } = setUp()
    const group = workers.group()
    const started = Promise.withResolvers<void>()
    const { done } = group.recover('slow', {
      title,
      run({ signal }) {
        started.resolve()
        return delay(60_000, undefined, { signal })
      },
    })
    const run = vi.fn()
    const other = workers.add('other', { title, run })
    await started.promise
    await group.close()
    await group.add('late', { title, atOnce: true, run }).run()
    await other.run()
    expect(await done).toBe(false)
    expect(run).toHaveBeenCalledTimes(1)
    expect(workers.states().map(({ name }) => name)).toEqual(['other'])
    expect(lines).toEqual([])
  })

  it('runs outside of the context of the code that wakes it', async () => {
    const { workers } = setUp()
    const lock = new AsyncLocalStorage<string>()
    const held: unknown[] = []
    const worker = workers.add('unlocked', { title, run: () => held.push(lock.getStore()) })
    await lock.run('volume group', worker.run)
    expect(held).toEqual([undefined])
  })
})
