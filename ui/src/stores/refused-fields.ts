import { useSyncExternalStore } from 'react'
import { createStore } from './create-store.ts'

/** Why the service has refused the values of fields, by the id of each field. */
export const refusedFields = createStore<Readonly<Record<string, string>>>({})

export const useRefusal = (id: string): string | undefined =>
  useSyncExternalStore(
    refusedFields.subscribe,
    () => refusedFields.get()[id],
    () => undefined,
  )

export const dismissRefusals = (ids: readonly string[]): void =>
  refusedFields.set(all => Object.fromEntries(Object.entries(all).filter(([id]) => !ids.includes(id))))
