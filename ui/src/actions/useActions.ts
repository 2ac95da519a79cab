import { createContext, useContext } from 'react'
import type { Action, Catalog, Inventory, Named } from './action.ts'

export type PerformOptions = {
  /** The items are selected rows: those that are skipped are reported, and a request is confirmed first. */
  isSelection?: boolean
  /** How the palette got verb and name. A command that it completed always asks; one typed in full only if data is at risk. */
  command?: 'typed' | 'completed'
  /** The host or pool to preselect. */
  targetId?: string | undefined
  onDone?: (() => void) | undefined
}

export type Point = { clientX: number; clientY: number }

export type Actions = {
  inventory: Inventory
  /** Ids of the objects for which a request is being sent, with its action. */
  busy: ReadonlyMap<string, unknown>
  perform: <T extends Named>(
    catalog: Catalog<T>,
    action: Action<T>,
    items: readonly T[],
    options?: PerformOptions,
  ) => void
  /** Opens the context menu of an object, or of several selected ones. */
  openMenu: <T extends Named>(catalog: Catalog<T>, items: readonly T[], at: Point, onDone?: () => void) => void
}

export const ActionContext = createContext<Actions | undefined>(undefined)

/** Performs actions. It only reads a context, so each row of a long list may use it. */
export function useActions(): Actions {
  const actions = useContext(ActionContext)
  if (actions === undefined) throw new Error('useActions needs an ActionProvider')
  return actions
}
