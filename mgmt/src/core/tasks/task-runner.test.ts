import { pino } from 'pino'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { ApiError } from '../api/errors.ts'
import { createEventHub } from '../events/hub.ts'
import { openHostDatabase } from '../store/host-database.ts'
import type { Task } from './task.schema.ts'
import { createTaskRunner, type TaskRunner } from './task-runner.ts'

const log = pino({ level: 'silent' })
const spec = (name = 'web-1', over = {}) => ({
  kind: 'vm.create',
  title: `Create virtual machine ${name}`,
  targets: [{ kind: 'vms' as const, id: `id-${name}`, name }],
  requestor: 'admin',
  ...over,
})

/** A body that runs until it is released or aborted. */
function gate() {
  const { promise, resolve } = Promise.withResolvers<void>()
  return {
    open: resolve,
    run: ({ signal }: { signal: AbortSignal }) =>
      Promise.race([
        promise,
        new Promise<void>((_, reject) => signal.addEventListener('abort', () => reject(signal.reason), { once: true })),
      ]),
  }
}

describe('task runner', () => {
  let db = openHostDatabase(':memory:')
  let hub = createEventHub()
  let tasks: TaskRunner = createTaskRunner(db, hub, log)

  afterEach(async () => {
    await tasks.close(1000)
    db.close()
    db = openHostDatabase(':memory:')
    hub = createEventHub()
    tasks = createTaskRunner(db, hub, log)
    vi.useRealTimers()
  })

  it('deletes old tasks while it runs, not only when it starts', async () => {
    const short = createTaskRunner(db, hub, log, { pruneEvery: 10, keepTasks: 20 })
    for (let index = 0; index < 100; index++) {
      await short.wait((await short.start(spec(`vm-${index}`), async () => {})).id)
    }
    expect(short.list({ limit: 1 }).total).toBeLessThanOrEqual(30)
    await short.close(1000)
  })

  it('keeps the tasks of others, however many one requestor starts', async () => {
    const short = createTaskRunner(db, hub, log, { pruneEvery: 10, keepTasks: 20 })
    const run = async (requestor: string) =>
      await short.wait((await short.start({ ...spec(), requestor }, async () => {})).id)
    const others = [await run('admin'), await run('zoe')]
    const first = await run('ana')
    for (let index = 0; index < 60; index++) await run('ana')
    for (const { id, requestor } of others) expect(short.get(id).requestor).toBe(requestor)
    expect(() => short.get(first.id)).toThrow('There is no task')
    await short.close(1000)
  })

  it('continues a task that the end of the service has interrupted, under the same id', async () => {
    const first = gate()
    const { id } = await tasks.start(spec(), async context => {
      context.log('one')
      await first.run(context)
    })
    await tasks.close(1000)
    tasks = createTaskRunner(db, hub, log)
    expect(tasks.get(id)).toMatchObject({ status: 'failed', error: { code: 'interrupted' } })
    await tasks.start(spec('web-1', { continues: id }), async context => context.log('two'))
    const { status, error, log: lines } = await tasks.wait(id)
    expect([status, error, lines.map(({ message }) => message)]).toEqual(['succeeded', null, ['one', 'two']])
    // One that was never stored gets the id, too.
    const wanted = '0198c0de-0000-7000-8000-000000000001'
    expect((await tasks.start(spec('web-1', { continues: wanted }), async () => {})).id).toBe(wanted)
    expect(tasks.list({ limit: 10 }).total).toBe(2)
  })

  it('stores tasks that an earlier version can read, also of unknown types', async () => {
    const targets = [{ kind: 'members' as const, id: 'a', name: 'alpha' }, ...spec().targets]
    const { id } = await tasks.start(spec('alpha', { targets }), async () => {})
    await tasks.wait(id)
    const stored = db.prepare<[string], string>('SELECT body FROM task WHERE id = ?').pluck().get(id)
    expect(JSON.parse(stored ?? '').targets).toEqual(spec().targets)
    expect(new Set(tasks.get(id).targets)).toEqual(new Set(targets))
  })

  it('ends a task and releases its locks, even if the result cannot be stored', async () => {
    const { open, run } = gate()
    const task = await tasks.start(spec(), async context => {
      context.log('half way')
      await run(context)
    })
    db.pragma('query_only = ON')
    open()
    expect((await tasks.wait(task.id)).status).toBe('succeeded')
    expect(tasks.holder('id-web-1')).toBeUndefined()
    expect(() => createTaskRunner(db, hub, log)).not.toThrow()
    db.pragma('query_only = OFF')
  })

  it('persists a task before the response, and its result with log and progress', async () => {
    const { open, run } = gate()
    const task = await tasks.start(spec(), async context => {
      context.log('first step')
      context.progress(1, 2)
      await run(context)
    })
    const stored = db.prepare<[string], { status: string }>('SELECT status FROM task WHERE id = ?').get(task.id)
    expect(stored?.status).toBe('running')
    open()
    const ended = await tasks.wait(task.id)
    expect(ended).toMatchObject({
      status: 'succeeded',
      progress: { done: 1, total: 2, unit: 'steps' },
      log: [{ message: 'first step' }],
      error: null,
    })
    expect(tasks.get(task.id)).toEqual(ended)
    expect(tasks.list({ limit: 10 })).toEqual({ items: [ended], total: 1 })
  })

  it('locks its targets and names the running task', async () => {
    const { open, run } = gate()
    const task = await tasks.start(spec(), run)
    expect(tasks.holder('id-web-1')?.id).toBe(task.id)
    const refused: ApiError = await tasks.start(spec(), async () => {}).catch(error => error)
    expect(refused).toBeInstanceOf(ApiError)
    expect(refused.code).toBe('locked')
    expect(refused.details).toMatchObject({ taskId: task.id, title: task.title, requestor: 'admin' })
    const other = await tasks.start(spec('web-2'), async () => {})
    expect((await tasks.wait(other.id)).status).toBe('succeeded')
    open()
    await tasks.wait(task.id)
    expect(tasks.holder('id-web-1')).toBeUndefined()
    const again = await tasks.start(spec(), async () => {})
    expect((await tasks.wait(again.id)).status).toBe('succeeded')
  })

  it('releases its targets early when the remaining work does not affect others', async () => {
    const { open, run } = gate()
    const task = await tasks.start(spec(), async context => {
      context.unlock()
      await run(context)
    })
    await expect.poll(() => tasks.holder('id-web-1')).toBeUndefined()
    const beside = await tasks.start(spec(), async () => {})
    expect((await tasks.wait(beside.id)).status).toBe('succeeded')
    open()
    expect((await tasks.wait(task.id)).status).toBe('succeeded')
  })

  it('takes its targets again after the task that got them meanwhile', async () => {
    const first = gate()
    const second = gate()
    let holderAfterwards: string | undefined
    const task = await tasks.start(spec(), async context => {
      context.unlock()
      await first.run(context)
      await context.relock()
      holderAfterwards = tasks.holder('id-web-1')?.id
    })
    const other = await tasks.whenFree('id-web-1', new AbortController().signal, () => tasks.start(spec(), second.run))
    first.open()
    await new Promise(setImmediate)
    expect(tasks.holder('id-web-1')?.id).toBe(other.id)
    second.open()
    await tasks.wait(task.id)
    expect(holderAfterwards).toBe(task.id)
  })

  it('preempts only tasks of the given kinds, and a wait can be aborted', async () => {
    const task = await tasks.start(spec('web-1', { cancellable: true }), gate().run)
    await tasks.preempt('id-web-1', 'vm.backup')
    await expect(tasks.wait(task.id, AbortSignal.abort(new Error('stopping')))).rejects.toThrow('stopping')
    await tasks.preempt('id-web-1', 'vm.backup', 'vm.create')
    expect(tasks.get(task.id).status).toBe('cancelled')
  })

  it('reports why a task failed', async () => {
    const known = await tasks.start(spec(), async () => {
      throw new ApiError('no_space', 'The pool is full')
    })
    expect(await tasks.wait(known.id)).toMatchObject({
      status: 'failed',
      error: { code: 'no_space', message: 'The pool is full' },
    })
    const unknown = await tasks.start(spec(), () => Promise.reject(new Error('virsh start: failed')))
    expect(await tasks.wait(unknown.id)).toMatchObject({
      status: 'failed',
      error: { code: 'internal', message: 'virsh start: failed' },
    })
  })

  it('cancels only tasks that can be cancelled', async () => {
    const { run } = gate()
    const task = await tasks.start(spec('a', { cancellable: true }), run)
    tasks.cancel(task.id)
    expect(await tasks.wait(task.id)).toMatchObject({ status: 'cancelled', error: null })
    expect(() => tasks.cancel(task.id)).toThrow('the task has already finished')
    const firm = await tasks.start(spec('b'), run)
    expect(() => tasks.cancel(firm.id)).toThrow('cannot be cancelled')
    expect(() => tasks.cancel('0198c0de-0000-7000-8000-000000000000')).toThrow('no task')
  })

  it('reports success for a task that completed although it was cancelled late', async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    const task = await tasks.start(spec('a', { cancellable: true }), () => promise)
    tasks.cancel(task.id)
    resolve()
    expect((await tasks.wait(task.id)).status).toBe('succeeded')
  })

  it('marks tasks as interrupted that were running when the service was killed', async () => {
    const { run } = gate()
    const task = await tasks.start(spec(), run)
    // A second runner on the same database simulates the next start of a killed service.
    const next = createTaskRunner(db, createEventHub(), log)
    expect(next.get(task.id)).toMatchObject({ status: 'failed', error: { code: 'interrupted' } })
    expect(next.holder('id-web-1')).toBeUndefined()
  })

  it('ends running tasks as interrupted when the service stops, and accepts no new ones', async () => {
    const { run } = gate()
    const task = await tasks.start(spec(), run)
    await tasks.close(1000)
    expect(tasks.get(task.id)).toMatchObject({ status: 'failed', error: { code: 'interrupted' } })
    await expect(tasks.start(spec('x'), run)).rejects.toThrow('stopping')
  })

  it('publishes progress at a limited rate', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    const { open, run } = gate()
    const seen: Task[] = []
    hub.subscribe(
      undefined,
      event => event.type === 'task' && seen.push(event.task),
      () => {},
    )
    const task = await tasks.start(spec(), async context => {
      for (let step = 0; step < 1000; step++) context.progress(step, 1000)
      await run(context)
    })
    await Promise.resolve()
    await vi.advanceTimersByTimeAsync(2000)
    expect(seen.map(task => task.progress?.done)).toEqual([undefined, 999])
    open()
    expect((await tasks.wait(task.id)).status).toBe('succeeded')
    expect(seen).toHaveLength(3)
  })

  it('filters by status and target and returns the newest first', async () => {
    const ids: string[] = []
    for (const name of ['a', 'b', 'a']) {
      const task = await tasks.start(spec(name), async () => {})
      await tasks.wait(task.id)
      ids.unshift(task.id)
    }
    const page = tasks.list({ limit: 2 })
    expect([page.items.map(task => task.id), page.total]).toEqual([ids.slice(0, 2), 3])
    expect(tasks.list({ limit: 2, before: ids[1] }).items.map(task => task.id)).toEqual(ids.slice(2))
    expect(tasks.list({ limit: 9, target: 'id-a' }).total).toBe(2)
    expect(tasks.list({ limit: 9, status: 'failed' })).toEqual({ items: [], total: 0 })
  })
})
