interface Waiting<Request, Result> {
  request: Request
  resolve(result: Result): void
  reject(error: unknown): void
}

/** The result of one request of a group. */
export type Outcome<Result> = { result: Result } | { error: unknown }

/** A larger group would keep other work waiting for too long. */
const MAX_GROUP = 250

/**
 * Runs requests that arrive together as one group, in their order. A transaction waits for the disk, regardless of its
 * size, and nothing else runs meanwhile.
 */
export function grouped<Request, Result>(run: (requests: Request[]) => Outcome<Result>[]) {
  const waiting: Waiting<Request, Result>[] = []

  const runNext = () => {
    const group = waiting.splice(0, MAX_GROUP)
    if (group.length === 0) return
    if (waiting.length > 0) setImmediate(runNext)
    let outcomes: Outcome<Result>[]
    try {
      outcomes = run(group.map(({ request }) => request))
    } catch (error) {
      outcomes = group.map(() => ({ error }))
    }
    for (const [index, { resolve, reject }] of group.entries()) {
      const outcome = outcomes[index]
      if (outcome !== undefined && 'result' in outcome) resolve(outcome.result)
      else reject(outcome?.error)
    }
  }

  return {
    add(request: Request): Promise<Result> {
      if (waiting.length === 0) setImmediate(runNext)
      return new Promise((resolve, reject) => waiting.push({ request, resolve, reject }))
    },
    /** Runs the waiting requests now. */
    flush() {
      while (waiting.length > 0) runNext()
    },
  }
}
