import type { Kind } from '../kinds/declarations.ts'
import { kindsNamed } from '../kinds/registry.ts'
import { tryParseStored } from '../lib/parse-stored.ts'
import { leftOut, type Note, settingKey } from './report.rules.ts'
import type { Site } from './restorer.ts'

/** The config that a resource gets in this installation, or why it cannot be restored. `refersTo` adds to its references. */
export type Adapted<C> = { config: C; notes?: readonly Note[]; refersTo?: readonly string[] } | { obstacle: string }

/** A VM that is taken over has its former id, so lists keep those that are not here yet, as they keep deleted ones. */
export const AWAITING_VMS = { awaited: 'vms' } as const

export function awaitedVms(vmIds: readonly string[], site: Pick<Site, 'idOf'>): Note {
  const count = new Set(vmIds.filter(id => site.idOf('vms', id) === undefined)).size
  return count > 0 && `It keeps ${count === 1 ? '1 VM that is' : `${count} VMs that are`} not here yet, for a takeover.`
}

type Referring<C> = Pick<Kind<C>, 'config' | 'references'>

const referencesIn = <C>({ references = {} }: Referring<C>, config: C) =>
  Object.entries(references).map(([field, { to, ids, weak = false }]) => ({
    isAwaited: weak && to === AWAITING_VMS.awaited && Array.isArray(Object(config)[field]),
    to,
    weak,
    ids: [...new Set(ids(config))].filter(id => typeof id === 'string'),
  }))

/** The value of `refersTo` for a config. */
export const referredToBy = <C>(kind: Referring<C>, config: C): string[] =>
  referencesIn(kind, config).flatMap(({ to, ids }) => ids.map(id => settingKey(to, id)))

function nounOf(name: string): string {
  const [kind] = kindsNamed(name)
  return kind?.abbreviation ?? kind?.noun ?? 'resource'
}

/** An id that maps to null is removed from lists, and becomes null in other fields. */
function withIds(value: unknown, ids: ReadonlyMap<unknown, string | null>): unknown {
  if (Array.isArray(value)) return value.filter(each => ids.get(each) !== null).map(each => withIds(each, ids))
  if (typeof value !== 'object' || value === null) return ids.has(value) ? ids.get(value) : value
  return Object.fromEntries(Object.entries(value).map(([field, each]) => [field, withIds(each, ids)]))
}

/** Points the references of a config to their counterparts. Weak ones that have none are left out, except in lists of VMs. */
export function followReferences<C>(kind: Referring<C>, saved: C, site: Pick<Site, 'idOf'>): Adapted<C> {
  const counterparts = new Map<unknown, string | null>()
  const notes: Note[] = []
  let lacking = ''
  for (const { to, weak, ids, isAwaited } of referencesIn(kind, saved)) {
    if (isAwaited) {
      notes.push(awaitedVms(ids, site))
      continue
    }
    for (const id of ids) counterparts.set(id, site.idOf(to, id) ?? null)
    const absent = ids.filter(id => counterparts.get(id) === null).length
    if (absent === 0) continue
    lacking = `Restore its ${nounOf(to)}${ids.length > 1 ? 's' : ''} first.`
    if (!weak) return { obstacle: lacking }
    notes.push(leftOut(absent, nounOf(to)))
  }
  const config = withIds(saved, counterparts) as C
  const isValid = lacking === '' || tryParseStored(kind.config, config) !== undefined
  return isValid ? { config, notes } : { obstacle: lacking }
}
