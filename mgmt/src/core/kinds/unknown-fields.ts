import { isDeepStrictEqual } from 'node:util'
import type { z } from 'zod'
import { parseStored, tryParseStored } from '../lib/parse-stored.ts'

type Fields = Record<string, unknown>

/** A field of the stored value that this version does not know, and the object of the next value that inherits it. */
interface UnknownField {
  heir: Fields
  name: string
  value: unknown
}

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Fields that can identify an element of an array that has no `id`. */
const IDENTIFYING = /^(.+Id|address|name|path|mac|disk)$/

/**
 * The index of the element of `before` that each element of `after` continues, or -1. Positions mean nothing, because
 * disks are removed and adapters reordered.
 */
function predecessors(before: readonly unknown[], after: readonly unknown[]): number[] {
  const identifies = (name: string) =>
    [before, after].every(elements => {
      const values = elements.map(element => (isFields(element) ? element[name] : undefined))
      return values.every(value => typeof value === 'string') && new Set(values).size === values.length
    })
  const candidates = Object.keys(isFields(before[0]) ? before[0] : {}).filter(name => IDENTIFYING.test(name))
  const key = ['id', ...candidates].find(identifies)
  const identityOf = (element: unknown) => (key !== undefined && isFields(element) ? element[key] : element)
  const taken = new Set<number>()
  return after.map(element => {
    const index = before.findIndex(
      (each, at) => !taken.has(at) && isDeepStrictEqual(identityOf(each), identityOf(element)),
    )
    taken.add(index)
    return index
  })
}

/** `known` is what this version reads of `stored`. A known field that `next` lacks was removed on purpose. */
function unknownFields(stored: unknown, known: unknown, next: unknown): UnknownField[] {
  if (Array.isArray(stored) && Array.isArray(known) && Array.isArray(next)) {
    if (!stored.some(element => typeof element === 'object')) return []
    return predecessors(known, next).flatMap((from, at) => unknownFields(stored[from], known[from], next[at]))
  }
  if (!isFields(stored) || !isFields(known) || !isFields(next) || known.id !== next.id) return []
  return Object.entries(stored).flatMap(([name, value]) => {
    if (Object.hasOwn(known, name)) return unknownFields(value, known[name], next[name])
    return name in next ? [] : [{ heir: next, name, value }]
  })
}

const asJson = (value: unknown): unknown => (value === undefined ? value : JSON.parse(JSON.stringify(value)))

/**
 * The value to write in place of `stored`: `next`, with the fields that a newer version has added to it. Throws for an
 * invalid `next`, so that nothing unreadable is ever written.
 */
export function withUnknownFields<V>(schema: z.ZodType<V>, stored: unknown, next: V): unknown {
  const valid = schema.parse(next)
  const known = stored === undefined ? undefined : tryParseStored(schema, stored)
  if (known === undefined) return valid
  const merged = asJson(valid)
  const fields = unknownFields(stored, asJson(known), merged)
  if (fields.length === 0) return valid
  const wanted = asJson(parseStored(schema, merged))
  const readsTheSame = () => isDeepStrictEqual(asJson(tryParseStored(schema, merged)), wanted)
  for (const { heir, name, value } of fields) heir[name] = value
  if (readsTheSame()) return merged
  // An object has changed to another variant of a union, in which one of these names has a meaning.
  for (const { heir, name } of fields) delete heir[name]
  for (const { heir, name, value } of fields) {
    heir[name] = value
    if (!readsTheSame()) delete heir[name]
  }
  return merged
}

/** Whether both values are stored as the same JSON. */
export const isSameValue = (a: unknown, b: unknown): boolean =>
  JSON.stringify(a) === JSON.stringify(b) || isDeepStrictEqual(asJson(a), asJson(b))
