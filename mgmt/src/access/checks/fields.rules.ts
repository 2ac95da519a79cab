import type { z } from 'zod'
import { type Field, fieldOf, type Mark } from '../../core/api/field-marks.ts'

/** What the fields of a request mean for access, according to the marks in its schema. Pure. */

type Fields = Record<string, unknown>

/** Collections within one resource. Its service looks up their ids there, and nowhere else. */
export const PARTS: ReadonlySet<string> = new Set(['disks', 'nics', 'rules'])

/** A field that a request sets. */
export interface SetField {
  readonly name: string
  readonly mark: Mark | undefined
  readonly value: unknown
  /** The value in the same place of the resource. */
  readonly current: unknown
  /** The object that has the field. */
  readonly parent: Fields
}

const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null

const shapeOf = (shapes: Field['shapes'], value: Fields) =>
  shapes.find(({ when }) => when === undefined || when.values.has(value[when.key]))

/** A nested object replaces the current one, so omitting a field of the administrators would remove its value. */
function withOmitted({ shapes }: Field, value: unknown, now: unknown): unknown {
  if (!isObject(value) || Array.isArray(value) || !isObject(now)) return value
  const fields = shapeOf(shapes, value)?.fields
  const closed = Object.keys(now).filter(name => fields?.get(name)?.mark?.setBy === 'administrators')
  return { ...value, ...Object.fromEntries(closed.map(name => [name, value[name] ?? null])) }
}

function collect(shapes: Field['shapes'], parent: unknown, now: unknown, found: SetField[]): void {
  if (!isObject(parent)) return
  const before = isObject(now) ? now : {}
  if (Array.isArray(parent)) {
    for (const [index, each] of parent.entries()) collect(shapes, each, before[index], found)
    return
  }
  const shape = shapeOf(shapes, parent)
  for (const [name, value] of Object.entries(parent)) {
    if (value === undefined) continue
    const field = shape?.fields.get(name)
    found.push({ name, mark: field?.mark, value, current: before[name], parent })
    if (field === undefined || !hasMarksInside(field)) continue
    if (field.isRecord && isObject(value)) collect(field.shapes, Object.values(value), undefined, found)
    else collect(field.shapes, withOmitted(field, value, before[name]), before[name], found)
  }
}

/** The other marks decide on the whole value of their field. */
export const hasMarksInside = ({ mark }: Field): boolean =>
  mark?.setBy === 'members' && !mark.isReadOnly && mark.lowest === undefined

/** The fields that `value` sets, including nested ones. `current` is the resource in the form of the request. */
export function fieldsSetBy(schema: z.ZodType, value: unknown, current?: unknown): SetField[] {
  const found: SetField[] = []
  collect(fieldOf(schema).shapes, value, current, found)
  return found
}

const isSame = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b)

const isUnset = (value: unknown, mark: Mark) =>
  !value || value === mark.unset || (Array.isArray(value) && value.length === 0)

/** Whether only an administrator of the installation may do this. Repeating the current value is no change. */
export function needsAdministrator({ mark, value, current }: Pick<SetField, 'mark' | 'value' | 'current'>): boolean {
  if (mark === undefined) return true
  if (mark.setBy === 'members') return false
  return !isSame(value, current) && !(isUnset(value, mark) && isUnset(current, mark))
}

export const raisesLimit = ({ mark, value, current }: Pick<SetField, 'mark' | 'value' | 'current'>): boolean =>
  mark?.lowest !== undefined && !isSame(mark.lowest(value, current), mark.lowest(value, undefined))

const textsIn = (value: unknown): string[] =>
  isObject(value) ? Object.values(value).flatMap(textsIn) : typeof value === 'string' ? [value] : []

/** The ids in the fields that refer to resources. */
export const referencesIn = (fields: readonly SetField[]): { field: string; collection: string; id: string }[] =>
  fields.flatMap(({ name, mark, value }) => {
    const collection = mark?.refersTo
    return collection === undefined ? [] : textsIn(value).map(id => ({ field: name, collection, id }))
  })
