import { CompactedError, type Store } from './store.ts'

/** A store that can be exchanged for another one while it is in use. */
export interface ExchangeableStore extends Store {
  /**
   * Holds back new commits, waits for those in progress, calls `prepare`, and continues with the store that it returns.
   * The previous one is left open. When `prepare` throws, nothing changes. Watches end with a `CompactedError`, so that
   * their readers list again.
   */
  exchange(prepare: (current: Store) => Promise<Store>): Promise<void>
}

/**
 * Lets a host join and leave a cluster without a restart. Both stores must contain the same records, and the revisions
 * of the next one must be higher than all earlier ones of the current store (`revisions.ts`).
 */
export function exchangeableStore(first: Store): ExchangeableStore {
  let current = first
  let exchanged = new AbortController()
  /** Commits wait for it. */
  let exchanging: Promise<void> = Promise.resolve()
  const running = new Set<Promise<unknown>>()

  /** Starts `change` when no exchange is in progress. */
  const changing = async <T>(change: (store: Store) => Promise<T>): Promise<T> => {
    let awaited: Promise<void>
    do {
      awaited = exchanging
      await awaited
    } while (awaited !== exchanging)
    const run = change(current)
    const ended = run.catch(() => {}).finally(() => running.delete(ended))
    running.add(ended)
    return await run
  }

  const exchange = async (prepare: (current: Store) => Promise<Store>): Promise<void> => {
    await Promise.all(running)
    current = await prepare(current)
    const watched = exchanged
    exchanged = new AbortController()
    watched.abort()
  }

  return {
    get: key => current.get(key),
    list: (prefix, options) => current.list(prefix, options),
    commit: (operations, conditions) => changing(store => store.commit(operations, conditions)),
    async *watch(prefix, fromRevision, signal) {
      const until = exchanged.signal
      yield* current.watch(prefix, fromRevision, AbortSignal.any([signal, until]))
      if (until.aborted && !signal.aborted)
        throw new CompactedError((await current.list(prefix, { limit: 1 })).revision)
    },
    grantLease: ttlSeconds => changing(store => store.grantLease(ttlSeconds)),
    keepAlive: lease => current.keepAlive(lease),
    revokeLease: lease => changing(store => store.revokeLease(lease)),
    exchange(prepare) {
      const turn = exchanging.then(() => exchange(prepare))
      exchanging = turn.catch(() => {})
      return turn
    },
    close: () => current.close(),
  }
}
