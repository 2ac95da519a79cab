import { setImmediate } from 'node:timers/promises'

let lastTurn = Promise.resolve()

/** Loops that run at the same time take turns, or their slices would add up to one long stall. */
export function nextTurn(): Promise<void> {
  lastTurn = lastTurn.then(() => setImmediate())
  return lastTurn
}

/**
 * The items, with a turn of the event loop after each `size` of them. A loop whose awaits all resolve at once, as reads of
 * the store do, would otherwise keep every other request and timer waiting until it has ended.
 */
export async function* inSlices<T>(items: Iterable<T>, size: number): AsyncGenerator<T> {
  let count = 0
  for (const item of items) {
    yield item
    if (++count % size === 0) await nextTurn()
  }
}

/** The same for a function that does not wait. */
export async function mapInSlices<T, R>(items: Iterable<T>, size: number, convert: (item: T) => R): Promise<R[]> {
  const results: R[] = []
  for (const item of items) if (results.push(convert(item)) % size === 0) await nextTurn()
  return results
}

/** Runs a generator that yields after each bounded piece of work, with a turn of the event loop there. */
export async function stepwise<T>(steps: Generator<unknown, T>): Promise<T> {
  for (;;) {
    const step = steps.next()
    if (step.done) return step.value
    await nextTurn()
  }
}
