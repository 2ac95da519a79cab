/** Runs work one piece after another, in the order of the calls. A failure does not affect the next piece. */
export function inTurns(): <T>(work: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve()
  return work => {
    const turn = last.then(work)
    last = turn.catch(() => {})
    return turn
  }
}

/** Like `inTurns`, with a queue for each key. A queue is forgotten when it is empty. */
export function inTurnsByKey(): <T>(key: string, work: () => Promise<T>) => Promise<T> {
  const queues = new Map<string, Promise<unknown>>()
  return (key, work) => {
    const turn = (queues.get(key) ?? Promise.resolve()).then(work)
    const forget = () => queues.get(key) === last && queues.delete(key)
    const last: Promise<unknown> = turn.then(forget, forget)
    queues.set(key, last)
    return turn
  }
}
