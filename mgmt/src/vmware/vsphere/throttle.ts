import { setTimeout as delay } from 'node:timers/promises'

/** ESXi refuses all clients for a while when it gets too many requests at once. */
const MAX_REQUESTS = 4

interface Request {
  kind: string
  admit(): void
}

/**
 * Admits the requests to one server, and none while the server has asked for a pause. Exports keep their places for
 * hours, so each kind of request always gets one: neither a running guest nor a cutover waits for a long copy.
 */
export class Throttle {
  #pausedUntil = 0
  readonly #running = new Set<Request>()
  readonly #waiting = new Set<Request>()

  pause(ms: number): void {
    this.#pausedUntil = Math.max(this.#pausedUntil, performance.now() + ms)
  }

  async resumed(signal: AbortSignal): Promise<void> {
    while (performance.now() < this.#pausedUntil)
      await delay(this.#pausedUntil - performance.now(), undefined, { signal })
  }

  async enter(kind: string, signal: AbortSignal): Promise<Disposable> {
    signal.throwIfAborted()
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const request = { kind, admit: resolve }
    const withdraw = () => this.#waiting.delete(request) && reject(signal.reason)
    signal.addEventListener('abort', withdraw)
    this.#waiting.add(request)
    this.#admitNext()
    await promise.finally(() => signal.removeEventListener('abort', withdraw))
    return { [Symbol.dispose]: () => void (this.#running.delete(request) && this.#admitNext()) }
  }

  /** The next is the oldest request of the kind that has the fewest places. */
  #admitNext(): void {
    const placesOf = ({ kind }: Request) => [...this.#running].filter(each => each.kind === kind).length
    const [next] = [...this.#waiting].sort((a, b) => placesOf(a) - placesOf(b))
    if (next === undefined || (this.#running.size >= MAX_REQUESTS && placesOf(next) > 0)) return
    this.#waiting.delete(next)
    this.#running.add(next)
    next.admit()
  }
}
