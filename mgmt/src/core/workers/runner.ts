import { setMaxListeners } from 'node:events'
import type { Logger } from 'pino'
import type { EventHub } from '../events/event-hub.ts'
import { createLoop, currentScope, type Loop } from './loop.ts'
import { type WorkerRecord, workerRecord } from './record.ts'
import { backoffMs, type Timing } from './timing.rules.ts'
import type { WorkerState } from './worker.schema.ts'
import type { RunContext, WorkerOptions, Workers } from './workers.ts'

/** A worker, or a group of them. */
interface Member {
  close(): Promise<void>
  isBusy(): boolean
  states(): WorkerState[]
}

interface Behaviour {
  run(key: string, context: RunContext, record: WorkerRecord): Promise<void>
  atRest?(): 'waiting' | 'unused' | 'done'
  isStream?: boolean
}

/** The key of a worker that has no keys. */
const ONLY = ''

/** The group of all workers of a service. */
export function createWorkers(events: EventHub, log: Logger): Workers {
  const waitingForIdle = new Set<() => void>()
  const checkIdle = () => {
    for (const check of waitingForIdle) check()
  }

  const createWorker = (name: string, options: WorkerOptions & Timing, behaviour: Behaviour, after?: Promise<void>) => {
    const stopping = new AbortController()
    const { signal } = stopping
    setMaxListeners(0, signal)
    const scope = currentScope()
    const record = workerRecord(name, options, log)
    const loops = new Map<string, Loop>()
    const addLoop = (key: string): Loop => {
      let pause: NodeJS.Timeout | undefined
      const forget = () => key !== ONLY && loop.isOver() && loops.delete(key)
      const loop = createLoop({
        timing: options,
        signal,
        scope,
        async run(context) {
          if (after !== undefined) await after
          if (!signal.aborted) await behaviour.run(key, context, record)
        },
        onEnd() {
          // A key is kept during its pause, because a new loop would run at once.
          clearTimeout(pause)
          if (options.pauseMs === undefined) forget()
          else if (key !== ONLY) pause = setTimeout(forget, options.pauseMs).unref()
          checkIdle()
        },
      })
      loops.set(key, loop)
      return loop
    }
    const loopOf = (key: string): Loop => loops.get(key) ?? addLoop(key)
    return {
      signal,
      loopOf,
      async close() {
        stopping.abort()
        const stopped = Promise.all([...loops.values()].map(loop => loop.stop()))
        if (!options.mayHang) await stopped
        checkIdle()
      },
      isBusy: () => !behaviour.isStream && [...loops.values()].some(loop => loop.isBusy()),
      states: () => [record.state(behaviour.atRest?.() ?? 'waiting')],
    }
  }

  const createGroup = (onClosed: () => void): Workers & Member => {
    const closing = new AbortController()
    setMaxListeners(0, closing.signal)
    const members = new Map<string | symbol, Member>()
    const register = (name: string, options: WorkerOptions & Timing, behaviour: Behaviour) => {
      const worker = createWorker(name, options, behaviour, members.get(name)?.close())
      if (closing.signal.aborted) void worker.close()
      else members.set(name, worker)
      return worker
    }
    const isBusy = () => [...members.values()].some(member => member.isBusy())

    return {
      signal: closing.signal,
      isBusy,
      states: () => [...members.values()].flatMap(member => member.states()),

      add(name, spec) {
        const { signal, loopOf } = register(name, spec, {
          async run(key, context, record) {
            if (spec.when?.() === false) record.skipped()
            else await record.note(key, context.signal, () => spec.run(context))
          },
          atRest: () => (spec.when?.() === false ? 'unused' : 'waiting'),
        })
        const { wake, run } = loopOf(ONLY)
        const { on } = spec
        if (on !== undefined && !signal.aborted) {
          const unsubscribe = events.subscribe(
            undefined,
            event => void (event.type === 'resource' && on.includes(event.kind) && wake()),
            wake,
          )
          signal.addEventListener('abort', unsubscribe)
        }
        if (spec.atOnce) wake()
        return { wake, run }
      },

      addKeyed(name, spec) {
        const { loopOf } = register(name, spec, {
          run: (key, context, record) => record.note(key, context.signal, () => spec.run(key, context)),
        })
        return { wake: key => loopOf(key).wake(), run: key => loopOf(key).run() }
      },

      addStream(name, spec) {
        const { loopOf } = register(name, spec, {
          isStream: true,
          async run(key, { signal, again }, record) {
            const connected = () => {
              record.succeeded(key)
              loopOf(key).resetBackoff()
            }
            await record.note(key, signal, () => spec.run({ signal, connected }))
            again(backoffMs(spec, 1))
          },
        })
        loopOf(ONLY).wake()
      },

      recover(name, spec) {
        const done = Promise.withResolvers<boolean>()
        let isDone = false
        const { signal, loopOf } = register(name, spec, {
          async run(key, context, record) {
            await record.note(key, context.signal, () => spec.run(context))
            isDone = true
            done.resolve(!context.signal.aborted)
          },
          atRest: () => (isDone ? 'done' : 'waiting'),
        })
        if (signal.aborted) done.resolve(false)
        signal.addEventListener('abort', () => done.resolve(false))
        const firstRun = loopOf(ONLY).run()
        return { attempted: firstRun.catch(() => {}), done: done.promise }
      },

      group() {
        const key = Symbol()
        const group = createGroup(() => members.delete(key))
        members.set(key, group)
        if (closing.signal.aborted) void group.close()
        return group
      },

      async close() {
        // The workers first: an error that the group's signal causes in a run is no failure.
        const closed = Promise.all([...members.values()].map(member => member.close()))
        closing.abort()
        await closed
        onClosed()
      },

      idle() {
        const idle = Promise.withResolvers<void>()
        const check = () => {
          if (isBusy()) return
          waitingForIdle.delete(check)
          idle.resolve()
        }
        waitingForIdle.add(check)
        check()
        return idle.promise
      },
    }
  }

  return createGroup(() => {})
}
