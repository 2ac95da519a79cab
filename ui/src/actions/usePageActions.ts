import { useEffect } from 'react'
import { createStore } from '../stores/create-store.ts'
import type { Catalog, Named } from './action.ts'
import { type Command, commandFor, UNNAMED } from './commands.ts'
import { useActions } from './useActions.ts'

/** The possible actions for the object of the current page. */
export const pageCommandStore = createStore<readonly Command[]>([])

/** Puts the actions for an object into the palette, as long as its page is open. */
export function usePageActions<T extends Named>(catalog: Catalog<T>, item: T): void {
  const { inventory } = useActions()
  useEffect(() => {
    const all = catalog.sections.flat().map(action => commandFor(catalog, action, { item, rank: UNNAMED }, inventory))
    pageCommandStore.set(all.filter(({ reason }) => reason === null))
    return () => pageCommandStore.set([])
  }, [catalog, item, inventory])
}
