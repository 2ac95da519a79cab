import { setTimeout as delay } from 'node:timers/promises'

/** ESXi refuses all clients for a while when it gets too many requests at once. */
const MAX_REQUESTS = 4

/** Admits the requests to one server in their order, and none while the server has asked for a pause. */
export class Throttle {
  #running = 0
  #pausedUntil = 0
  readonly #waiting = new Set<() => void>()

  pause(ms: number): void {
    this.#pausedUntil = Math.max(this.#pausedUntil, performance.now() + ms)
  }

  async resumed(signal: AbortSignal): Promise<void> {
    while (performance.now() < this.#pausedUntil)
      await delay(this.#pausedUntil - performance.now(), undefined, { signal })
  }

  async enter(signal: AbortSignal): Promise<Disposable> {
    signal.throwIfAborted()
    if (this.#running < MAX_REQUESTS) this.#running += 1
    else await this.#turn(signal)
    return { [Symbol.dispose]: () => this.#leave() }
  }

  #turn(signal: AbortSignal): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const withdraw = () => this.#waiting.delete(resolve) && reject(signal.reason)
    this.#waiting.add(resolve)
    signal.addEventListener('abort', withdraw)
    return promise.finally(() => signal.removeEventListener('abort', withdraw))
  }

  /** The place goes straight to the next request, so that no later one takes it. */
  #leave(): void {
    const [next] = this.#waiting
    if (next === undefined) this.#running -= 1
    else if (this.#waiting.delete(next)) next()
  }
}
