import { setTimeout } from 'node:timers/promises'
import { vi } from 'vitest'
import type { Store } from '../core/store/store.ts'

/** Delays each commit, so that simultaneous requests have all made their checks before the first one is stored. */
export function slowCommits(store: Store): Disposable {
  const commit = store.commit.bind(store)
  return vi.spyOn(store, 'commit').mockImplementation(async (...args) => {
    await setTimeout(100)
    return await commit(...args)
  })
}
