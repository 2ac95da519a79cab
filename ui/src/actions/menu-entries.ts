import { splitByReason } from '../pages/vms/bulk.ts'
import { type Action, applies, type Catalog, type Inventory, type Named, reasonAgainst } from './action.ts'

export type Entry<T> = { action: Action<T>; reason: string | null }

/** A reason is stated once, above the menu, when this many entries have it. */
const SHARED_FROM = 3

/** The sections of a menu for these items. An entry is possible when it is for one of them. */
export function menuSections<T extends Named>(
  catalog: Catalog<T>,
  items: readonly T[],
  inventory: Inventory,
  isOffered: (action: Action<T>) => boolean,
): Entry<T>[][] {
  return catalog.sections
    .map(section =>
      section
        .filter(action => isOffered(action) && items.some(item => applies(action, item, inventory)))
        .map(action => ({ action, reason: splitByReason(items, item => reasonAgainst(action, item, inventory)).why })),
    )
    .filter(section => section.length > 0)
}

/** The reasons that would be repeated all over a menu, such as that a task has locked the VM. */
export function sharedReasons<T>(entries: readonly Entry<T>[]): string[] {
  const reasons = entries.flatMap(({ reason }) => reason ?? [])
  return [...new Set(reasons)].filter(reason => reasons.filter(each => each === reason).length >= SHARED_FROM)
}
