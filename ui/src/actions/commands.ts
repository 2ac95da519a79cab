import type { LucideIcon } from 'lucide-react'
import { withApiName } from '../api/shown-names.ts'
import { compareValues } from '../table/columns.ts'
import { type Action, applies, type Catalog, type Inventory, type Named, reasonAgainst } from './action.ts'
import type { Actions } from './useActions.ts'

/** An action for one object, as an entry of the palette. */
export type Command = {
  id: string
  label: string
  icon: LucideIcon
  /** Why it is not possible now. */
  reason: string | null
  /** How well the name matches: 0 in full, 1 its beginning, 2 a part, 3 none was typed. */
  rank: number
  run: (perform: Actions['perform']) => void
}

export const UNNAMED = 3

export type Targets = Record<'hosts' | 'pools', readonly Named[]>

/** Fewer letters of a verb would match too much. */
const MIN_LETTERS = 3

const rankOf = (name: string, typed: string): number => {
  if (typed === '') return UNNAMED
  const lower = name.toLowerCase()
  return lower === typed ? 0 : lower.startsWith(typed) ? 1 : lower.includes(typed) ? 2 : -1
}

/** The best matches for a typed name. */
function byName<T extends Named>(items: readonly T[], typed: string): { item: T; rank: number }[] {
  return items
    .map(item => ({ item, rank: withApiName(item).name.toLowerCase() === typed ? 0 : rankOf(item.name, typed) }))
    .filter(({ rank }) => rank >= 0)
    .sort((a, b) => a.rank - b.rank || compareValues(a.item.name, b.item.name))
}

/** The text besides the verb, which may stand first or last; undefined when it has none of these verbs. */
function withoutVerb(text: string, verbs: readonly string[]): string | undefined {
  for (const verb of verbs) {
    if (text.length >= MIN_LETTERS && verb.startsWith(text)) return ''
    if (text.startsWith(`${verb} `)) return text.slice(verb.length + 1)
    if (text.endsWith(` ${verb}`)) return text.slice(0, -verb.length - 1)
  }
  return undefined
}

/** "Migrate web-1 to bravo", "Convert web-1 to template", "Take snapshot of web-1". */
function sentence(
  { label, joint }: { label: string; joint?: string },
  name: string,
  target: Named | undefined,
): string {
  const [verb, end] = label.split(/ (?=to |against )/)
  return [verb, joint, name, target ? `to ${target.name}` : end].filter(Boolean).join(' ')
}

/** The entry for an action. Unless the name was typed in full, its request is confirmed first. */
export function commandFor<T extends Named>(
  catalog: Catalog<T>,
  action: Action<T>,
  { item, rank, target }: { item: T; rank: number; target?: Named | undefined },
  inventory: Inventory,
): Command {
  return {
    id: [catalog.kind, action.label, item.id, target?.id].join(' '),
    label: sentence(action, item.name, target),
    icon: action.icon,
    reason: reasonAgainst(action, item, inventory),
    rank,
    run: perform =>
      perform(catalog, action, [item], { targetId: target?.id, command: rank === 0 ? 'typed' : 'completed' }),
  }
}

/** The commands that a text such as "start build" or "vmotion web-1 to bravo" may mean, at most `limit` for a verb. */
export function commandsFor<T extends Named>(
  query: string,
  catalog: Catalog<T>,
  items: readonly T[],
  { inventory, targets, limit }: { inventory: Inventory; targets: Targets; limit: number },
): Command[] {
  const text = query.trim().toLowerCase().replace(/\s+/g, ' ')
  return catalog.sections.flat().flatMap(action => {
    const rest = withoutVerb(text, [action.label.toLowerCase(), ...(action.synonyms ?? [])])
    if (rest === undefined) return []
    const [name = '', ...others] = rest.replace(/^(of|on|in|into|to|from|vm|host|pool) /, '').split(' ')
    const place = others.join(' ').replace(/^(to?( |$))/, '')
    const isEndOfLabel = action.label.toLowerCase().includes(` to ${place}`)
    const places = action.target && place !== '' ? byName(targets[action.target], place).map(({ item }) => item) : []
    if (place !== '' && places.length === 0 && !isEndOfLabel) return []
    // One that is named in full says why it is not possible. Others are left out.
    const isOffered = ({ item, rank }: { item: T; rank: number }) =>
      rank === 0
        ? applies(action, item, inventory) || Boolean(action.whyNot?.(item, inventory))
        : reasonAgainst(action, item, inventory) === null
    return byName(items, name)
      .filter(isOffered)
      .slice(0, limit)
      .flatMap(match =>
        (places.length > 0 ? places.slice(0, limit) : [undefined]).map(target =>
          commandFor(catalog, action, { ...match, target }, inventory),
        ),
      )
      .slice(0, limit)
  })
}
