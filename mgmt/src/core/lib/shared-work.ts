/** What each caller of shared work provides. */
export interface Participant {
  readonly signal: AbortSignal
  progress(done: number, total: number): void
}

/**
 * Runs work once for all callers that need its result at the same time. Each sees its progress, and can leave; it is
 * aborted when the last one does.
 */
export function sharedWork<T>() {
  interface Running {
    result: Promise<T>
    participants: Set<Participant>
    abort: AbortController
  }
  const running = new Map<string, Running>()

  const begin = (key: string, work: (as: Participant) => Promise<T>): Running => {
    const participants = new Set<Participant>()
    const abort = new AbortController()
    const progress = (done: number, total: number) => {
      for (const each of participants) each.progress(done, total)
    }
    const started: Running = { participants, abort, result: work({ signal: abort.signal, progress }) }
    running.set(key, started)
    const end = () => {
      if (running.get(key) === started) running.delete(key)
    }
    started.result.then(end, end)
    return started
  }

  return async (key: string, by: Participant, work: (as: Participant) => Promise<T>): Promise<T> => {
    by.signal.throwIfAborted()
    const joined = running.get(key) ?? begin(key, work)
    joined.participants.add(by)
    const left = Promise.withResolvers<never>()
    const leave = () => {
      joined.participants.delete(by)
      if (joined.participants.size > 0) return left.reject(by.signal.reason)
      // The last caller waits until the work is rolled back. Later callers start it again.
      if (running.get(key) === joined) running.delete(key)
      joined.abort.abort(by.signal.reason)
    }
    by.signal.addEventListener('abort', leave, { once: true })
    try {
      return await Promise.race([joined.result, left.promise])
    } finally {
      by.signal.removeEventListener('abort', leave)
      joined.participants.delete(by)
    }
  }
}
