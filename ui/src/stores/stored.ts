import { createStore, type Store } from './create-store.ts'

/** A store of preferences that this browser remembers. */
export function storedStore<T extends object>(name: string, defaults: T): Store<T> {
  const key = `limiquantix.${name}`
  const store = createStore(defaults)
  try {
    store.set({ ...defaults, ...JSON.parse(localStorage.getItem(key) ?? '{}') })
  } catch {
    // The defaults replace what cannot be read.
  }
  store.subscribe(() => localStorage.setItem(key, JSON.stringify(store.get())))
  return store
}
