import { AsyncResource } from 'node:async_hooks'
import { backoffMs, restMs, type Timing } from './timing.rules.ts'
import type { RunContext } from './workers.ts'

const NEVER = Number.POSITIVE_INFINITY
/** Node runs a timer with a longer delay at once. */
const LONGEST_TIMER_MS = 2 ** 31 - 1

export interface LoopOptions {
  timing: Timing
  signal: AbortSignal
  /** The context of the code that added the worker: a run must not inherit the locks of the code that wakes it. */
  scope: AsyncResource
  run(context: RunContext): Promise<void>
  /** Called after each run, when the next one is scheduled. */
  onEnd(): void
}

export type Loop = ReturnType<typeof createLoop>
export const currentScope = () => new AsyncResource('worker')

/** Decides when one worker, or one key of a worker, runs. */
export function createLoop({ timing, signal, scope, run, onEnd }: LoopOptions) {
  let running: Promise<void> | undefined
  let timer: NodeJS.Timeout | undefined
  let isWoken = false
  let requested: PromiseWithResolvers<void> | undefined
  let failures = 0
  let startedAt = -NEVER
  let failedAt = -NEVER
  let scheduledAt = performance.now() + (timing.everyMs ?? NEVER)

  const dueAt = () => {
    const earliest = startedAt + (timing.pauseMs ?? 0)
    if (requested !== undefined) return earliest
    // A failure may itself cause the event that wakes the worker, so that waits as long as a first retry.
    const wokenAt = failures === 0 ? earliest : Math.max(earliest, failedAt + backoffMs(timing, 1))
    return isWoken ? Math.min(wokenAt, scheduledAt) : scheduledAt
  }

  const runOnce = async () => {
    // Requests of the same tick share this run.
    await undefined
    const waiting = requested
    let againMs: number | undefined
    const again = (ms: number) => {
      againMs = Math.min(ms, againMs ?? NEVER)
    }
    requested = undefined
    isWoken = false
    startedAt = performance.now()
    try {
      if (!signal.aborted) await run({ signal, again })
      failures = 0
      scheduledAt = performance.now() + (againMs ?? restMs(timing, performance.now() - startedAt))
      waiting?.resolve()
    } catch (error) {
      failures += 1
      failedAt = performance.now()
      scheduledAt = failedAt + (timing.keepsRate ? restMs(timing, failedAt - startedAt) : backoffMs(timing, failures))
      waiting?.reject(error)
    }
    running = undefined
    // Through a timer, so that a worker that wakes itself leaves the event loop to others.
    setTimer()
    onEnd()
  }

  const begin = () => {
    clearTimeout(timer)
    running ??= scope.runInAsyncScope(runOnce)
  }

  const setTimer = () => {
    clearTimeout(timer)
    const waitMs = Math.max(0, dueAt() - performance.now())
    if (signal.aborted || waitMs === NEVER) return
    timer = setTimeout(waitMs > LONGEST_TIMER_MS ? setTimer : begin, Math.min(waitMs, LONGEST_TIMER_MS)).unref()
  }

  const schedule = () => {
    if (running !== undefined || signal.aborted) return
    if (dueAt() <= performance.now()) begin()
    else setTimer()
  }

  setTimer()
  return {
    wake(): void {
      if (isWoken) return
      isWoken = true
      schedule()
    },
    async run(): Promise<void> {
      if (signal.aborted) return
      requested ??= Promise.withResolvers()
      const { promise } = requested
      schedule()
      await promise
    },
    /** A stream works again: its next failure is a first one. */
    resetBackoff(): void {
      failures = 0
    },
    isBusy: () =>
      running !== undefined ||
      (!signal.aborted && (isWoken || requested !== undefined || (failures > 0 && timing.everyMs === undefined))),
    /** Whether nothing is left of it to remember. */
    isOver: () => running === undefined && dueAt() === NEVER,
    /** Follows the abort of `signal`. */
    async stop(): Promise<void> {
      clearTimeout(timer)
      requested?.resolve()
      await running
    },
  }
}
