import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks'
import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'

/**
 * A clock that only moves when `advance` is called, and replaces that of Node: importing this file replaces all timers.
 * Everything at one moment ends before the next one begins, so a run with the same random numbers takes the same
 * course.
 */

/** A running program of a machine. After its end nothing of it continues: events that it waits for never arrive. */
export interface Life {
  readonly machine: unknown
  isOver: boolean
  /** It hangs: its timers wait for this moment. */
  hangsUntil?: number
}
const lives = new AsyncLocalStorage<Life | undefined>()
export const currentLife = (): Life | undefined => lives.getStore()
/** Entering a scope that exists costs much less than `lives.run`. */
const scopes = new WeakMap<Life, AsyncResource>()
const outside = new AsyncResource('world')
export function within<T>(life: Life | undefined, work: () => T): T {
  if (life === undefined) return outside.runInAsyncScope(work)
  if (!scopes.has(life))
    scopes.set(
      life,
      lives.run(life, () => new AsyncResource('life')),
    )
  return (scopes.get(life) ?? outside).runInAsyncScope(work)
}

interface Timer {
  at: number
  order: number
  life: Life | undefined
  isDone: boolean
  run(): void
}

/** 1 January 2026. */
const BEGIN = Date.UTC(2026, 0)
const endOfTurn = setImmediate
const queue: Timer[] = []
let now = 0
let count = 0
let dateOffset = 0
/** Callbacks of `setImmediate` that have not run. */
let immediates = 0

const isLater = (a: Timer, b: Timer) => a.at > b.at || (a.at === b.at && a.order > b.order)

/** The next timer is the last one of the queue. */
function enqueue(timer: Timer): void {
  let index = queue.length
  for (let other = queue.at(-1); other !== undefined && isLater(timer, other); other = queue[--index - 1])
    queue[index] = other
  queue[index] = timer
}

function start(run: () => void, ms = 0, life = currentLife()): Timer {
  const timer = { at: now + Math.max(1, ms), order: count++, life, isDone: false, run }
  enqueue(timer)
  return timer
}

/** Schedules an event outside of all programs. */
export const later = (ms: number, run: () => void): void => void within(undefined, () => start(run, ms))
export const elapsed = (): number => now
/** Sets the date forward or back. Timers and monotonic clocks are not affected. */
export function jumpDate(ms: number): void {
  dateOffset += ms
}

/** Runs the next timer that is due by `end`. False when there is none. */
function runNext(end: number): boolean {
  for (let next = queue.at(-1); next !== undefined && next.at <= end; next = queue.at(-1)) {
    queue.pop()
    now = next.at
    if (next.isDone || next.life?.isOver) continue
    next.at = next.life?.hangsUntil ?? now
    if (next.at <= now) {
      within(next.life, next.run)
      return true
    }
    enqueue(next)
  }
  return false
}

/** Lets time pass. */
export async function advance(ms: number): Promise<void> {
  const end = now + ms
  await new Promise(resolve => endOfTurn(resolve))
  do {
    // Completes everything that is possible at this moment: the next tick follows all pending promises.
    await new Promise(resolve => process.nextTick(resolve))
    while (immediates > 0) await new Promise(resolve => endOfTurn(resolve))
  } while (runNext(end))
  now = end
}

/** Deletes the state of an earlier run, so that a run takes the same course after others and on its own. */
export function forgetTimers(): void {
  queue.splice(0)
  now = 0
  dateOffset = 0
}

/** The return value of a timer function. */
interface Handle {
  readonly timer: Timer
  ref(): Handle
  unref(): Handle
  hasRef(): boolean
}
function handle(timer: Timer): Handle {
  const made: Handle = { timer, ref: () => made, unref: () => made, hasRef: () => true }
  return made
}
const stop = (given: { timer?: Timer } | undefined) => {
  if (given?.timer !== undefined) given.timer.isDone = true
}

function repeat(run: () => void, ms: number) {
  const timer = start(() => {
    run()
    if (timer.isDone) return
    timer.at = now + Math.max(1, ms)
    enqueue(timer)
  }, ms)
  return handle(timer)
}

const aborted = (signal: AbortSignal) =>
  Object.assign(new Error('The operation was aborted', { cause: signal.reason }), {
    name: 'AbortError',
    code: 'ABORT_ERR',
  })

const delay = <T>(ms?: number, value?: T, { signal }: { signal?: AbortSignal } = {}) =>
  new Promise<T | undefined>((resolve, reject) => {
    if (signal?.aborted) return reject(aborted(signal))
    const abort = () => {
      timer.isDone = true
      if (signal !== undefined) reject(aborted(signal))
    }
    const timer = start(() => {
      signal?.removeEventListener('abort', abort)
      resolve(value)
    }, ms)
    signal?.addEventListener('abort', abort, { once: true })
  })

Object.assign(globalThis, {
  setTimeout: (run: (...args: unknown[]) => void, ms?: number, ...args: unknown[]) =>
    handle(start(() => run(...args), ms)),
  setInterval: repeat,
  clearTimeout: stop,
  clearInterval: stop,
  setImmediate: (run: () => void) => {
    const life = currentLife()
    immediates++
    return endOfTurn(() => {
      immediates--
      if (!life?.isOver) run()
    })
  },
})
Object.defineProperty(performance, 'now', { value: () => now })
Date.now = () => BEGIN + now + dateOffset
AbortSignal.timeout = ms => {
  const controller = new AbortController()
  start(() => controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError')), ms)
  return controller.signal
}
Object.assign(timers, { setTimeout: delay })
syncBuiltinESMExports()
