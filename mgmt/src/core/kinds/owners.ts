import { setTimeout as delay } from 'node:timers/promises'
import type { Store } from '../store/store.ts'
import { keyOf } from './keys.ts'
import { watchAll } from './raw-records.ts'
import { kindsNamed } from './registry.ts'
import { headerOf, isSharedValue } from './scope.rules.ts'

const MAX_CACHED = 10_000
const RETRY_MS = 1_000

/**
 * Returns a function that finds the host that serves a resource: undefined if any host does, or the resource does not
 * exist. Pages read the same resource repeatedly, so results are cached until the record changes or `signal` is aborted.
 */
export function cachedOwners(store: Store, signal: AbortSignal) {
  const owners = new Map<string, string | undefined>()
  let isFollowing = false
  const started = () => {
    owners.clear()
    isFollowing = true
  }
  const forgetChanged = async () => {
    while (!signal.aborted) {
      try {
        for await (const { key } of watchAll(store, signal, started)) owners.delete(key)
      } catch {
        // The store was exchanged, or its history was compacted.
      }
      isFollowing = false
      owners.clear()
      await delay(RETRY_MS, undefined, { signal, ref: false }).catch(() => {})
    }
  }
  void forgetChanged()

  return async (collection: string, id: string): Promise<string | undefined> => {
    const kind = kindsNamed(collection).find(({ scope }) => scope === 'owner')
    if (kind === undefined) return undefined
    const key = keyOf(kind, id)
    if (owners.has(key)) return owners.get(key)
    const value = (await store.get(key))?.value
    if (value === undefined) return undefined
    const owner = kind.anyHostManagesShared && isSharedValue(kind, value) ? undefined : headerOf(value)?.hostId
    if (owners.size >= MAX_CACHED) owners.clear()
    if (isFollowing) owners.set(key, owner)
    return owner
  }
}
