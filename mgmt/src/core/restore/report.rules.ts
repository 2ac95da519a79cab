import { z } from 'zod'
import { Id, shownProject } from '../api/common.schema.ts'
import { isSameProject } from '../api/project-id.ts'
import { tryParseStored } from '../lib/parse-stored.ts'
import type { Named, PlannedSetting, Report } from './restorer.ts'

/** Reads the entries of a report, and finds their counterparts in this installation. */

export const SavedName = z.object({ id: Id, name: z.string(), ...shownProject })

export const UNREADABLE = 'This version cannot read it. Update the host.'

/** A sentence for the preview, or `false` if it does not apply. */
export type Note = string | false

export const entriesOf = (report: Report, topic: string): unknown[] =>
  Array.isArray(report[topic]) ? report[topic] : []

export const readable = <T>(entries: readonly unknown[], schema: z.ZodType<T>): T[] =>
  entries.flatMap(entry => tryParseStored(schema, entry) ?? [])

export const isNamesake = (a: Named, b: Named) => a.name.toLowerCase() === b.name.toLowerCase() && isSameProject(a, b)

export const findIn = <T extends Named>(all: readonly T[], saved: Named) =>
  all.find(({ id }) => id === saved.id) ?? all.find(each => isNamesake(each, saved))

/** An entry of `refersTo`. */
export const settingKey = (kind: string, id: string): string => `${kind}/${id}`

type Missing = Pick<PlannedSetting, 'refersTo' | 'secrets' | 'choices'> &
  Required<Pick<PlannedSetting, 'create'>> & { notes?: readonly Note[] | undefined }

export const missing = ({ id, name }: Named, { notes = [], ...plan }: Missing): PlannedSetting => ({
  id,
  name,
  status: 'missing',
  note: notes.filter(Boolean).join(' ') || null,
  ...plan,
})

export const blocked = ({ id, name }: Named, note: string): PlannedSetting => ({ id, name, status: 'blocked', note })

export const present = ({ id, name }: Named, presentId = id): PlannedSetting => ({
  id,
  name,
  status: 'present',
  note: null,
  presentId,
})

/** Calls `plan` for the entries that this version can read and that are not among `existing`. */
export function planEach<T>(
  { entries, schema, existing }: { entries: readonly unknown[]; schema: z.ZodType<T>; existing: readonly Named[] },
  plan: (saved: T) => PlannedSetting | [],
): PlannedSetting[] {
  return entries.flatMap(entry => {
    const named = SavedName.safeParse(entry).data
    if (named === undefined) return []
    const found = findIn(existing, named)
    if (found !== undefined) return present(named, found.id)
    const saved = tryParseStored(schema, entry)
    return saved === undefined ? blocked(named, UNREADABLE) : plan(saved)
  })
}

export const leftOut = (count: number, noun: string): Note =>
  count > 0 && `${count} ${count === 1 ? `${noun} that is not here is` : `${noun}s that are not here are`} left out.`

/** Puts each item behind those that it needs, and otherwise keeps the order. A circle is cut where it closes. */
export function inDependencyOrder<T>(items: readonly T[], needs: (item: T) => readonly T[]): T[] {
  const visited = new Set<T>()
  const ordered: T[] = []
  const visit = (item: T) => {
    if (visited.has(item)) return
    visited.add(item)
    for (const other of needs(item)) visit(other)
    ordered.push(item)
  }
  for (const item of items) visit(item)
  return ordered
}
